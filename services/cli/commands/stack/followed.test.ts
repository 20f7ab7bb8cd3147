import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { shoal } from '../../testing/shoal.ts';

const list = 'GET /shoal/v1/followed-stacks';
const shop = {
  ...{ Stack: 'shop', Owner: 'user:team/ana', URL: 'https://git.test/a', Ref: '', Prune: true },
  ...{ ComposeFiles: ['a b.yml'], EnvFiles: [], Profiles: [], DecryptSecret: 'key' },
};

test('user rm: a stack follows with its rights → the command that takes it over', async () => {
  const Stacks = [shop, { ...shop, Stack: 'blog', Owner: 'user:team2' }];
  const answers = { [list]: { body: { Stacks } }, 'DELETE /shoal/v1/users/team': {} };
  const { err } = await shoal(['user', 'rm', 'team'], { answers });
  assert.deepEqual(err.match(/shoal .*/g), [
    "shoal stack follow --git https://git.test/a -c 'a b.yml' --decrypt-secret key --prune shop",
  ]);
});

test('stack deploy without a key, to a stack that the swarm decrypts → nothing is sent', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'shoal-followed-'));
  t.after(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'a.age'), 'A=b');
  const { code, err, seen } = await shoal(['stack', 'deploy', '-c', '-', 'shop'], {
    answers: { [list]: { body: { Stacks: [shop] } } },
    input: `services: {web: {image: a, env_file: ${folder}/a.age}}`,
    env: { XDG_CONFIG_HOME: folder },
  });
  assert.match(err, /follows a repository.*a.age cannot be decrypted: no key/s);
  assert.deepEqual([code, seen.length], [1, 1]);
});

test('stack ls: a commit was rolled back → also names the one that runs', async () => {
  const answers = {
    [list]: {
      body: { Stacks: [{ ...shop, State: 'failed', Commit: 'bbbbbbb', RunningCommit: 'aaaaaaa' }] },
    },
    'GET /services': { body: [] },
  };
  assert.match((await shoal(['stack', 'ls'], { answers })).out, /b{7} +failed \(runs a{7}\)/);
});

test('stack ls: a proxy refuses the list of followed stacks → the columns of Docker', async () => {
  const answers = { [list]: { status: 403 }, 'GET /services': { body: [] } };
  assert.equal((await shoal(['stack', 'ls'], { answers })).out, 'NAME      SERVICES\n');
});
