import assert from 'node:assert/strict';
import { beforeEach, describe, test } from 'node:test';
import { must } from '#lib/assert';
import { TaskVolumes } from '#proto/gen/swarm';
import { idleMs } from './drivers.ts';
import { touchMs } from './mounter.ts';
import { recordIdOf } from './records.ts';
import type { ManagedDriver } from './source.ts';
import { ModelPlugin } from './testing/model-plugin.ts';
import { mountOf, PluginNode, remote } from './testing/plugin-node.ts';

let node: PluginNode;
let plugin: ModelPlugin;

const data = mountOf('data', 'cloud', remote);
const request = { name: 'data', driver: 'cloud', labels: {}, options: remote, ownerTaskId: '' };
const callsOf = (pattern: RegExp): string[] => plugin.calls.filter((call) => pattern.test(call));
const refusal = (Err: string) => ({ status: 500, body: JSON.stringify({ Err }) });
const listed = async (): Promise<string[]> =>
  (await node.finish(node.pluginVolumes.list())).volumes.map(({ name }) => name);

function addElsewhere(name: string): void {
  plugin.volumes.set(name, { options: {}, ids: new Set(), count: 0 });
}

async function setUp(): Promise<void> {
  node = await PluginNode.open();
  plugin = await node.install('cloud');
}

describe('volumes of plugins', () => {
  beforeEach(setUp);

  test('two containers → one mount from the first start to the last exit', async () => {
    await node.create('a', data);
    assert.deepEqual(callsOf(/ data/), ['Get data', 'Create data']);
    await node.finish(node.start('a'));
    await node.run('b', mountOf('data'));
    assert.equal(node.mounted.get('b')?.volume, 'data');
    await node.restartDaemon();
    await node.stop('a');
    assert.deepEqual(node.pluginVolumes.usageOf('cloud:latest').mounted, ['data']);
    await node.stop('b');
    assert.deepEqual(callsOf(/ount /), ['Mount data', 'Unmount data']);
    assert.equal(node.host.table.size, 0);
    assert.deepEqual(await node.disk.list('/run/plugin-volumes'), []);
  });

  test('no plugins → no timer before the next day', async () => {
    const plain = await PluginNode.open();
    await plain.run('a', mountOf('data'));
    await plain.stop('a');
    assert.ok((plain.clock.nextDelayMs ?? 0) > idleMs - 1_000);
  });

  test('a name that the other driver has → refused both ways', async () => {
    await node.create('a', data);
    await node.create('b', mountOf('disk'));
    await assert.rejects(node.create('c', mountOf('data', 'local')), /with the driver cloud/);
    await assert.rejects(node.create('c', mountOf('disk', 'cloud')), /with the driver local/);
    const other = { ...request, options: { remote: 'x' } };
    await assert.rejects(node.pluginVolumes.create(other), /exists with other options/);
  });

  test('made on another node → found by its name, but not without approval', async () => {
    addElsewhere('shared');
    assert.deepEqual(await listed(), ['shared']);
    const demands = TaskVolumes.create({ unapproved: ['shared'] });
    await assert.rejects(node.create('a', mountOf('shared'), demands), /no admin has approved/);
    await node.run('a', mountOf('shared'));
    assert.equal(node.mounted.get('a')?.volume, 'shared');
    await assert.rejects(node.create('b', mountOf('shared'), demands), /no admin has approved/);
  });

  test('made on another node, in a plugin that is slow → no local volume in its place', async () => {
    plugin.scope = 'global';
    await node.restartDaemon();
    addElsewhere('shared');
    plugin.hang();
    node.clock.schedule(8_000, () => plugin.resume());
    await node.run('a', mountOf('shared'));
    assert.equal(node.mounted.get('a')?.volume, 'shared');
  });

  test('made on another node, in a plugin that fails → no local volume in its place', async () => {
    addElsewhere('shared');
    const refusal = { code: 'unavailable', message: /may belong to a plugin \(.*cloud/ };
    plugin.hang();
    await assert.rejects(node.create('a', mountOf('shared')), refusal);
    plugin.kill();
    await node.restartDaemon();
    await assert.rejects(node.create('a', mountOf('shared')), refusal);
    await node.create('b', mountOf('own', 'local'));
    await node.create('c', mountOf('shop_db', '', {}, { labels: { stack: 'shop' } }));
  });

  test('a damaged record → no local volume in its place, until it is repaired', async () => {
    await node.create('a', data);
    node.memory.cut(`/data/plugin-volumes/${recordIdOf('data')}.json`, 5);
    plugin.kill();
    await node.restartDaemon();
    await assert.rejects(node.create('b', mountOf('data')), /its record .* is damaged/);
    plugin.restart();
    await node.run('b', data);
    assert.equal(node.mounted.get('b')?.volume, 'data');
  });

  test("the image's files → copied at the first start into an empty volume only", async () => {
    node.runtime.putFile('busybox', '/data/seed', 'x');
    await node.run('a', mountOf('bare', 'cloud', {}, { nocopy: true }));
    plugin.files.set('full', ['own']);
    await node.run('b', mountOf('full', 'cloud'));
    await node.run('c', data);
    const files = ['bare', 'full', 'data'].map((name) => plugin.files.get(name) ?? []);
    assert.deepEqual(files, [[], ['own'], ['seed']]);
  });

  test('a subpath that is missing or leads outside → the start is refused', async () => {
    plugin.files.set('data', ['in', 'out -> /etc']);
    const at = (subpath: string) => mountOf('data', 'cloud', remote, { subpath });
    await node.run('a', at('in'));
    await assert.rejects(node.run('b', at('out')), /has no folder "out"/);
    await assert.rejects(node.run('c', at('none')), /has no folder "none"/);
  });

  test('removal → refused in use; of a dead plugin only when forced', async () => {
    await node.run('a', data);
    const remove = (isForced: boolean) =>
      node.finish(node.pluginVolumes.remove('data', [], isForced));
    await assert.rejects(remove(true), /volume is in use - \[a\]/);
    await node.remove('a');
    plugin.kill();
    await assert.rejects(remove(false), /nothing listens; --force only forgets it/);
    assert.equal(await remove(true), true);
    assert.deepEqual(await listed(), []);
  });

  test('removal while the plugin cannot find its server → the volume stays known', async () => {
    await node.create('a', data);
    for (const call of ['Remove', 'Get']) plugin.overrides.set(call, refusal('s3: no such host'));
    await assert.rejects(node.finish(node.pluginVolumes.remove('data', [], false)), /no such host/);
    assert.equal(node.pluginVolumes.recorded().length, 1);
  });

  test('removal after that on another node, in unknown words → forgotten once the list lacks it', async () => {
    await node.create('a', data);
    plugin.volumes.delete('data');
    const remove = () => node.finish(node.pluginVolumes.remove('data', [], false));
    for (const call of ['Remove', 'Get', 'List']) {
      plugin.overrides.set(call, refusal('getting cloud volume "data": %!w(<nil>)'));
    }
    await assert.rejects(remove(), /getting cloud volume/);
    plugin.overrides.delete('List');
    assert.equal(await remove(), true);
    assert.deepEqual(node.pluginVolumes.recorded(), []);
  });

  test('an anonymous volume whose plugin hangs → removed later, also after a restart', async () => {
    await node.run('a', mountOf('', 'cloud'));
    plugin.hang();
    await node.remove('a');
    assert.ok(node.clock.monotonic() < 6_000);
    plugin.kill();
    await node.restartDaemon();
    await node.clock.advanceAsync(1_000);
    plugin.restart();
    await node.clock.advanceAsync(30_000);
    assert.deepEqual([plugin.volumes.size, node.pluginVolumes.recorded().length], [0, 0]);
  });

  test("a task's end → reported after the unmount; if that hangs, after one short wait", async () => {
    const end = async (id: string): Promise<number> => {
      const startMs = node.clock.monotonic();
      await node.stop(id);
      const info = must(await node.runtime.containers.inspect(id), 'it is not removed');
      await node.finish(node.pluginVolumes.unmountAfter(info));
      return Math.floor((node.clock.monotonic() - startMs) / 1_000);
    };
    await node.run('a', data);
    await node.run('b', data);
    plugin.hang();
    node.clock.schedule(3_500, () => plugin.resume());
    assert.deepEqual([await end('a'), await end('b')], [0, 3]);
    assert.deepEqual(callsOf(/Unmount/), ['Unmount data']);
    await node.run('c', data);
    plugin.hang();
    assert.deepEqual([await end('c'), await end('c')], [15, 0]);
  });

  test('shutdown → what no container needs is unmounted', async () => {
    await node.run('a', data);
    await node.finish(node.pluginVolumes.stop());
    await node.stop('a');
    await node.finish(node.pluginVolumes.unmountAll());
    assert.equal(node.host.table.size, 0);
  });
});

describe('plugins that fail', () => {
  beforeEach(setUp);

  test('one hangs → its starts fail in time, and nothing else waits', async () => {
    await node.install('other');
    await node.run('a', data);
    await node.create('b', data);
    plugin.hang();
    const start = (): Promise<unknown> => node.start('b').catch((error: Error) => error.message);
    const starting = Promise.all([start(), start(), start()]);
    const before = node.clock.monotonic();
    await node.run('c', mountOf('more', 'other'));
    await node.run('d', mountOf('disk', 'local'));
    assert.equal(node.clock.monotonic(), before);
    assert.match(String(await node.finish(starting)), /files of volume data do not answer/);
    assert.ok(node.clock.monotonic() - before < 2 * touchMs, 'they share one deadline');
    assert.deepEqual(node.pluginVolumes.driverNames(), ['other']);
    assert.equal(node.conditions.all[0]?.summary, 'no answer from volume plugin cloud');
    const { volumes, warnings } = await node.pluginVolumes.list();
    assert.deepEqual(volumes.map(({ name }) => name).sort(), ['data', 'more']);
    assert.match(warnings.join(), /plugin cloud did not answer \w+: no answer within 5 s/);
    assert.equal(await node.brokenReason('a'), undefined);
    plugin.resume();
    await node.clock.advanceAsync(15_000);
    assert.deepEqual(node.pluginVolumes.driverNames(), ['cloud', 'other']);
    assert.deepEqual(node.conditions.all, []);
    await node.finish(node.start('b'));
  });

  test('a task is stopped during Mount → it does not wait, and the late mount is undone', async () => {
    await node.create('a', data);
    plugin.hang();
    const end = new AbortController();
    const starting = node.start('a', end.signal);
    await node.clock.advanceAsync(1);
    end.abort(new Error('stopped'));
    await assert.rejects(starting, /stopped/);
    plugin.resume();
    await node.clock.advanceAsync(1_000);
    assert.deepEqual(callsOf(/ount /), ['Mount data', 'Unmount data']);
  });

  test('killed → only its containers are broken; restarted → the volume is made again', async () => {
    await node.install('other');
    await node.run('a', data);
    await node.run('b', mountOf('more', 'other'));
    plugin.kill();
    plugin.restart();
    assert.equal(plugin.volumes.size, 0);
    await node.clock.advanceAsync(15_000);
    await node.restartDaemon();
    assert.match(String(await node.brokenReason('a')), /volume data has died with plugin cloud/);
    assert.equal(await node.brokenReason('b'), undefined);
    await node.stop('a');
    await node.finish(node.start('a'));
    assert.deepEqual(plugin.volumes.get('data')?.options, remote);
    assert.equal(node.mounted.get('a')?.isDead, false);
    assert.equal(await node.brokenReason('a'), undefined);
  });

  test('it has restarted without its mount and its count → it gets no Unmount', async () => {
    plugin = await node.install('counter', 'count');
    await node.run('a', mountOf('data', 'counter'));
    plugin.kill();
    node.host.table.delete(plugin.pathOf('data'));
    plugin.restart();
    await node.stop('a');
    await node.finish(node.start('a'));
    assert.deepEqual(callsOf(/ount /), ['Mount data', 'Mount data']);
  });

  test('it has lost a volume without options → no empty one in its place', async () => {
    await node.create('a', mountOf('data', 'cloud'));
    plugin.volumes.clear();
    await assert.rejects(node.finish(node.start('a')), /volume not found: if it is gone/);
  });

  test('it has lost a volume with its files → no start until they are back, or it is removed', async () => {
    const lose = async (): Promise<void> => {
      plugin.volumes.clear();
      plugin.files.clear();
      for (const _ of [1, 2]) {
        await assert.rejects(node.finish(node.start('a')), /had files, but plugin cloud has lost/);
        await node.restartDaemon();
      }
    };
    await node.run('a', data);
    plugin.files.set('data', ['db']);
    await node.stop('a');
    await lose();
    plugin.files.set('data', ['db']);
    await node.finish(node.start('a'));
    await node.stop('a');
    await lose();
    await node.remove('a');
    await node.finish(node.pluginVolumes.remove('data', [], false));
    await node.run('b', data);
  });

  test('it fails to look a volume up → no second one is created', async () => {
    await node.create('a', data);
    plugin.overrides.set('Get', refusal('too many requests'));
    await assert.rejects(node.finish(node.start('a')), /too many requests$/);
    assert.deepEqual(callsOf(/Create/), ['Create data']);
  });

  test('it says "mounted" and mounts nothing → no start on the empty directory', async () => {
    await node.run('a', data);
    await node.stop('a');
    plugin.overrides.set('Mount', { status: 200, body: '{"Mountpoint":"/mnt/cloud/data"}' });
    await assert.rejects(node.finish(node.start('a')), /empty directory without its file system/);
  });

  test('bad answers → errors that name the plugin and hide passwords', async () => {
    const options = { remote: ':s3,secret_key=hunter2:b', url: 'dav://ann:hunter3@host/' };
    await node.create('a', mountOf('data', 'cloud', options));
    const cases = [
      [refusal(`bad ${options.url}`), /bad dav:\/\/ann:\*\*\*@host/],
      [refusal('bad :s3,secret_key=hunter2:b\u001b'), /cloud cannot mount .*key=\*\*\*\\u001b$/],
      [{ status: 404, body: 'page not found\n' }, /cannot mount volume data: page not found$/],
      [{ status: 200, body: '<html>' }, /its answer is no JSON object/],
      [{ status: 200, body: '{"Mountpoint":"/x/.."}' }, /no absolute path below/],
      [{ status: 200, body: '{}' }, /at "", which is no absolute path/],
    ] as const;
    for (const [reply, message] of cases) {
      plugin.overrides.set('Mount', reply);
      await assert.rejects(node.finish(node.start('a')), message);
    }
    await assert.rejects(node.create('b', mountOf('a/../b', 'cloud')), /no part "\." or "\.\."/);
  });

  test('another kind of plugin → not offered, and asked only once', async () => {
    plugin.kinds = ['NetworkDriver'];
    await node.restartDaemon();
    plugin.calls.length = 0;
    await node.clock.advanceAsync(60_000);
    assert.deepEqual([plugin.calls, node.pluginVolumes.driverNames()], [[], []]);
    await assert.rejects(node.create('a', data), /plugin cloud is no volume driver/);
  });
});

const own = {
  ...{ name: 'own:latest', id: '1', socket: '/own.sock', directory: '/mnt/own' },
  hostPath: (path: string): string => path,
};

test('managed plugin: its path is a link to a directory of the node → not mounted', async () => {
  const drivers = (): ManagedDriver[] => [{ ...own, state: 'running' }];
  node = await PluginNode.open({ drivers, watch: () => () => undefined });
  node.host.plugins.set('/own.sock', new ModelPlugin('own', 'ids', node.host.table));
  node.host.paths.probe = async (path) => {
    return { kind: 'directory', realPath: path === '/mnt/own/data' ? '/mnt/owner' : path };
  };
  await assert.rejects(node.run('a', mountOf('data', 'own')), /leads to \/mnt\/owner, outside/);
  await node.clock.advanceAsync(1);
  assert.equal(node.host.table.size, 0);
});

test('managed plugin: starting → a container waits for it; disabled → refused', async () => {
  let state: ManagedDriver['state'] = 'starting';
  let changed = (): void => undefined;
  node = await PluginNode.open({
    drivers: () => [{ ...own, state }],
    watch: (listener) => {
      changed = listener;
      return () => undefined;
    },
  });
  node.host.plugins.set('/own.sock', new ModelPlugin('own', 'ids', node.host.table));
  node.clock.schedule(9_000, () => {
    state = 'running';
    changed();
  });
  await node.run('a', mountOf('data', 'own'));
  assert.deepEqual(node.pluginVolumes.driverNames(), ['own:latest']);
  state = 'disabled';
  changed();
  await assert.rejects(node.create('b', mountOf('more', 'own')), /docker plugin enable own:latest/);
});

test("takeover: data that only Docker's plugin has → refused; options → created", async () => {
  await setUp();
  const share = (name: string, options = {}) =>
    node.finish(node.pluginVolumes.share({ ...request, name, options }, true));
  await assert.rejects(share('inside'), /only Docker's own plugin cloud has its current data/);
  addElsewhere('copied');
  addElsewhere('known');
  node.host.paths.isEmpty = async (path) => !path.endsWith('copied');
  await assert.rejects(share('copied'), /only Docker's own plugin/);
  await share('known');
  await share('data', remote);
  assert.deepEqual(node.pluginVolumes.usageOf('cloud').volumes, ['known', 'data']);
});
