import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ReleaseCluster } from './testing/release-cluster.ts';

test('a release adds routes → the stable tasks serve those to their port until an abort', async () => {
  const cluster = await ReleaseCluster.start({ replicas: 2, labels: { 'shoal.route': 'a.test' } });
  const portsOf = (image: string): unknown => cluster.active(image).map((task) => task.routePorts);
  const labels = { 'shoal.route': 'b.test,c.test:81' };
  await cluster.update({ image: 'app:2', steps: '10%:manual', labels });
  await cluster.run(500);
  await cluster.update({ replicas: 3 });
  await cluster.run(500);
  assert.deepEqual(portsOf('app:1'), Array(3).fill({ 'a.test': 80, 'b.test': 80 }));
  assert.deepEqual(portsOf('app:2'), [{ 'b.test': 80, 'c.test': 81 }]);
  await cluster.rollBack();
  await cluster.run(500);
  assert.deepEqual(portsOf('app:1'), Array(3).fill({ 'a.test': 80 }));
});
