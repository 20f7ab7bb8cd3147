import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LocalLink } from '#lib/rpc/testing/local-link';
import { FakeClock } from '#lib/testing/fake-clock';
import { AgentService } from '#proto/gen/shoal';
import { Harness } from '../../testing/harness.ts';
import { workerId } from '../../testing/objects.ts';
import { removalCalls } from './volume-removal.ts';

test('volume removal: of another node → only that copy goes, by the rules of its own API', async (t) => {
  const [manager, worker] = [await Harness.start(), await Harness.start(new FakeClock(), 'worker')];
  t.after(() => Promise.all([manager.stop(), worker.stop()]));
  for (const node of [manager, worker]) {
    await node.call('POST', '/volumes/create', { body: { Name: 'spare' } });
  }
  const peer = { role: 'manager', nodeId: 'm1', organization: '', address: '' } as const;
  const link = new LocalLink(peer, manager.clock);
  const remove = (query: string) => manager.call('DELETE', `/shoal/v1/volumes/spare?${query}`);
  const copies = (): Promise<number[]> =>
    Promise.all(
      [manager, worker].map(async (it) => (await it.call('GET', '/volumes/spare')).status),
    );

  const makeRoom = t.mock.fn(async (): Promise<void> => undefined);
  const calls = removalCalls(() => worker.backend, { makeRoom });
  manager.backend.agents.set(workerId, link.client(AgentService, calls));
  t.mock.method(worker.backend.containers, 'damagedUsers', () => ['c1'], { times: 1 });
  assert.equal((await remove('node=w1&force=1')).status, 409);
  assert.equal((await remove('node=w9')).status, 404);
  assert.deepEqual([await copies(), makeRoom.mock.callCount()], [[200, 200], 1]);

  assert.equal((await remove('node=w1')).status, 204);
  assert.deepEqual(await copies(), [200, 404]);
  assert.equal((await remove('node=w1')).status, 404);
  assert.equal((await remove('node=w1&force=1')).status, 204);
  assert.equal((await remove('node=self')).status, 204);
  assert.deepEqual(await copies(), [404, 404]);
});
