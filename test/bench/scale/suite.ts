/**
 * `npm run bench -- scale`: three real managers with 1,000 simulated workers and 10,000 tasks, half
 * of them in one network: at rest, during a rolling update that clients watch, and after the leader
 * was killed or frozen. `--quick` takes a tenth.
 */
import { valueAtMost } from '../../measure/goal.ts';
import type { BenchOptions } from '../../measure/options.ts';
import { type Metric, renderReport } from '../../measure/report.ts';
import { SampleCollector } from '../../measure/sample-collector.ts';
import { cpuMs, stolenMs } from '../processes/process-usage.ts';
import { downAtExit } from '../shutdown.ts';
import { pause, until } from '../until.ts';
import { LargeCluster } from './large-cluster.ts';
import { Observers } from './observers.ts';
import { deploy, tasksPerStack, updatedTasks, updateStacks } from './workload.ts';

const tasksPerNode = 10;
const lagGoal = valueAtMost(50);
const answerGoal = valueAtMost(1_000);
/** Longer than the leader waits for a silent node. */
const graceMs = 13_000;
/** Two heartbeats of each node. */
const restMs = 8_000;
const settleMs = 5_000;

function phaseMetrics(id: string, what: string, hasGoal = false): Metric[] {
  return [
    { id, what, unit: 's' },
    { id: `${id}Cpu`, what: '  CPU of the leader', unit: '%' },
    { id: `${id}Wait`, what: '  it waited for a CPU', unit: '%' },
    { id: `${id}Steal`, what: '  the hypervisor took', unit: '%' },
    {
      id: `${id}Lag`,
      what: '  event-loop lag, p99',
      unit: 'ms',
      ...(hasGoal && { goal: lagGoal }),
    },
    { id: `${id}Stall`, what: '  event-loop lag, longest', unit: 'ms' },
  ];
}

const metrics: readonly Metric[] = [
  ...phaseMetrics('join', 'all workers join'),
  ...phaseMetrics('deploy', 'all tasks start'),
  ...phaseMetrics('rest', 'at rest', true),
  ...phaseMetrics('update', `rolling update of ${updatedTasks} tasks`, true),
  { id: 'event', what: '  change → docker events, p99', unit: 'ms', goal: answerGoal },
  { id: 'change', what: '  task runs → dashboard, p99', unit: 'ms', goal: answerGoal },
  { id: 'picture', what: '  dashboard has all objects', unit: 'ms' },
  { id: 'inspect', what: '  service inspect, p99', unit: 'ms', goal: answerGoal },
  { id: 'services', what: '  service ls, slowest', unit: 'ms' },
  { id: 'nodes', what: '  node ls, slowest', unit: 'ms' },
  { id: 'tasks', what: '  list of all tasks, slowest', unit: 'ms' },
  { id: 'scrape', what: '  scrape, slowest', unit: 'ms' },
  { id: 'memory', what: 'peak memory of the leader', unit: 'MB', goal: valueAtMost(512) },
  { id: 'return', what: 'leader killed → all workers are back', unit: 's', goal: valueAtMost(8) },
  { id: 'returnLag', what: '  event-loop lag, p99', unit: 'ms' },
  {
    id: 'returnMemory',
    what: '  peak memory of the new leader',
    unit: 'MB',
    goal: valueAtMost(512),
  },
  { id: 'resume', what: 'leader frozen → all workers are back', unit: 's' },
  { id: 'resumeLag', what: '  event-loop lag, p99', unit: 'ms' },
  {
    id: 'resumeMemory',
    what: '  peak memory of the new leader',
    unit: 'MB',
    goal: valueAtMost(512),
  },
  { id: 'replaced', what: 'replaced without need', unit: 'tasks', goal: valueAtMost(0) },
];

/** Of fewer than 100 values, this is the largest. */
function p99(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length * 0.99)] ?? Number.NaN;
}

function announce(id: string): void {
  process.stderr.write(`${metrics.find((metric) => metric.id === id)?.what}\n`);
}

async function measure(
  cluster: LargeCluster,
  nodes: number,
  results: SampleCollector,
): Promise<void> {
  const phase = async (id: string, run: () => Promise<unknown>): Promise<void> => {
    announce(id);
    await cluster.takeLagsMs();
    const [startMs, startCpuMs] = [performance.now(), cpuMs([cluster.leaderPid])];
    const { waitedMs } = cluster;
    const startStolenMs = stolenMs();
    await run();
    const durationMs = performance.now() - startMs;
    const lagsMs = await cluster.takeLagsMs();
    results.add({
      [id]: durationMs / 1_000,
      [`${id}Cpu`]: (100 * (cpuMs([cluster.leaderPid]) - startCpuMs)) / durationMs,
      [`${id}Wait`]: (100 * (cluster.waitedMs - waitedMs)) / durationMs,
      [`${id}Steal`]: (100 * (stolenMs() - startStolenMs)) / durationMs,
      [`${id}Lag`]: p99(lagsMs),
      [`${id}Stall`]: Math.max(...lagsMs),
    });
  };
  const allConnected = (): Promise<boolean> =>
    until(
      { what: 'all workers are connected', deadlineMs: 120_000, periodMs: 200 },
      async () => (await cluster.count('connected')) === nodes || undefined,
    );
  const tasks = nodes * tasksPerNode;
  await cluster.up();
  await phase('join', () => cluster.join(nodes).then(allConnected));
  await phase('deploy', () => deploy(cluster.api, tasks / tasksPerStack));
  await pause(settleMs);
  await phase('rest', () => pause(restMs));
  await phase('update', async () => {
    const observers = new Observers(cluster);
    await updateStacks(cluster.api);
    for (const [client, waitsMs] of await observers.stop()) results.add({ [client]: p99(waitsMs) });
  });
  results.add({ memory: cluster.peakMB });
  const failOver = async (id: string, signal: 'SIGKILL' | 'SIGSTOP'): Promise<void> => {
    announce(id);
    await cluster.loseLeader(signal);
    const startMs = performance.now();
    await allConnected();
    results.add({ [id]: (performance.now() - startMs) / 1_000 });
    await cluster.findLeader();
    results.add({ [`${id}Lag`]: p99(await cluster.takeLagsMs()), [`${id}Memory`]: cluster.peakMB });
  };
  await failOver('return', 'SIGKILL');
  await cluster.restoreManager();
  await pause(settleMs);
  await failOver('resume', 'SIGSTOP');
  await pause(graceMs);
  results.add({ replaced: (await cluster.count('assigned')) - tasks - updatedTasks });
}

export async function runScale({ quick, rounds = 1 }: BenchOptions): Promise<boolean> {
  const nodes = quick ? 100 : 1_000;
  const results = new SampleCollector();
  const print = (): void => {
    const own = {
      title: `${nodes} nodes, ${nodes * tasksPerNode} tasks`,
      samples: results.samples,
    };
    process.stdout.write(`${renderReport({ metrics, own })}\n`);
  };
  try {
    for (let round = 0; round < rounds; round++) {
      const cluster = new LargeCluster();
      const release = downAtExit([cluster], print);
      try {
        await measure(cluster, nodes, results);
      } catch (error) {
        process.stderr.write(cluster.logTail);
        throw error;
      } finally {
        release();
        cluster.downNow();
      }
    }
  } finally {
    print();
  }
  return true;
}
