/** Requests wait while planned work has stopped a service with one replica and a volume. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';
import { ask, Load } from './client.ts';
import { at, lab, postingClients, servedEverywhere, shown, withoutLeader } from './lab.ts';

const host = 'single.internal';

export async function assertUnnoticed(work: () => Promise<unknown>, site = host): Promise<void> {
  const clients = await postingClients(site);
  const load = new Load(
    clients.map((client, index) => ({ ...client, isHttp2: index % 2 === 0, patienceMs: 60_000 })),
  );
  try {
    await work();
  } finally {
    const { failures, requests } = await load.stop();
    assert.deepEqual([failures, requests > 0], [[], true]);
  }
}

/** Begins an update whose new task listens only after that time, and returns once it has started. */
async function beginSlowUpdate(startMs: number, flags = ''): Promise<void> {
  const change = `--env-add LISTEN_AFTER_MS=${startMs} ${flags}`.trim();
  await lab.mustShoal('m1', `service update --detach ${change} single`);
  await shown('route ls', /planned work has stopped single, and requests wait .* is starting/);
}

export function holdTests(): void {
  before(async () => {
    const volume = '--mount type=volume,src=single,dst=/data --constraint node.hostname==w1';
    await lab.createApp('single', `--route ${host}:8080 ${volume} --env LISTEN_AFTER_MS=500`);
    await servedEverywhere(host);
  });
  after(() => lab.mustShoal('m1', 'service rm single'));

  test('a stop-first update → no request fails', () =>
    assertUnnoticed(() => lab.mustShoal('m1', 'service update --force single')));

  test('an update crashes, and names no failure action → it goes back, and no request fails', () =>
    assertUnnoticed(async () => {
      const update = lab.mustShoal('m1', 'service update --env-add NODE_OPTIONS=--none single');
      await assert.rejects(update, /exited with 1.*rolled back/s);
      await shown('service inspect --format {{.UpdateStatus.State}} single', /^rollback_completed/);
    }));

  test('20 updates, one every 3 s, of a program that starts in 4 s → no request fails', long, () =>
    assertUnnoticed(async () => {
      for (let count = 1; count <= 20; count++) {
        const change = `--env-add LISTEN_AFTER_MS=4000 --env-add COUNT=${count}`;
        // Compression gives the route another slot in the proxy.
        const options = `--label-add shoal.route.compress=${count % 2 === 1}`;
        const update = `service update --detach ${change} ${options} single`;
        await Promise.all([lab.mustShoal('m1', update), sleep(3_000)]);
      }
      await shown('service inspect --format {{.UpdateStatus.State}} single', /^completed/);
    }),
  );

  test(
    'the leader is killed during the wait → no request of the other nodes fails',
    long,
    async () => {
      await beginSlowUpdate(5_000);
      const answer = ask({ ...(await at('w1', host)), patienceMs: 60_000 });
      await withoutLeader(async () => assert.equal((await answer).status, 200));
    },
  );

  test(
    'the update hangs → 503 after the wait, also without shoald, and a problem',
    long,
    async () => {
      await beginSlowUpdate(3_600_000, '--route-wait 8s');
      const request = { ...(await at('m2', host)), patienceMs: 60_000 };
      await lab.lab('kill', 'm2');
      const { status, headers } = await ask(request).finally(() => lab.lab('start', 'm2'));
      assert.deepEqual([status, headers['retry-after']], [503, '5']);
      await waitFor('the problem', 150_000, async () => {
        await ask(request);
        return /single/.test((await lab.shoal('m1', 'status')).stdout);
      });
    },
  );
}
