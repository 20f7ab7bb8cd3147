import assert from 'node:assert/strict';
import { test } from 'node:test';
import { durationOfMs, msOfDuration } from '#model/base/time';
import { ownLevel } from '#model/levels/table';
import {
  Annotations,
  ContainerSpec,
  HealthConfig,
  NodeDescription,
  UpdateConfig,
  UpdateConfigUpdateOrder,
} from '#proto/gen/swarm';
import { type ServiceChange, TestCluster } from '../testing/test-cluster.ts';

const { START_FIRST, STOP_FIRST } = UpdateConfigUpdateOrder;
const annotations = Annotations.create({ name: 'web', labels: { 'shoal.route': 'example.com' } });
const healthcheck = HealthConfig.create({ test: ['CMD', 'true'] });
const container = ContainerSpec.create({ image: 'web:2', healthcheck });

function updating(
  order: UpdateConfigUpdateOrder,
  parallelism = 1,
  monitorMs = 5_000,
): ServiceChange {
  return {
    spec: { update: UpdateConfig.create({ order, parallelism, monitor: durationOfMs(monitorMs) }) },
  };
}

/** Updates of two replicas, and the seconds of probation in each slot. */
const cases: readonly (readonly [string, ServiceChange, readonly number[]])[] = [
  ['the defaults → only until one task has passed', {}, [5, 0]],
  ['all at once → each task', updating(START_FIRST, 0), [5, 5]],
  ['a long monitor period → limited', updating(START_FIRST, 1, 3_600_000), [30, 0]],
  ['no monitor period → none', updating(START_FIRST, 1, 0), [0, 0]],
  ['one more replica → its task, which starts first', { replicas: 3 }, [0, 0, 5]],
  ['stop-first → the first task', updating(STOP_FIRST), [5, 0]],
  ['stop-first of all at once → none', updating(STOP_FIRST, 2), [0, 0]],
  ['a health check → none', { task: { container } }, [0, 0]],
  ['no routes → none', { spec: { annotations: { ...annotations, labels: {} } } }, [0, 0]],
];

for (const [title, change, expected] of cases) {
  test(`probation: ${title}`, async (t) => {
    const cluster = new TestCluster();
    t.after(() => cluster.stop());
    await cluster.addNodes('n1');
    await cluster.store.update((tx) => {
      const description = NodeDescription.create({ level: ownLevel });
      for (const node of tx.node.all()) tx.update('node', { ...node, description });
    });
    const seconds = (): number[] =>
      cluster
        .running('web')
        .sort((a, b) => a.slot - b.slot)
        .map(({ probation }) => (probation ? msOfDuration(probation) / 1_000 : 0));
    await cluster.createService('web', { replicas: 2, image: 'web:1', spec: { annotations } });
    await cluster.runUntil(() => cluster.running('web').length === 2);
    assert.deepEqual(seconds(), [0, 0]);
    await cluster.updateService('web', { image: 'web:2', ...change });
    await cluster.runUntil(() => {
      const images = cluster.running('web').map(({ spec }) => spec?.container?.image);
      return images.length === expected.length && !images.includes('web:1');
    });
    assert.deepEqual(seconds(), expected);
  });
}
