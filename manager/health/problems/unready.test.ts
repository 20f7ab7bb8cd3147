import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startReadyMembers } from '#manager/tasks/orchestrator/testing/ready';
import { isUnready } from '#model/probes/ready';
import { Annotations } from '#proto/gen/swarm';
import { pass, started } from './testing/watch.ts';

test('unready tasks: one for a minute, then all → one problem, also under a new leader', async (t) => {
  const [cluster, { list, begun, restart }] = await started(t);
  await startReadyMembers(cluster);
  cluster.behave = ({ slot }) => (slot === 2 ? 'unready' : 'healthy');
  await pass(cluster, 45);
  assert.deepEqual(list(), []);
  await pass(cluster, 30);
  assert.deepEqual(list(), ['warning not-ready db']);
  cluster.behave = () => 'unready';
  await restart();
  await pass(cluster, 75);
  assert.deepEqual([list(), begun.length], [['critical not-ready db'], 1]);
  cluster.behave = () => 'healthy';
  await pass(cluster, 20);
  assert.deepEqual(list(), []);
});

test('unready tasks: an update waits for its new task → no problem', async (t) => {
  const [cluster, { begun }] = await started(t);
  await startReadyMembers(cluster);
  cluster.behave = ({ spec }) => (spec?.container?.image === 'db:2' ? 'unready' : 'healthy');
  const annotations = Annotations.create({ name: 'db' });
  await cluster.updateService('db', { image: 'db:2', spec: { annotations } });
  await pass(cluster, 120);
  assert.deepEqual([begun, cluster.running('db').filter(isUnready).length], [[], 1]);
});
