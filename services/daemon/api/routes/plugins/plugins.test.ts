/** The routes of plugins, as Docker's client and `shoal plugin` use them. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { privilegesOf } from '#machine/plugins/privileges';
import { configOf } from '#machine/plugins/testing/configs';
import { PluginWorld } from '#machine/plugins/testing/world';
import { createUserSpec } from '#proto/gen/swarm';
import { shoal } from '#services/cli/testing/shoal';
import type { ApiRequest } from '../../http/request.ts';
import { Harness } from '../../testing/harness.ts';
import type { RouteDeps } from '../deps.ts';
import { pluginRoutes } from './plugins.ts';

const body = privilegesOf(configOf());
const pull = '/plugins/pull?remote=acme/driver';

async function start(
  context: TestContext,
  role: Parameters<typeof Harness.start>[1] = 'outside',
): Promise<{ harness: Harness; world: PluginWorld }> {
  const world = new PluginWorld();
  const harness = await Harness.start(world.clock, role);
  context.after(() => harness.stop());
  Object.assign(harness.backend, { plugins: await world.open() });
  return { harness, world };
}

test("plugins: the requests of `docker plugin install` and `rm` → Docker's answers", async (context) => {
  const { harness, world } = await start(context);
  const status = async (method: string, path: string, sent?: unknown): Promise<number> =>
    (await harness.call(method, `/plugins/acme/driver${path}`, { body: sent })).status;
  assert.deepEqual(await harness.get('/plugins/privileges?remote=acme/driver'), body);
  assert.equal((await harness.call('POST', pull, { raw: 'null' })).status, 400);
  const { headers, text } = await harness.call('POST', `${pull}&name=`, { body });
  assert.equal(headers['docker-plugin-name'], 'acme/driver:latest');
  assert.match(text, /"Digest: sha256:a{64}"/);
  assert.equal(await status('POST', '/set', { TOKEN: 'hunter2' }), 400);
  assert.equal(await status('POST', '/set', ['TOKEN=hunter2']), 204);
  assert.equal(await status('POST', '/enable?timeout=-1'), 400);
  assert.equal(await status('POST', '/enable?timeout=0'), 200);
  const { Enabled, Settings } = await harness.get('/plugins/acme/driver:latest/json');
  assert.deepEqual([Enabled, Settings.Env[0]], [true, 'TOKEN=hunter2']);
  const count = async (filters: object): Promise<number> =>
    (await harness.get(`/plugins?filters=${encodeURIComponent(JSON.stringify(filters))}`)).length;
  assert.equal(await count({ enabled: ['true'], capability: ['volumedriver'] }), 1);
  assert.equal((await count({ enabled: ['false'] })) + (await count({ capability: ['authz'] })), 0);
  assert.equal(await status('DELETE', ''), 409);
  assert.equal(await status('POST', '/upgrade?remote=acme/driver', body), 409);
  assert.equal(await status('DELETE', '?force=1'), 200);
  assert.equal(await status('GET', '/json'), 404);
  world.clock.advance(2_000);
  const until = Math.floor(world.clock.now() / 1_000) - 1;
  const events = (await harness.call('GET', `/events?since=1&until=${until}`)).text;
  const actions = [...events.matchAll(/"Type":"plugin","Action":"(\w+)"/g)].map(([, one]) => one);
  assert.deepEqual(actions, ['pull', 'enable', 'remove']);
  assert.doesNotMatch(events, /hunter2/);
});

test('plugins: in a swarm → the policy decides, and an unknown one refuses', async (context) => {
  const manager = await start(context, 'manager');
  const refused = await manager.harness.call('POST', pull, { body });
  assert.equal(refused.status, 403);
  assert.match(refused.text, /shoal swarm update --allow devices/);
  const { harness } = await start(context, 'worker');
  Object.assign(harness.backend.swarm, { cluster: () => undefined });
  const statusWith = async (allowed: string[] | undefined): Promise<number> => {
    Object.assign(harness.backend, { allowedHostAccess: () => allowed });
    return (await harness.call('POST', pull, { body })).status;
  };
  assert.equal(await statusWith(undefined), 503);
  assert.equal(await statusWith(['privileged']), 403);
  assert.equal(await statusWith(['devices']), 200);
});

test('plugins: an operator inspects one → not found, because settings may be credentials', async () => {
  const world = new PluginWorld();
  const plugins = await world.open();
  await plugins.install('p', world.pull());
  const { handle } = pluginRoutes.find(({ pattern }) => pattern.endsWith('/json')) ?? assert.fail();
  const inspectAs = (role: string): unknown => {
    const deps = { backend: { plugins }, user: createUserSpec({ role }) } as RouteDeps;
    return handle(deps, { param: (_: string) => 'p' } as ApiRequest);
  };
  assert.throws(() => inspectAs('operator'), { code: 'not_found' });
  assert.match(JSON.stringify(inspectAs('admin')), /LEVEL=info/);
});

test('shoal plugin: install, ls, upgrade, rm → it asks before it grants or changes the source', async (context) => {
  const { harness, world } = await start(context);
  const run = (words: string, input = ''): ReturnType<typeof shoal> =>
    shoal(['plugin', ...words.split(' ')], { socket: harness.socketPath, input });
  const declined = await run('install acme/driver', 'n\n');
  assert.match(declined.err, / - device: \[\/dev\/fuse\].*were not granted/s);
  assert.deepEqual([declined.code, world.trees.size], [1, 0]);
  const installed = await run('install --alias p acme/driver TOKEN=t', 'y\n');
  assert.match(installed.out, /Installed plugin p:latest\n$/);
  assert.match((await run('ls')).out, /\n[0-9a-f]{12} +p:latest +A driver +true\n$/);
  assert.equal((await run('logs -t p')).out, 'T no token\n');
  assert.equal((await run('disable p')).out, 'p\n');
  world.registry.set('docker.io/other/driver:2', configOf({ env: [] }));
  const upgrade = 'upgrade --grant-all-permissions p other/driver:2';
  assert.match((await run(upgrade)).err, /another repository.*was not upgraded/s);
  assert.match((await run(upgrade, 'y\n')).out, /were dropped: TOKEN\nUpgraded plugin p:latest/);
  assert.deepEqual([(await run('rm p')).code, world.trees.size], [0, 0]);
});
