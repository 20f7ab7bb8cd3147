import assert from 'node:assert/strict';
import { test } from 'node:test';
import { shoal } from '../testing/shoal.ts';

/** The labels that the command has sent, or its errors if it has changed nothing. */
async function sentBy(line: string, stored = 'encrypted'): Promise<unknown> {
  const Spec = { Labels: { 'shoal.public-traffic': stored } };
  const answers = {
    'GET /swarm': { body: { Version: { Index: 1 }, Spec } },
    'POST /swarm/update': {},
    'POST /swarm/init': { status: 503, body: { message: 'enough' } },
  };
  const { err, seen } = await shoal(line.split(' '), { answers });
  const body = seen.find(({ request }) => request.startsWith('POST'))?.body;
  const { Spec: sent = body } = (body ?? {}) as { Spec?: unknown };
  return sent ?? err;
}

const clear = { Labels: { 'shoal.public-traffic': 'clear' } };

for (const command of ['init', 'update']) {
  test(`swarm ${command} --public-traffic clear → needs consent, in any spelling`, async () => {
    for (const word of ['clear', 'CLEAR']) {
      const line = `swarm ${command} --public-traffic ${word}`;
      assert.match(String(await sentBy(line)), /nothing was changed: this opens access/);
      assert.deepEqual(await sentBy(`${line} --yes`), clear);
    }
  });
}

test('swarm update: clear text was chosen before → no question', async () => {
  assert.deepEqual(await sentBy('swarm update --public-traffic clear', 'clear'), clear);
});

test('--log-retention → needs consent only if an existing swarm would keep less', async () => {
  assert.match(String(await sentBy('swarm update --log-retention 1d')), /puts data at risk/);
  for (const line of ['update --log-retention 30d', 'init --log-retention 1d']) {
    assert.match(JSON.stringify(await sentBy(`swarm ${line}`)), /"shoal.log-retention":"\d+d"/);
  }
});
