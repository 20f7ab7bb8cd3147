/** The life of a plugin, on a node in memory. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { isShoalError, ShoalError } from '#lib/errors';
import { ignoreRejection } from '#lib/signal';
import { settle } from '#lib/testing/fake-clock';
import { runs } from '#test/support/runs';
import type { Plugins } from './plugins.ts';
import { configOf, sampleJson } from './testing/configs.ts';
import { PluginWorld } from './testing/world.ts';

const enabling = { timeoutMs: 5_000, checkPolicy: (): void => {} };
const forbidding = {
  checkPolicy: (_name: string, needed: readonly string[]): void => {
    throw new ShoalError('permission_denied', `no ${needed}`);
  },
};

async function installed(): Promise<{ world: PluginWorld; plugins: Plugins; id: string }> {
  const world = new PluginWorld();
  const plugins = await world.open();
  const { id } = await plugins.install('p', world.pull());
  return { world, plugins, id };
}

async function enabled(): ReturnType<typeof installed> {
  const all = await installed();
  await all.plugins.enable('p', enabling);
  return all;
}

const stateOf = (plugins: Plugins): string | undefined => plugins.drivers()[0]?.state;

test('install: other privileges, against the policy, or a taken name → no layer is fetched', async () => {
  const { world, plugins } = await installed();
  world.beforeStep = (step) => assert.notEqual(step, 'fill');
  await assert.rejects(plugins.install('q', { ...world.pull(), granted: [] }), /incorrect priv/);
  await assert.rejects(plugins.install('q', { ...world.pull(), ...forbidding }), /no devices/);
  await assert.rejects(plugins.install('p:latest', world.pull()), { code: 'already_exists' });
  assert.deepEqual([plugins.list().length, world.trees.size], [1, 1]);
});

test('install: twice at once → one plugin; a failed download → no files', async () => {
  const world = new PluginWorld();
  const plugins = await world.open();
  const both = await Promise.allSettled([1, 2].map(() => plugins.install('', world.pull())));
  assert.deepEqual(
    both.map(({ status }) => status),
    ['fulfilled', 'rejected'],
  );
  world.beforeStep = (step) => assert.notEqual(step, 'fill');
  await assert.rejects(plugins.install('q', world.pull()));
  assert.deepEqual([...world.trees.keys()], [plugins.get('acme/driver').id]);
});

test('set: → a file that only root reads; refused while the plugin is enabled', async () => {
  const { world, plugins, id } = await installed();
  await plugins.set('p', ['TOKEN=t']);
  assert.equal(world.disk.permissionsOf(`/data/plugins/${id}.json`), 0o600);
  await plugins.enable('p', enabling);
  assert.deepEqual(world.processes.get(id)?.record.overrides[0]?.values, ['t']);
  await assert.rejects(plugins.set('p', ['TOKEN=u']), /is enabled: disable it before you set it/);
});

test('enable: the plugin exits, never listens or is forbidden → it stays disabled', async () => {
  const { world, plugins } = await installed();
  await assert.rejects(plugins.enable('p', { ...enabling, ...forbidding }), /no devices/);
  world.behaviour = 'exit';
  await assert.rejects(plugins.enable('p', enabling), /code 1; its last output: no token$/);
  world.behaviour = 'hang';
  const slow = ignoreRejection(plugins.enable('p', enabling));
  await settle();
  await world.clock.advanceAsync(5_000);
  await assert.rejects(slow, /did not listen on driver.sock within 5 s/);
  assert.deepEqual([stateOf(plugins), world.processes.size], ['disabled', 0]);
  assert.equal(world.clock.pendingCount, 0);
});

test('supervision: the plugin dies → it starts again, and watchers see both changes', async () => {
  const { world, plugins, id } = await enabled();
  const seen: unknown[] = [];
  plugins.watch(() => seen.push(stateOf(plugins)));
  world.kill(id);
  await settle();
  assert.equal(plugins.problemOf(plugins.get('p')), 'it exited with code 137');
  await world.clock.advanceAsync(200);
  assert.deepEqual([seen, plugins.warnings], [['starting', 'running'], []]);
  assert.equal(world.clock.pendingCount, 0);
});

test('supervision: it exits at each start → longer pauses; it hangs → a warning, no kill', async () => {
  const { world, plugins, id } = await enabled();
  world.behaviour = 'exit';
  world.kill(id);
  await settle();
  await world.clock.advanceAsync(120_000);
  assert.ok(world.starts > 8 && world.starts < 18, `${world.starts} starts`);
  world.behaviour = 'hang';
  await world.clock.advanceAsync(30_000);
  const { starts } = world;
  await world.clock.advanceAsync(31_000);
  assert.match(plugins.problemOf(plugins.get('p')), /does not listen on driver.sock/);
  assert.match(plugins.warnings.join(), /plugin p:latest is down/);
  assert.equal(world.starts, starts);
});

test('restart of the daemon: → the process is adopted; at a shutdown it is ended', async () => {
  const { world, plugins } = await enabled();
  await plugins.close();
  const next = await world.open();
  await settle();
  assert.deepEqual([stateOf(next), world.starts], ['running', 1]);
  await next.close();
  await next.endProcesses();
  assert.equal(world.processes.size, 0);
  assert.equal(next.get('p').isEnabled, true);
});

test('restart of the daemon: a damaged record → its files and its process stay', async () => {
  const { world, plugins, id } = await enabled();
  await plugins.close();
  world.disk.cut(`/data/plugins/${id}.json`, 10);
  const next = await world.open();
  await settle();
  assert.deepEqual([world.trees.has(id), world.processes.has(id)], [true, true]);
  assert.match(next.warnings.join(), /record of a plugin is damaged/);
});

test('disable and remove: in use or enabled → refused unless forced', async () => {
  const { world, plugins } = await enabled();
  await assert.rejects(plugins.remove('p', false), /is enabled/);
  world.usage = { volumes: ['a', 'b'], mounted: ['a'] };
  await assert.rejects(plugins.disable('p', false), /in use by the volumes a: stop/);
  await plugins.disable('p', true);
  await assert.rejects(plugins.disable('p', true), /already disabled/);
  await assert.rejects(plugins.remove('p', false), /in use by the volumes a, b: remove/);
  await plugins.enable('p', enabling);
  await plugins.remove('p', true);
  assert.deepEqual([plugins.list(), world.trees.size, world.processes.size], [[], 0, 0]);
});

test('upgrade: → the same id and settings; the old grant or a failed download → no change', async () => {
  const { world, plugins, id } = await installed();
  const before = await plugins.set('p', ['TOKEN=t', 'LEVEL=debug']);
  world.registry.set('acme/driver:2', configOf({ env: [sampleJson.env[0]], pidHost: true }));
  const wanted = world.pull('acme/driver:2');
  const { granted } = world.pull();
  await assert.rejects(plugins.upgrade('p', { ...wanted, granted }), /incorrect privileges/);
  await assert.rejects(plugins.upgrade('p', { ...wanted, ...forbidding }), /host-namespaces/);
  world.beforeStep = (step) => assert.notEqual(step, 'fill');
  await assert.rejects(plugins.upgrade('p', wanted));
  assert.deepEqual([plugins.get('p'), world.trees.get(id)?.size], [before, 1]);
  world.beforeStep = () => {};
  const { record, dropped } = await plugins.upgrade('p', wanted);
  assert.deepEqual([record.id, record.reference], [id, 'docker.io/acme/driver:2']);
  assert.deepEqual([record.overrides.map(({ name }) => name), dropped], [['TOKEN'], ['LEVEL']]);
  assert.deepEqual([...(world.trees.get(id) ?? [])], [[record.tree, true]]);
});

test('adopt: repeated after a failed start → one copy, which runs', async () => {
  const world = new PluginWorld();
  const plugins = await world.open();
  const id = 'd'.repeat(64);
  const theirs = { id, name: 'p:1', reference: 'p:1', config: configOf(), overrides: [] };
  world.docker.set(id, { ...theirs, isEnabled: true });
  const adopt = (): ReturnType<Plugins['adopt']> =>
    plugins.adopt({ dockerRoot: '/docker', id }, new AbortController().signal);
  world.behaviour = 'exit';
  await assert.rejects(adopt(), /cannot be enabled/);
  world.behaviour = 'listen';
  const { record } = await adopt();
  assert.deepEqual((await adopt()).record, record);
  assert.deepEqual([record.id, stateOf(plugins), world.trees.get(id)?.size], [id, 'running', 1]);
});

test('driver: a path that the plugin returns → below the propagated mount, or refused', async () => {
  const [driver] = (await installed()).plugins.drivers();
  assert.equal(driver?.hostPath('/mnt/a/../..b/'), '/data/propagated/..b');
  for (const path of ['/mnt/../etc', '/mnt2/a', 'mnt/a', '/', '']) {
    assert.throws(() => driver?.hostPath(path), /outside its propagated mount \/mnt/);
  }
});

const actions = ['install', 'set', 'enable', 'disable', 'upgrade', 'remove', 'kill'] as const;
const step = fc.record({
  action: fc.constantFrom(...actions, 'enable', 'install'),
  fault: fc.constantFrom('none', 'none', 'error', 'crash', 'power cut'),
  at: fc.nat(2),
});

function perform(
  { world, plugins }: { world: PluginWorld; plugins: Plugins },
  action: (typeof actions)[number],
  index: number,
): Promise<unknown> {
  const calls = {
    install: () => plugins.install('p', world.pull()),
    set: () => plugins.set('p', [`TOKEN=${index}`]),
    enable: () => plugins.enable('p', enabling),
    disable: () => plugins.disable('p', false),
    upgrade: () => plugins.upgrade('p', world.pull()),
    remove: () => plugins.remove('p', true),
    kill: async () => world.kill(plugins.get('p').id),
  };
  return calls[action]().catch((error: unknown) => assert.ok(isShoalError(error), String(error)));
}

/** Exactly the enabled plugins run, on whole files and with their settings. */
function assertFollowsRecords(world: PluginWorld, plugins: Plugins): void {
  const essence = ({ id, tree, overrides }: ReturnType<Plugins['get']>): unknown[] => [
    ...[id, tree, overrides],
  ];
  const wanted = plugins.list().filter(({ isEnabled }) => isEnabled);
  const running = [...world.processes.values()].map(({ record }) => essence(record));
  assert.deepEqual(running, wanted.map(essence));
  for (const { id, tree } of plugins.list()) assert.equal(world.trees.get(id)?.get(tree), true);
}

test('any commands, with errors and crashes at any step → the node follows the records', async () => {
  const property = fc.property(fc.array(step, { minLength: 4, maxLength: 10 }), async (steps) => {
    const world = new PluginWorld();
    let plugins = await world.open();
    for (const [index, { action, fault, at }] of steps.entries()) {
      let [left, isDead] = [fault === 'none' ? -1 : at, false];
      world.beforeStep = async () => {
        if (left-- !== 0) return;
        if (fault === 'error') throw new ShoalError('unavailable', 'containerd is away');
        isDead = true;
        await new Promise(() => {});
      };
      const done = perform({ world, plugins }, action, index);
      await settle();
      world.beforeStep = () => {};
      if (isDead) {
        // This ends the supervisors of the dead daemon, although its command never returns.
        void plugins.close();
        if (fault === 'power cut') world.disk.powerCut(world.random);
        if (fault === 'power cut') world.processes.clear();
        plugins = await world.open();
      } else await done;
      await settle();
      await world.clock.advanceAsync(30_000);
      assertFollowsRecords(world, plugins);
    }
    await plugins.close();
    const last = await world.open();
    await settle();
    const files = [...world.trees].map(([id, versions]) => [id, ...versions.keys()]);
    assert.deepEqual(
      files,
      last.list().map(({ id, tree }) => [id, tree]),
    );
  });
  await fc.assert(property, { numRuns: runs(200), seed: 29 });
});
