import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Harness } from '#services/daemon/api/testing/harness';
import { shoal } from '../../testing/shoal.ts';

const lines = 'A="Xy7"\nB=Xy7$$\nPLAIN=1\nOWN="1"\n';
/** `docker stack` refuses this line, so the whole file is read in Compose's format. */
const composeOnly = 'export C=1\n';

/** Returns a function that deploys an env file, and resolves to the variables that it is refused for. */
async function start(t: TestContext): Promise<(text: string, flag?: string) => Promise<string>> {
  const harness = await Harness.start();
  t.after(() => harness.stop());
  const { directory, socketPath: socket } = harness;
  const file = join(directory, 'compose.yml');
  await writeFile(file, `services: {db: {image: a, env_file: db.env, environment: {OWN: '"1"'}}}`);
  return async (text, flag = '-q') => {
    await writeFile(join(directory, 'db.env'), text);
    const args = ['stack', 'deploy', '-d', '--resolve-image=never', '-c', file, flag, 'shop'];
    const { code, err } = await shoal(args, { socket });
    assert.doesNotMatch(err, /Xy7/);
    const names = [...err.matchAll(/shop_db: (\w+) gets another value/g)].map(([, name]) => name);
    return code === 0 ? 'deployed' : names.join();
  };
}

for (const [change, before, after] of [
  ['gains', lines, lines + composeOnly],
  ['loses', lines + composeOnly, lines],
] as const) {
  test(`an env file ${change} a line that only Compose reads → other values need consent, once`, async (t) => {
    const deploy = await start(t);
    assert.equal(await deploy(before), 'deployed');
    assert.equal(await deploy(after), 'A,B');
    assert.equal(await deploy(after, '--yes'), 'deployed');
    assert.equal(await deploy(`${after}D=1\n`), 'deployed');
  });
}
