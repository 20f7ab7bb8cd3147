import assert from 'node:assert/strict';
import { TaskStatus, UpdateConfig } from '#proto/gen/swarm';
import { placesOf, story, wander } from '../../scheduler/volumes/testing/stories.ts';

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
