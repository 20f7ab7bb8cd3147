/** Measures what a cluster costs while nothing changes. */
import { type Cluster, hostsOf } from '../cluster/cluster.ts';
import { pause } from '../until.ts';
import { type Measurement, secondsSince } from './measurement.ts';
import { timeToRun } from './replicas.ts';

const bytesPerMb = 1e6;
/** Lets most of the background work after a start finish. */
const calmMs = 10_000;
const idleMs = 20_000;

async function largestManagerMb(cluster: Cluster): Promise<number> {
  const sizes = await Promise.all(cluster.managers.map((host) => cluster.memoryBytes(host)));
  return Math.max(...sizes) / bytesPerMb;
}

/** Milliseconds per second that daemon, containerd and shims use on an average node and worker. */
export async function idleCpu(cluster: Cluster): Promise<{ node: number; worker: number }> {
  const meanMs = (hosts: readonly string[]): number =>
    hosts.reduce((sum, host) => sum + cluster.systemCpuMs(host), 0) / hosts.length;
  await pause(calmMs);
  const began = performance.now();
  const [node, worker] = [meanMs(hostsOf(cluster)), meanMs(cluster.workers)];
  await pause(idleMs);
  return {
    node: (meanMs(hostsOf(cluster)) - node) / secondsSince(began),
    worker: (meanMs(cluster.workers) - worker) / secondsSince(began),
  };
}

export const idle: Measurement = {
  name: 'idle, empty',
  async run({ cluster }) {
    const { node, worker } = await idleCpu(cluster);
    return { cpuIdle: node, cpuIdleWorker: worker, memoryIdle: await largestManagerMb(cluster) };
  },
};

export const idleWithTasks: Measurement = {
  name: 'idle with tasks',
  async run(setting) {
    await timeToRun(setting, { name: 'sleeping', replicas: 100 });
    const { node } = await idleCpu(setting.cluster);
    return { cpuIdle100: node, memory100: await largestManagerMb(setting.cluster) };
  },
};
