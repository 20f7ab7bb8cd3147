/** What clients get for their POSTs on a busy route, where they share connections, in planned work. */
import assert from 'node:assert/strict';
import { after, before, describe, type TestContext, test } from 'node:test';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';
import { echo, Load } from './client.ts';
import { EdgeLab } from './edge-lab.ts';

const lab = new EdgeLab(1, 1);
const deadlineMs = 120_000;
const host = 'shop.internal';

/**
 * Runs a command of `shoal` while 30 clients send POSTs, half of them by HTTP/2. Their rate depends
 * on the machine. POSTs share connections only on a busy route, so sharing shows that it suffices.
 * A client whose request waits sends no other, so `slowClients` keep the rate up during a hold.
 */
async function assertUnnoticed(t: TestContext, line: string, slowClients = 0): Promise<void> {
  const ca = await lab.mustShoal('m1', 'route ca');
  const order = { gate: lab.gate('m1', 443), host, ca, path: '/?ms=50', body: 'order' };
  await waitFor('the route', deadlineMs, () => echo(order));
  const began = performance.now();
  const load = new Load([
    ...Array.from({ length: 30 }, (_, at) => ({ ...order, isHttp2: at < 15 })),
    ...Array.from({ length: slowClients }, () => ({ ...order, path: '/?ms=1500' })),
  ]);
  const untilSharing = (): Promise<unknown> => {
    const { shared } = load.tally;
    return waitFor('the route is busy', deadlineMs, async () => load.tally.shared > shared + 500);
  };
  try {
    await untilSharing();
    await lab.mustShoal('m1', line);
    await untilSharing();
  } finally {
    const { requests, shared } = await load.stop();
    const perSecond = Math.round((requests * 1000) / (performance.now() - began));
    t.diagnostic(`${requests} POSTs, ${perSecond} a second, ${shared} on shared connections`);
  }
  assert.deepEqual(load.tally.failures, []);
}

describe('a busy route whose program exits as soon as it is told to stop', long, () => {
  before(async () => {
    await lab.start();
    await lab.createApp('shop', `--route ${host}:8080 --replicas 2`);
  });
  after(() => lab.down());

  test('an update → no POST fails', (t) =>
    assertUnnoticed(t, 'service update --env-add VERSION=2 shop'));

  test('a drain → no POST fails', async (t) => {
    const tasks = await lab.awaitRunning('m1', 'shop', 2);
    assert.equal(new Set(tasks.map(({ NodeID }) => NodeID)).size, 2);
    await assertUnnoticed(t, 'node drain w1');
  });

  test('a stop-first update of its only task → no POST fails', async (t) => {
    await lab.mustShoal('m1', 'service scale shop=1');
    const flags = '--update-order stop-first --env-add LISTEN_AFTER_MS=1000';
    await assertUnnoticed(t, `service update ${flags} shop`, 800);
  });
});
