import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ReleaseCluster } from '#manager/tasks/orchestrator/release/testing/release-cluster';
import type { Labels } from '#model/settings/table';
import { listRoutes } from './route-status.ts';

test('listRoutes: a release holds → the desired backends are those that get traffic', async () => {
  const cluster = await ReleaseCluster.start({ replicas: 2, labels: { 'shoal.route': 'a.test' } });
  const desiredAfter = async (change: Promise<void>): Promise<number | undefined> => {
    await change;
    await cluster.run(500);
    const input = { view: cluster.store.view, nowMs: 0, observed: undefined };
    return listRoutes({ ...input, desiredTasks: () => 2 }).routes[0]?.desiredBackends;
  };
  const steps = '10%:manual,100%:manual';
  assert.equal(await desiredAfter(cluster.update({ image: 'app:2', steps })), 3);
  assert.equal(await desiredAfter(cluster.promote()), 2);
});

test('listRoutes: only older tasks serve, on their former port → an error until a new one is ready', async () => {
  const routeTo = (port: number): Labels => ({ 'shoal.route': `a.test:${port}` });
  const cluster = await ReleaseCluster.start({ replicas: 2, labels: routeTo(80) });
  const errorNow = async (): Promise<string> => {
    await cluster.run(5_000);
    const input = { view: cluster.store.view, nowMs: 0, observed: undefined };
    return listRoutes({ ...input, desiredTasks: () => 2 }).routes[0]?.error ?? '';
  };
  cluster.behave = () => 'slow';
  await cluster.update({ image: 'app:2', labels: routeTo(81) });
  assert.match(await errorNow(), /no task is ready on port 81, so requests still go to port 80: /);
  cluster.behave = () => 'healthy';
  await cluster.update({ image: 'app:3' });
  assert.doesNotMatch(await errorNow(), /port 81/);
});
