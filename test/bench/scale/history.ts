/**
 * `npm run bench -- history`: what a manager's memory grows by when 3,000 tasks have run on
 * simulated workers and were removed. Each round has a new cluster. `--quick` takes a tenth.
 */
import { valueAtMost } from '../../measure/goal.ts';
import type { BenchOptions } from '../../measure/options.ts';
import { type Metric, renderReport } from '../../measure/report.ts';
import { SampleCollector } from '../../measure/sample-collector.ts';
import { say } from '../output.ts';
import { downAtExit } from '../shutdown.ts';
import { pause } from '../until.ts';
import { LargeCluster } from './large-cluster.ts';
import { deploy, removeAll, tasksPerStack } from './workload.ts';

const workers = 10;
const stacksAtOnce = 3;
/** Enough for V8 and the C library to return free memory. Managers still know the removed tasks. */
const restMs = 60_000;
const roles = ['leader', 'follower'] as const;

const metrics: readonly Metric[] = roles.flatMap((role) => [
  { id: `${role}Heap`, what: `more heap and buffers, ${role}`, unit: 'MB', goal: valueAtMost(10) },
  { id: `${role}Private`, what: '  more private memory', unit: 'MB' },
  { id: `${role}Total`, what: '  all private memory', unit: 'MB' },
  { id: `${role}Cpu`, what: '  CPU time', unit: 's' },
]);

async function runTasks(cluster: LargeCluster, stacks: number): Promise<void> {
  await deploy(cluster.api, stacks);
  await removeAll(cluster.api);
}

async function useAtRest(cluster: LargeCluster) {
  await pause(restMs);
  return { leader: await cluster.useOf('leader'), follower: await cluster.useOf('follower') };
}

async function measure(cluster: LargeCluster, waves: number, results: SampleCollector) {
  await cluster.up();
  await cluster.join(workers);
  // What the first tasks load and set up is no history.
  await runTasks(cluster, 1);
  const before = await useAtRest(cluster);
  for (let wave = 0; wave < waves; wave++) await runTasks(cluster, stacksAtOnce);
  const after = await useAtRest(cluster);
  for (const role of roles) {
    results.add({
      [`${role}Heap`]: after[role].heapMB - before[role].heapMB,
      [`${role}Private`]: after[role].privateMB - before[role].privateMB,
      [`${role}Total`]: after[role].privateMB,
      [`${role}Cpu`]: (after[role].cpuMs - before[role].cpuMs) / 1_000,
    });
  }
}

export async function runHistory({ quick, rounds }: BenchOptions): Promise<boolean> {
  const waves = quick ? 1 : 10;
  const results = new SampleCollector();
  for (let round = 0; round < rounds; round++) {
    const cluster = new LargeCluster();
    const release = downAtExit([cluster], () => undefined);
    try {
      await measure(cluster, waves, results);
    } finally {
      release();
      cluster.downNow();
    }
  }
  const title = `${waves * stacksAtOnce * tasksPerStack} tasks`;
  say(renderReport({ metrics, own: { title, samples: results.samples } }));
  return true;
}
