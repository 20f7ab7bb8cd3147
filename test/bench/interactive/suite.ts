/** `npm run bench -- interactive`: commands in containers, and logs, beside Docker Swarm. */
import { ratioAtLeast, ratioAtMost } from '../../measure/goal.ts';
import type { BenchOptions } from '../../measure/options.ts';
import type { Metric } from '../../measure/report.ts';
import { runRounds } from '../skeleton/rounds.ts';
import { execs, remoteExecs } from './exec.ts';
import { followedLogs } from './followed-logs.ts';
import { containerLogs, serviceLogs, taskLogs } from './logs.ts';

const atMost = ratioAtMost(1);
const atLeast = ratioAtLeast(1);

const metrics: readonly Metric[] = [
  { id: 'execFirst', what: 'exec → first byte of output', unit: 'ms', goal: atMost },
  { id: 'execOut', what: 'exec, output', unit: 'MB/s', goal: atLeast },
  { id: 'execIn', what: 'exec, input', unit: 'MB/s', goal: atLeast },
  { id: 'execMemory', what: '  peak memory growth', unit: 'MB' },
  { id: 'remoteOut', what: 'exec on another node, output', unit: 'MB/s' },
  { id: 'remoteIn', what: 'exec on another node, input', unit: 'MB/s' },
  { id: 'remoteNodeMemory', what: '  peak memory growth, node', unit: 'MB' },
  { id: 'remoteManagerMemory', what: '  peak memory growth, manager', unit: 'MB' },
  { id: 'logWritten', what: 'log written, CPU', unit: 'ms/MB', goal: atMost },
  { id: 'taskLogWritten', what: '  of a task', unit: 'ms/MB', goal: ratioAtMost(0.5) },
  { id: 'logRead', what: 'docker logs', unit: 'MB/s', goal: atLeast },
  { id: 'logReadCpu', what: '  CPU', unit: 'ms/MB', goal: atMost },
  { id: 'serviceLogRead', what: 'docker service logs', unit: 'MB/s', goal: atLeast },
  { id: 'serviceLogReadCpu', what: '  CPU, all nodes', unit: 'ms/MB', goal: atMost },
  { id: 'followRate', what: 'service logs -f, slowest of 20 tasks', unit: 'lines/s' },
  { id: 'followDelay', what: '  client is behind by', unit: 's' },
  { id: 'followCpu', what: '  CPU, all nodes', unit: 'ms/s', goal: atMost },
  { id: 'unfollowedMemory', what: '  manager memory, before', unit: 'MB' },
  { id: 'unfollowedMemoryPrivate', what: '    private', unit: 'MB' },
  { id: 'followMemory', what: '  manager memory, client reads', unit: 'MB' },
  { id: 'followMemoryPrivate', what: '    private', unit: 'MB' },
  { id: 'stalledMemory', what: '  manager memory, client stalls', unit: 'MB' },
  { id: 'stalledMemoryPrivate', what: '    private', unit: 'MB' },
  { id: 'resumedMemory', what: '  manager memory, client caught up', unit: 'MB' },
  { id: 'resumedMemoryPrivate', what: '    private', unit: 'MB' },
];

const measurements = [execs, remoteExecs, containerLogs, taskLogs, serviceLogs, followedLogs];

export function runInteractive(options: BenchOptions): Promise<boolean> {
  return runRounds({ measurements, metrics }, options);
}
