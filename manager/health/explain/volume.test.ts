import assert from 'node:assert/strict';
import { must } from '#lib/assert';
import type { DataCluster } from '#manager/tasks/scheduler/volumes/testing/data-cluster';
import { outcome, placesOf, story, wander } from '#manager/tasks/scheduler/volumes/testing/stories';
import { UpdateConfig, UpdateConfigUpdateOrder } from '#proto/gen/swarm';
import { diagnosesOf } from './explain.ts';

async function commandsOf({ store: { view } }: DataCluster): Promise<string[]> {
  const service = must(view.service.where('name', 'db')[0], 'the story has it');
  const [first] = await diagnosesOf({ view, service, nowMs: 0 });
  return (first?.diagnosis.hints ?? []).map(({ command }) => command);
}

const { START_FIRST, STOP_FIRST } = UpdateConfigUpdateOrder;
const sources = ['db-{{.Task.Slot}}'];
const pair = { sources, replicas: 2, maxReplicas: 1, constraints: ['node.id!=c'] };

for (const [name, order] of Object.entries({
  'stop-first': STOP_FIRST,
  'start-first': START_FIRST,
})) {
  story(
    `replicas have swapped full nodes, ${name} → the first advice returns each to its data`,
    async (cluster) => {
      const homes = await placesOf(cluster);
      await wander(cluster, [...homes, 'c']);
      await cluster.deploy({ sources });
      assert.match(
        await outcome(cluster),
        /"shoal service explain db" says how to keep it; to start/,
      );
      const [first] = await commandsOf(cluster);
      assert.equal(first, 'shoal service update --replicas-max-per-node 2 db');
      await cluster.deploy({ maxReplicas: 2 });
      assert.equal(await placesOf(cluster), homes);
      await cluster.deploy({ maxReplicas: 1 });
      assert.equal(await placesOf(cluster), homes);
    },
    { ...pair, update: UpdateConfig.create({ parallelism: 1, order }) },
  );
}
