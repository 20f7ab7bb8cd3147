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
