/** The swarm removes the images of old deployments from both nodes, and a rollback knows that. */
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { systemRandom } from '#lib/random';
import type { Lab } from '../support/lab.ts';
import { waitFor } from '../support/wait.ts';

const files = {
  Dockerfile: 'FROM busybox\nCOPY version ballast /',
  'compose.yml': `services:
  web: { build: ., command: sleep 3600, stop_signal: KILL, deploy: { mode: global } }`,
};

/** The lab has the hosts m1, which has busybox, and w1. */
export async function deployMany(lab: Lab, count: number, changedBytes: number): Promise<void> {
  const folder = join(lab.directory, 'many');
  mkdirSync(folder);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const imagesOn = async (host: string): Promise<Set<string>> =>
    new Set((await lab.mustDocker(host, 'images', '-qa')).split('\n').filter(Boolean));
  const before = { m1: (await imagesOn('m1')).size, w1: (await imagesOn('w1')).size };
  for (let version = 1; version <= count; version++) {
    writeFileSync(join(folder, 'version'), `${version}`);
    writeFileSync(join(folder, 'ballast'), systemRandom.bytes(changedBytes));
    await lab.mustShoal('m1', `stack deploy --build -c ${folder}/compose.yml many`);
    if (version === 1) await lab.mustDocker('m1', 'tag', 'many-web', 'first');
  }
  await waitFor('old images go', 120_000, async () => {
    const counts = [
      (await imagesOn('m1')).size - before.m1,
      (await imagesOn('w1')).size - before.w1,
    ];
    return counts.join() === '6,5' || assert.fail(`${counts} more images than before`);
  });
  const history = await lab.shoal('m1', 'stack', 'history', 'many');
  assert.match(history.stderr, new RegExp(`reaches back to deployment ${count - 4}:`));
  const refused = await lab.shoal('m1', 'stack', 'rollback', '--to', `${count - 5}`, 'many');
  assert.match(refused.stderr, /Nothing was changed.*no node .* earlier image of many_web/s);
  await lab.mustShoal('m1', `stack rollback --to ${count - 4} many`);
  const [container = ''] = (await lab.mustDocker('w1', 'ps', '-q')).split('\n');
  assert.equal(await lab.mustDocker('w1', 'exec', container, 'cat', '/version'), `${count - 4}`);
  await lab.mustDocker('m1', 'image', 'inspect', 'first');
  await lab.mustShoal('m1', 'stack rm --detach=false many');
}
