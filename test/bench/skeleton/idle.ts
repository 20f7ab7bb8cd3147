/** Measures what a cluster costs while nothing changes. */
import { type Cluster, hostsOf } from '../cluster/cluster.ts';
import { pause } from '../until.ts';
import { type Measurement, type Setting, secondsSince } from './measurement.ts';
import { timeToRun } from './replicas.ts';

const bytesPerMb = 1e6;
/** Lets most of the background work after a start finish. */
export const idleCalmMs = 10_000;
const idleMs = 20_000;
const idleMsQuick = 10_000;

async function largestManagerMb(cluster: Cluster): Promise<number> {
  const sizes = await Promise.all(cluster.managers.map((host) => cluster.memoryBytes(host)));
  return Math.max(...sizes) / bytesPerMb;
}

/** Milliseconds per second that daemon, containerd and shims use on an average node and worker. */
export async function idleCpu({
  cluster,
  quick,
}: Setting): Promise<{ node: number; worker: number }> {
  const meanMs = (hosts: readonly string[]): number =>
    hosts.reduce((sum, host) => sum + cluster.systemCpuMs(host), 0) / hosts.length;
  const began = performance.now();
  const [node, worker] = [meanMs(hostsOf(cluster)), meanMs(cluster.workers)];
  await pause(quick ? idleMsQuick : idleMs);
  return {
    node: (meanMs(hostsOf(cluster)) - node) / secondsSince(began),
    worker: (meanMs(cluster.workers) - worker) / secondsSince(began),
  };
}

export const idle: Measurement = {
  name: 'idle, empty',
  prepare: async () => undefined,
  async run(setting) {
    const { cluster } = setting;
    const { node, worker } = await idleCpu(setting);
    return { cpuIdle: node, cpuIdleWorker: worker, memoryIdle: await largestManagerMb(cluster) };
  },
};

export const idleWithTasks: Measurement = {
  name: 'idle with tasks',
  prepare: (setting) => timeToRun(setting, { name: 'sleeping', replicas: 100 }),
  async run(setting) {
    const { node } = await idleCpu(setting);
    return { cpuIdle100: node, memory100: await largestManagerMb(setting.cluster) };
  },
};
