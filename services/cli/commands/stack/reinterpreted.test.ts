import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { Harness } from '#services/api/testing/harness';
import { shoal } from '../../testing/shoal.ts';

test("a service has values as written, and gets Compose's → one warning, without the values", async (t) => {
  const harness = await Harness.start();
  t.after(() => harness.stop());
  const { directory } = harness;
  const file = join(directory, 'compose.yml');
  await writeFile(join(directory, 'db.env'), 'A="Xy7"\nB=Xy7$$\nPLAIN=1\nOWN="1"\n');
  const deploy = async (entry: string, ...flags: string[]): Promise<string> => {
    const options = `env_file: [${entry}], environment: {OWN: '"1"'}`;
    await writeFile(file, `services: {db: {image: a, ${options}}}`);
    const args = ['stack', 'deploy', '-d', '--resolve-image=never', '-c', file, ...flags, 'shop'];
    const { code, err } = await shoal(args, { socket: join(directory, 'docker.sock') });
    assert.equal(code, 0, err);
    return err;
  };
  const warning =
    /db\.env, line 1: A gets another value in the service shop_db.*\n.* B \(line 2\)\n/;
  assert.doesNotMatch(await deploy('{path: db.env, format: raw}'), /another value/);
  assert.match(await deploy('{path: db.env}', '--dry-run'), warning);
  const changing = await deploy('{path: db.env}');
  assert.match(changing, warning);
  assert.doesNotMatch(changing, /Xy7/);
  assert.doesNotMatch(await deploy('{path: db.env}'), /another value/);
});
