/** A service `db` with a ready check. The behaviour `unready` makes a task fail it. */

import { runsReady } from '#model/probes/ready';
import { Annotations, ContainerSpec, type Task } from '#proto/gen/swarm';
import type { TestCluster } from './test-cluster.ts';

export const readyTimeoutMs = 20_000;

export function readyMembers(cluster: TestCluster): Task[] {
  return cluster
    .running('db')
    .filter(runsReady)
    .sort((a, b) => a.slot - b.slot);
}

/** Resolves to its three tasks, in the order of their slots. */
export async function startReadyMembers(cluster: TestCluster): Promise<[Task, Task, Task]> {
  const container = ContainerSpec.create({
    image: 'db:1',
    hostname: 'db-{{.Task.Slot}}',
    labels: { 'shoal.ready-cmd': 'true' },
  });
  const labels = { 'shoal.ready-timeout': `${readyTimeoutMs}ms` };
  const annotations = Annotations.create({ name: 'db', labels });
  await cluster.createService('db', { replicas: 3, task: { container }, spec: { annotations } });
  await cluster.runUntil(() => readyMembers(cluster).length === 3);
  return readyMembers(cluster) as [Task, Task, Task];
}
