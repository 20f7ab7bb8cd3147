/** `stack follow` against the real API. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { context as call, createFixture } from '#manager/control/testing/fixture';
import { ownLevel } from '#model/levels/table';
import { Site } from '#services/daemon/api/access/testing/site';
import { shoal } from './testing/shoal.ts';

async function startSite(t: TestContext): Promise<Site> {
  const site = await Site.start();
  t.after(() => site.stop());
  await site.setLevel(ownLevel);
  return site;
}

/** Follows a repository as an admin, and returns the warnings. The manager has these programs. */
async function followWith(t: TestContext, ...installed: readonly string[]): Promise<string> {
  const site = await startSite(t);
  const { backend, socketPath } = site.api;
  const { control } = createFixture({
    store: backend.store,
    agentOf: () => ({
      checkTaskPorts: () => assert.fail(),
      findImage: () => assert.fail(),
      findPrograms: async ({ programs }) => ({
        missing: programs.filter((one) => !installed.includes(one)),
      }),
      measureRoom: () => assert.fail(),
      tryEncryption: () => assert.fail(),
      listHostContainers: () => assert.fail(),
    }),
  });
  backend.control = {
    ...backend.control,
    listFollowedStacks: async (request) => control.listFollowedStacks(request, call),
  };
  await site.post('/secrets/create', { Name: 'key', Data: btoa('AGE-SECRET-KEY-1A') });
  const line = 'stack follow -dy --git https://git.test/a --decrypt-secret key --build shop';
  const { code, err } = await shoal(line.split(' '), { socket: socketPath });
  assert.equal(code, 0, err);
  return err;
}

test('stack follow: as an admin, and a manager has only git → a warning for each', async (t) => {
  const err = await followWith(t, 'git');
  assert.match(err, /warning: anyone who can push there deploys as an admin/);
  assert.deepEqual(err.match(/(?<=manager m1 lacks )\w+/g), ['age', 'sops', 'buildah']);
});

test('stack follow: the managers have one of age and sops → no warning about the other', async (t) => {
  for (const program of ['age', 'sops']) {
    const err = await followWith(t, 'git', program);
    assert.deepEqual(err.match(/(?<=manager m1 lacks )\w+/g), ['buildah']);
  }
});

test('stack follow: as an admin → needs consent for each new branch, but not for new settings', async (t) => {
  const { api } = await startSite(t);
  const run = (line: string) => shoal(line.split(' '), { socket: api.socketPath });
  const follow = 'stack follow -d --git https://git.test/a shop';
  const refused = await run(follow);
  assert.match(refused.err, /root on every node.*nothing was changed: this opens access/s);
  assert.match((await run('stack unfollow shop')).err, /follows no repository/);
  const codes = [refused.code];
  for (const flags of ['--yes', '--prune', '--ref other'])
    codes.push((await run(`${follow} ${flags}`)).code);
  assert.deepEqual(codes, [1, 0, 0, 1]);
});

test('stack unfollow → prints the command that follows again', async (t) => {
  const { api } = await startSite(t);
  const run = (line: string) => shoal(line.split(' '), { socket: api.socketPath });
  const settings = '--git https://git.test/a --ref main --prune shop';
  await run(`stack follow -dy ${settings}`);
  const { code, err } = await run('stack unfollow shop');
  assert.equal(code, 0, err);
  assert.ok(err.endsWith(`shoal stack follow ${settings}\n`), err);
});
