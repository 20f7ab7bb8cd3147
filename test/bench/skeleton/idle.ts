/** Measures what a cluster costs while nothing changes. */
import { type Hosts, hostsOf } from '../cluster/cluster.ts';
import type { MemoryField } from '../processes/process-usage.ts';
import { pause } from '../until.ts';
import { type Measurement, secondsSince, type Values } from './measurement.ts';
import { timeToRun } from './replicas.ts';

export const bytesPerMb = 1e6;
/** Lets most of the background work after a start finish. */
export const idleCalmMs = 10_000;
const idleMs = 20_000;
/** Each shim collects its garbage with this period, which is most of a sleeping task's cost. */
export const shimPeriodMs = 30_000;
const idleMsQuick = 10_000;

interface Watched {
  readonly cluster: Hosts;
  readonly quick: boolean;
}

async function largestManagerMb(cluster: Hosts, field?: MemoryField): Promise<number> {
  const sizes = await Promise.all(cluster.managers.map((host) => cluster.memoryBytes(host, field)));
  return Math.max(...sizes) / bytesPerMb;
}

/** Milliseconds per second that daemon, containerd and shims use on an average node and worker. */
export async function idleCpu(
  { cluster, quick }: Watched,
  windowMs = shimPeriodMs,
): Promise<{ node: number; worker: number }> {
  const meanMs = (hosts: readonly string[]): number =>
    hosts.reduce((sum, host) => sum + cluster.systemCpuMs(host), 0) / hosts.length;
  const began = performance.now();
  const [node, worker] = [meanMs(hostsOf(cluster)), meanMs(cluster.workers)];
  await pause(quick ? idleMsQuick : windowMs);
  return {
    node: (meanMs(hostsOf(cluster)) - node) / secondsSince(began),
    worker: (meanMs(cluster.workers) - worker) / secondsSince(began),
  };
}

async function idleCost(watched: Watched): Promise<Values> {
  const { node, worker } = await idleCpu(watched, idleMs);
  const memoryIdle = await largestManagerMb(watched.cluster);
  const memoryIdlePrivate = await largestManagerMb(watched.cluster, 'RssAnon');
  return { cpuIdle: node, cpuIdleWorker: worker, memoryIdle, memoryIdlePrivate };
}

export const idle: Measurement = {
  name: 'idle, empty',
  prepare: async () => undefined,
  run: idleCost,
  nomad: idleCost,
};

export const idleWithTasks: Measurement = {
  name: 'idle with tasks',
  prepare: (setting) => timeToRun(setting, { name: 'sleeping', replicas: 100 }),
  async run(setting) {
    const { node } = await idleCpu(setting);
    return {
      cpuIdle100: node,
      memory100: await largestManagerMb(setting.cluster),
      memory100Private: await largestManagerMb(setting.cluster, 'RssAnon'),
    };
  },
};
