/** Replicas on a node whose CDI spec names two dummy cards, as NVIDIA's toolkit would write it. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { buildImages } from '../support/images.ts';
import { Lab } from '../support/lab.ts';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';

const deadlineMs = 120_000;
const lab = new Lab();

const card = (name: string, ...indexes: number[]) => ({
  name,
  containerEdits: {
    deviceNodes: indexes.map((index) => ({ path: `/dev/card${index}`, hostPath: '/dev/zero' })),
  },
});
const devices = [card('0', 0), card('1', 1), card('GPU-a', 0), card('GPU-b', 1), card('all', 0, 1)];
const spec = JSON.stringify({ cdiVersion: '0.5.0', kind: 'nvidia.com/gpu', devices });

const compose = `
services:
  model:
    image: busybox
    command: sleep 1d
    stop_signal: KILL
    deploy:
      replicas: 2
      resources:
        reservations:
          devices: [{ driver: nvidia, count: 1, capabilities: [gpu] }]
`;

/** The cards of each container of the service, by its id. */
async function cardsOf(service: string, count: number): Promise<Record<string, string>> {
  await lab.awaitRunning('m1', service, count, deadlineMs);
  const ids = (await lab.mustDocker('w1', 'ps', '-qf', `name=${service}`)).trim().split('\n');
  const cards = ids.map(async (id) => {
    const found = await lab.mustDocker('w1', 'exec', id, 'sh', '-c', 'echo /dev/card*');
    return [id, found.trim()] as const;
  });
  return Object.fromEntries(await Promise.all(cards));
}

describe('GPUs', long, () => {
  before(async () => {
    await lab.up('--managers', '1', '--workers', '1');
    await buildImages(lab.images);
    for (const host of ['m1', 'w1'])
      await lab.mustDocker(host, 'load', '-qi', join(lab.images, 'busybox.tar'));
    await lab.mustShoal('m1', 'swarm update --allow devices');
  });
  after(() => lab.down());

  test('a Compose file → it waits for a node with cards, spreads over them, and keeps them', async () => {
    const file = lab.path('m1', 'compose.yml');
    writeFileSync(file, compose);
    await lab.mustShoal('m1', `stack deploy -d -c ${file} ai`);
    await waitFor('the reason is known', deadlineMs, async () =>
      /needs GPUs/.test((await lab.shoal('m1', 'service', 'explain', 'ai_model')).stdout),
    );
    await lab.mustExec('w1', 'sh', '-c', `mkdir -p /run/cdi && echo '${spec}' >/run/cdi/gpu.json`);
    const two = await cardsOf('ai_model', 2);
    assert.deepEqual(Object.values(two).sort(), ['/dev/card0', '/dev/card1']);

    for (const host of ['w1', 'm1']) {
      await lab.lab('stop', host);
      await lab.lab('start', host);
    }
    await waitFor('a leader', deadlineMs, () => lab.mustShoal('m1', 'service scale -d ai_model=3'));
    const three = await cardsOf('ai_model', 3);
    assert.partialDeepStrictEqual(three, two);
    assert.deepEqual(Object.values(three).sort(), ['/dev/card0', '/dev/card0', '/dev/card1']);
  });
});
