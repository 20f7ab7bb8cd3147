import assert from 'node:assert/strict';
import { NodeSpecAvailability, TaskStatus, UpdateConfig } from '#proto/gen/swarm';
import type { DataCluster } from '../../scheduler/volumes/testing/data-cluster.ts';
import { story } from '../../scheduler/volumes/testing/stories.ts';

/** The nodes of the slots. A slot whose new task waits has two tasks. */
async function placesOf(cluster: DataCluster): Promise<string> {
  await cluster.run(60);
  const tasks = cluster.wanted().toSorted((a, b) => a.slot - b.slot);
  return tasks.map(({ nodeId }) => nodeId || '-').join('');
}

/** Takes the mounts away, and empties these nodes one after the other. */
async function wander(cluster: DataCluster, nodeIds: readonly string[]): Promise<string> {
  await cluster.deploy({ sources: [], constraints: [] });
  await cluster.run(60);
  for (const id of nodeIds) {
    await cluster.changeNode(id, { availability: NodeSpecAvailability.DRAIN });
    await cluster.run(60);
    await cluster.changeNode(id, { availability: NodeSpecAvailability.ACTIVE });
  }
  return placesOf(cluster);
}

const remedies = {
  'they may share a node': { maxReplicas: 2 },
  'they may stop together': { update: UpdateConfig.create({ parallelism: 0 }) },
};

for (const sources of [['/srv/pg'], ['db-{{.Task.Slot}}']]) {
  const update = UpdateConfig.create({ parallelism: 1 });
  const settings = { sources, replicas: 2, maxReplicas: 1, constraints: ['node.id!=c'], update };

  story(
    `${sources} comes back, and slot 2 is on the node of slot 1's data → slot 2 goes first`,
    async (cluster) => {
      const homes = await placesOf(cluster);
      assert.equal(await wander(cluster, [...homes]), `c${homes[0]}`);
      await cluster.deploy({ sources });
      assert.equal(await placesOf(cluster), homes);
    },
    settings,
  );

  story(
    `${sources} comes back to replicas that are not ready without it → they keep that order`,
    async (cluster) => {
      const homes = await placesOf(cluster);
      assert.equal(await wander(cluster, [...homes]), `c${homes[0]}`);
      await cluster.store.update((tx) => {
        for (const task of cluster.wanted()) {
          const status = TaskStatus.create({ ...task.status, err: 'not ready' });
          tx.update('task', { ...task, status });
        }
      });
      await cluster.deploy({ sources });
      assert.equal(await placesOf(cluster), homes);
    },
    { ...settings, containerLabels: { 'shoal.ready-cmd': 'true' } },
  );

  for (const [name, remedy] of Object.entries(remedies)) {
    story(
      `${sources} comes back to replicas that have swapped nodes → both run on, until ${name}`,
      async (cluster) => {
        const homes = await placesOf(cluster);
        const swapped = await wander(cluster, [...homes, 'c']);
        assert.equal(swapped, `${homes[1]}${homes[0]}`);
        await cluster.deploy({ sources });
        assert.equal((await placesOf(cluster)).replace('-', ''), swapped);
        await cluster.deploy(remedy);
        assert.equal(await placesOf(cluster), homes);
      },
      settings,
    );
  }
}
