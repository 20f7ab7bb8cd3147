/** `stack follow` against the real API. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { context as call, createFixture } from '#manager/control/testing/fixture';
import { ownLevel } from '#proto/model/levels/table';
import { Site } from '#services/api/access/testing/site';
import { shoal } from './testing/shoal.ts';

async function startSite(t: TestContext): Promise<Site> {
  const site = await Site.start();
  t.after(() => site.stop());
  await site.setLevel(ownLevel);
  return site;
}

test('stack follow: as an admin, and a manager has only git → a warning for each', async (t) => {
  const site = await startSite(t);
  const { backend, socketPath } = site.api;
  const { control } = createFixture({
    store: backend.store,
    agentOf: () => ({
      checkTaskPorts: () => assert.fail(),
      findImage: () => assert.fail(),
      findPrograms: async ({ programs }) => ({ missing: programs.filter((one) => one !== 'git') }),
    }),
  });
  backend.control = {
    ...backend.control,
    listFollowedStacks: async (request) => control.listFollowedStacks(request, call),
  };
  await site.post('/secrets/create', { Name: 'key', Data: btoa('AGE-SECRET-KEY-1A') });
  const line = 'stack follow -d --git https://git.test/a --decrypt-secret key --build shop';
  const { code, err } = await shoal(line.split(' '), { socket: socketPath });
  assert.equal(code, 0, err);
  assert.match(err, /warning: anyone who can push there deploys as an admin.*shoal stack unfollow/);
  assert.deepEqual(err.match(/(?<=manager m1 lacks )\w+/g), ['age', 'sops', 'buildah']);
});

test('stack unfollow → prints the command that follows again', async (t) => {
  const { api } = await startSite(t);
  const run = (line: string) => shoal(line.split(' '), { socket: api.socketPath });
  const settings = '--git https://git.test/a --ref main --prune shop';
  await run(`stack follow -d ${settings}`);
  const { code, err } = await run('stack unfollow shop');
  assert.equal(code, 0, err);
  assert.ok(err.endsWith(`shoal stack follow ${settings}\n`), err);
});
