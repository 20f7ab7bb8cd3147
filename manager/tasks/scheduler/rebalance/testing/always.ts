/** Random histories of faults and changes while tasks move. The cluster checks every commit. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '#lib/random';
import { replicasOf } from '#model/service/defaults';
import {
  NodeSpecAvailability,
  NodeStatusState,
  RebalanceStatusState,
  TaskState,
  UpdateConfig,
  UpdateConfigFailureAction,
  UpdateConfigUpdateOrder,
} from '#proto/gen/swarm';
import { RebalanceCluster } from './rebalance-cluster.ts';

const nodeIds = ['a', 'b', 'c'];
const healthy = { state: NodeStatusState.READY, availability: NodeSpecAvailability.ACTIVE };

async function disturb(cluster: RebalanceCluster, seed: number): Promise<void> {
  const random = seededRandom(seed);
  const pick = <T>(items: readonly T[]): T => items[random.integer(items.length)] as T;
  const doomed = new Set<string | undefined>();
  cluster.behave = ({ id }) => (doomed.has(id) ? 'fails' : 'healthy');
  const events: readonly (() => unknown)[] = [
    () => cluster.rebalance('web', random.integer(4)),
    () => cluster.cancel('web'),
    () => cluster.restartLeader(),
    () => cluster.setNode(pick(nodeIds), { state: NodeStatusState.DOWN }),
    () => cluster.setNode(pick(nodeIds), { availability: NodeSpecAvailability.DRAIN }),
    () => cluster.setNode(pick(nodeIds), { availability: NodeSpecAvailability.PAUSE }),
    () => cluster.setNode(pick(nodeIds), healthy),
    () => cluster.updateService('web', { replicas: random.integer(8) }),
    () => cluster.updateService('web', { image: pick(['v1', 'v2']) }),
    () => doomed.add(pick(cluster.tasks('web'))?.id),
    () => doomed.add(cluster.service('web').rebalance?.moves[0]?.taskId),
  ];
  for (let count = 0; count < 8; count++) {
    await cluster.run(1_000 * random.integer(6), 1_000);
    await pick(events)();
  }
}

async function checkHistory(seed: number): Promise<void> {
  const cluster = new RebalanceCluster(seed);
  const { START_FIRST, STOP_FIRST } = UpdateConfigUpdateOrder;
  const order = seed % 2 === 0 ? START_FIRST : STOP_FIRST;
  const update = UpdateConfig.create({ order, failureAction: UpdateConfigFailureAction.CONTINUE });
  cluster.stopMs = 2_000;
  await cluster.addNodes('a');
  await cluster.createService('web', { replicas: 6, image: 'v1', spec: { update } });
  await cluster.run(400);
  await cluster.addNodes('b', 'c');
  await cluster.rebalance('web', 2);
  await disturb(cluster, seed);
  for (const id of nodeIds) await cluster.setNode(id, healthy);
  await cluster.run(60_000, 2_000);
  await cluster.rebalance('web', 4);
  await cluster.finish();

  const { spec, rebalance } = cluster.service('web');
  const active = cluster.tasks('web').filter((task) => task.desiredState <= TaskState.RUNNING);
  const spread = cluster.spread('web');
  assert.deepEqual([rebalance?.state, rebalance?.moves], [RebalanceStatusState.COMPLETED, []]);
  assert.deepEqual(active, cluster.running('web'));
  assert.equal(active.length, replicasOf(spec));
  assert.ok(active.every((task) => task.spec?.container?.image === spec?.task?.container?.image));
  assert.ok(Math.max(...spread) - Math.min(...spread) <= 1, `spread ${spread}`);
}

export function testHistories(count: number): void {
  test('rebalancing: any faults and changes → one task per replica, evenly spread', async () => {
    for (let seed = 1; seed <= count; seed++) {
      await checkHistory(seed).catch((cause: unknown) => {
        throw new Error(`seed ${seed}: ${cause}`, { cause });
      });
    }
  });
}
