/** `stack follow`, and the deployment of a commit, against the real API. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Command } from 'commander';
import { context as call, createFixture } from '#manager/control/testing/fixture';
import { GitSpec } from '#proto/gen/swarm';
import { ownLevel } from '#proto/model/levels/table';
import { Site } from '#services/api/access/testing/site';
import { makeContext } from './context.ts';
import { deployCommit } from './git-deploy/deploy.ts';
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

test('a commit: the tag has moved → only a changed image line changes the service', async (t) => {
  const site = await startSite(t);
  const directory = mkdtempSync(join(tmpdir(), 'shoal-commit-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'compose.yml');
  const context = {
    ...(await makeContext(new Command(), { SHOAL_HOST: `unix://${site.api.socketPath}` })),
    nowMs: () => site.clock.now(),
    sleep: (ms: number) => site.clock.advanceAsync(ms),
  };
  const deploy = async (image: string, digit: string): Promise<string> => {
    const digest = `sha256:${digit.repeat(64)}`;
    site.api.backend.registries = {
      login: async () => '',
      resolve: async () => ({ mediaType: 'index', digest, sizeBytes: 1, platforms: [] }),
    };
    writeFileSync(file, `services: {web: {image: "${image}", deploy: {replicas: 0}}}`);
    const spec = GitSpec.create({ composeFiles: [file] });
    const order = { stack: 'shop', spec, commit: digit.repeat(40), accepted: [], ageKey: '' };
    const outcome = await deployCommit(context, order, {
      directory,
      author: '',
      submodules: [],
      subject: digit,
    });
    assert.equal(outcome.result, 'deployed', JSON.stringify(outcome));
    return JSON.stringify((await site.api.get('/services/shop_web')).Spec);
  };
  const first = await deploy('web:1', 'a');
  assert.match(first, /web:1@sha256:aaa/);
  assert.equal(await deploy('web:1', 'b'), first);
  assert.match(await deploy('web:2', 'c'), /web:2@sha256:ccc/);
});
