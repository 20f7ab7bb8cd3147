/** Tests that begin with a database on node a of a `DataCluster`. */
import { test } from 'node:test';
import { observedState } from '#model/base/task-state';
import { errorWithVolumeNote } from '#model/volumes/replica-volumes';
import { NodeSpecAvailability, TaskState } from '#proto/gen/swarm';
import { DataCluster, type Settings } from './data-cluster.ts';

const { ACTIVE, DRAIN } = NodeSpecAvailability;

/** The story begins with the service running on node a, which no constraint demands. */
export function story(
  title: string,
  tell: (cluster: DataCluster) => Promise<void>,
  settings: Partial<Settings> = {},
): void {
  test(title, async (t) => {
    const cluster = await DataCluster.start(1);
    t.after(() => cluster.stop());
    for (const id of ['b', 'c']) await cluster.changeNode(id, { availability: DRAIN });
    await cluster.deploy(settings);
    await cluster.run();
    for (const id of ['b', 'c']) await cluster.changeNode(id, { availability: ACTIVE });
    await tell(cluster);
  });
}

/** For each task that should run: its node if it runs, and what `service ps` says. */
export async function outcome(cluster: DataCluster, name = 'db'): Promise<string> {
  await cluster.run();
  const lines = cluster.wanted(name).map((task) => {
    const where = observedState(task) === TaskState.RUNNING ? task.nodeId : '-';
    return `${where} ${errorWithVolumeNote(task)}`.trim();
  });
  return lines.sort().join('\n');
}

/** The nodes of the slots. A slot whose new task waits has two tasks. */
export async function placesOf(cluster: DataCluster): Promise<string> {
  await cluster.run(60);
  const tasks = cluster.wanted().toSorted((a, b) => a.slot - b.slot);
  return tasks.map(({ nodeId }) => nodeId || '-').join('');
}

/** Takes the mounts away, and empties these nodes one after the other. */
export async function wander(cluster: DataCluster, nodeIds: readonly string[]): Promise<string> {
  await cluster.deploy({ sources: [], constraints: [] });
  await cluster.run(60);
  for (const id of nodeIds) {
    await cluster.changeNode(id, { availability: DRAIN });
    await cluster.run(60);
    await cluster.changeNode(id, { availability: ACTIVE });
  }
  return placesOf(cluster);
}
