/** Runs half an hour of normal work that resembles failure. It must not cause an alert. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { StatusJson } from '#services/shared/api-types/status';
import { ask, Load, openWebSocket, ping } from '../../edge/client.ts';
import { waitFor } from '../../support/wait.ts';
import { Receiver } from '../clients/receiver.ts';
import { AppsLab, deadlineMs } from '../lab.ts';

const lengthMs = 30 * 60_000;
const lookMs = 5_000;
const lab = new AppsLab(1);
const receiver = new Receiver(lab);

function create(name: string, host: string, script: string, ...flags: string[]): Promise<string> {
  const line = `service create --detach --no-resolve-image --name ${name}`;
  return lab.cli(
    line,
    `--constraint=node.hostname==${host}`,
    ...flags,
    'busybox',
    'sh',
    '-c',
    script,
  );
}

async function problems(): Promise<string[]> {
  const { Problems } = await lab.get<StatusJson>('m1', '/shoal/v1/status?only=problems');
  return Problems.map(({ Kind, Object: { Name }, Cause }) => `${Kind} ${Name}: ${Cause}`);
}

describe('normal work', () => {
  before(async () => {
    await lab.start();
    await receiver.start();
  });
  after(() => lab.down());

  test('a machine loses power twice → its containers have not crashed', async () => {
    await create('resident', 'w1', 'sleep 1d');
    for (let cuts = 0; cuts < 2; cuts++) {
      await lab.placeOf('resident');
      await lab.powerOff('w1');
      await lab.powerOn('w1');
    }
    await lab.placeOf('resident');
    assert.doesNotMatch(await lab.cli('service explain resident'), /restarted/);
    await waitFor('all is well', deadlineMs, async () => (await problems()).length === 0);
  });

  test('workers, a finished migration, long polls and a stream → no problem, and no alert', async () => {
    await create('quick', 'w1', 'sleep 20');
    await create('slow', 'w1', 'sleep 150');
    await create('migrate', 'm1', 'sleep 2', '--restart-condition=none');
    await lab.createApp('chat', '--route chat.test:8080');
    const client = { gate: lab.gate('m1', 443), host: 'chat.test', ca: await lab.cli('route ca') };
    await waitFor('the route', deadlineMs, async () => (await ask(client)).status === 200);
    await new Load([client], 10).finished();
    const polls = new Load(Array(6).fill({ ...client, path: '/?ms=90000', patienceMs: 200_000 }));
    const stream = await openWebSocket(client);
    try {
      for (const endMs = performance.now() + lengthMs; performance.now() < endMs;) {
        assert.deepEqual(await problems(), []);
        await ping(stream);
        await sleep(lookMs);
      }
    } finally {
      stream.destroy();
      await polls.stop();
    }
    assert.deepEqual([(await polls.finished()).failures, receiver.alerts()], [[], []]);
  });
});
