import assert from 'node:assert/strict';
import { after, before, beforeEach, describe, test } from 'node:test';
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { FakeClock } from '#lib/testing/fake-clock';
import { PluginNode, remote } from '#machine/volumes/plugins/testing/plugin-node';
import { taskIdLabel } from '#model/base/task-name';
import {
  createContainerSpec,
  createMount,
  createTask,
  createTaskSpec,
  MountType,
  TaskState,
} from '#proto/gen/swarm';
import { Harness, type Loose } from '../../testing/harness.ts';
import { fillRuntime } from '../../testing/objects.ts';
import { filters } from '../../testing/reading.ts';

describe('volumes', () => {
  let harness: Harness;
  before(async () => {
    harness = await Harness.start(new FakeClock(), 'worker');
  });
  after(() => harness.stop());
  beforeEach(() => {
    harness.backend.volumeFacts = [];
    harness.backend.assigned = [];
    fillRuntime(harness.backend.runtime);
  });

  const create = (body: object) => harness.call('POST', '/volumes/create', { body });
  const names = async (wanted: object = {}): Promise<string[]> =>
    (await harness.get(`/volumes?${filters(wanted)}`)).Volumes.map(({ Name }: Loose) => Name);

  /** Lets the first container mount the volume. Returns the container's id. */
  function mount(volume: string): string {
    const { runtime } = harness.backend;
    const [first, ...others] = runtime.containerFacts;
    const web = must(first, 'the runtime has containers');
    const place = { source: '/v', target: '/data', options: [], volume };
    const request = { ...web.request, mounts: [{ type: 'bind' as const, ...place }] };
    runtime.containerFacts = [{ ...web, request }, ...others];
    return web.id;
  }

  test('create: a shoal.* label → refused, unless the volume exists', async () => {
    const body = { Name: 'data', Labels: { 'shoal.volumes.away': 'move' } };
    const { status, text } = await create(body);
    assert.equal(status, 400);
    assert.match(text, /shoal\.volumes\.away belongs on a service/);
    assert.deepEqual(await names(), []);
    await create({ Name: 'data' });
    assert.equal((await create(body)).status, 201);
  });

  test('create: body of the docker client → 201 and the volume; again → the same volume', async () => {
    const body = { Name: 'data', Driver: 'local', DriverOpts: {}, Labels: { team: 'web' } };
    const made = await create(body);
    assert.equal(made.status, 201, made.text);
    assert.deepEqual(made.value, {
      CreatedAt: '2026-01-01T00:00:00Z',
      Driver: 'local',
      Labels: { team: 'web' },
      Mountpoint: '/v/data/_data',
      Name: 'data',
      Options: null,
      Scope: 'local',
    });
    assert.deepEqual((await create({ Name: 'data' })).value, made.value);
  });

  test('list: the filter name → a regular expression, as in Docker', async () => {
    for (const Name of ['live', 'live2', 'alive']) await create({ Name });
    assert.deepEqual(await names({ name: ['^live$'] }), ['live']);
    assert.deepEqual(await names({ name: ['ive2', '^a'] }), ['live2', 'alive']);
    assert.equal((await harness.call('GET', `/volumes?${filters({ name: ['('] })}`)).status, 400);
    const networks = await harness.get(`/networks?${filters({ name: ['^ho.t$'] })}`);
    assert.deepEqual(
      networks.map(({ Name }: Loose) => Name),
      ['host'],
    );
  });

  test('a damaged volume → named in list and inspect, and not pruned', async () => {
    await create({ Name: 'db' });
    const damage = 'volume db is damaged';
    harness.backend.volumeFacts = harness.backend.volumeFacts.map((one) => ({ ...one, damage }));
    assert.deepEqual((await harness.get('/volumes')).Warnings, [damage]);
    assert.deepEqual((await harness.get('/volumes/db')).Status, { Damaged: damage });
    await harness.call('POST', `/volumes/prune?${filters({ all: ['true'] })}`);
    assert.deepEqual(await names(), ['db']);
  });

  test('create: without a name → an anonymous volume with a name of 64 digits', async () => {
    const { Name, Labels } = (await create({})).value as Loose;
    assert.match(Name, /^[0-9a-f]{64}$/);
    assert.deepEqual(Labels, { 'com.docker.volume.anonymous': '' });
  });

  test('create: unknown driver, one letter, cluster volume → refused', async () => {
    const plugin = await create({ Name: 'data', Driver: 'rexray' });
    assert.equal(plugin.status, 404);
    assert.match(plugin.text, /create data: error looking up volume plugin rexray: plugin/);
    const short = await create({ Name: 'v' });
    assert.equal(short.status, 400);
    assert.match(short.text, /create v: volume name is too short/);
    const cluster = await create({ Name: 'data', ClusterVolumeSpec: { Group: 'g' } });
    assert.equal(cluster.status, 501);
    assert.deepEqual(await names(), []);
  });

  test('remove: unused → 204; unknown → 404, or 204 with force', async () => {
    await create({ Name: 'data' });
    assert.equal((await harness.call('DELETE', '/volumes/data')).status, 204);
    const gone = await harness.call('DELETE', '/volumes/data');
    assert.deepEqual([gone.status, gone.value], [404, { message: 'get data: no such volume' }]);
    assert.equal((await harness.call('DELETE', '/volumes/data?force=1')).status, 204);
  });

  test('remove: in use → 409 with the container’s id, also with force', async () => {
    await create({ Name: 'data' });
    const message = `remove data: volume is in use - [${mount('data')}]`;
    const refused = await harness.call('DELETE', '/volumes/data?force=1');
    assert.deepEqual([refused.status, refused.value], [409, { message }]);
  });

  test('remove: only an ended task has it → 409 unless the leader says that no replica needs it', async (t) => {
    await create({ Name: 'data' });
    mount('data');
    const { backend } = harness;
    const id = 'ended';
    const labels = { [taskIdLabel]: id };
    backend.runtime.containerFacts = backend.runtime.containerFacts.map((it) => ({
      ...it,
      labels,
      state: 'exited',
    }));
    backend.assigned = [createTask({ id, desiredState: TaskState.SHUTDOWN })];
    for (const [answer, code] of [
      [() => Promise.reject(new ShoalError('unavailable', 'no leader')), 409],
      [async () => ['data'], 409],
      [async () => [], 204],
    ] as const) {
      t.mock.method(backend, 'findNeededVolumes', answer, { times: 1 });
      assert.equal((await harness.call('DELETE', '/volumes/data')).status, code);
    }
  });

  test('remove: a task that has no container yet will mount it → 409', async () => {
    await create({ Name: 'data-1' });
    const sources: readonly [string, number][] = [
      ['data', 204],
      ['data-1', 409],
      ['data-{{.Task.Slot}}', 409],
    ];
    for (const [source, status] of sources) {
      const mounts = [createMount({ type: MountType.VOLUME, source, target: '/data' })];
      const spec = createTaskSpec({ container: createContainerSpec({ mounts }) });
      harness.backend.assigned = [createTask({ id: 'next', spec })];
      await create({ Name: 'data-1' });
      assert.equal((await harness.call('DELETE', '/volumes/data-1')).status, status, source);
    }
  });

  test('prune: → unused anonymous volumes; with all=true also those with a name', async () => {
    const prune = async (wanted: object, version = ''): Promise<unknown> =>
      (await harness.call('POST', `${version}/volumes/prune?${filters(wanted)}`)).value;
    for (const Name of ['data', 'kept', 'used', 'old']) {
      await create({ Name, Labels: Name === 'kept' ? { keep: '' } : {} });
    }
    await create({ Name: 'remote', DriverOpts: { type: 'nfs', device: ':/x', o: 'addr=a' } });
    const { Name } = (await create({})).value as Loose;
    mount('used');
    assert.deepEqual(await prune({}), { VolumesDeleted: [Name], SpaceReclaimed: 64 });
    assert.deepEqual(await prune({}), { VolumesDeleted: [], SpaceReclaimed: 0 });
    const some = { all: ['true'], 'label!': ['keep'] };
    assert.deepEqual(await prune(some), { VolumesDeleted: ['data', 'old'], SpaceReclaimed: 7 });
    assert.deepEqual(await names(), ['kept', 'used', 'remote']);
    const before = { VolumesDeleted: ['kept'], SpaceReclaimed: 4 };
    assert.deepEqual(await prune({}, '/v1.41'), before, 'older clients expect all volumes');
  });

  test('a plugin → its volumes are made, listed and removed, but not pruned', async (t) => {
    const node = await PluginNode.open();
    const plugin = await node.install('cloud');
    Object.assign(harness.backend, { pluginVolumes: node.pluginVolumes });
    t.after(() => Object.assign(harness.backend, { pluginVolumes: undefined }));
    assert.equal((await create({ Name: 'media', Driver: 'rexray' })).status, 404);
    assert.equal(
      (await create({ Name: 'media', Driver: 'cloud', DriverOpts: remote })).status,
      201,
    );
    assert.equal((await create({ Name: 'media', Driver: 'local' })).status, 409);
    await create({ Name: 'data' });
    const { Driver, Options, Status } = await harness.get('/volumes/media');
    assert.deepEqual([Driver, Options, Status], ['cloud', remote, { Size: 1 }]);
    assert.deepEqual(await names({ driver: ['cloud:latest'] }), ['media']);
    await harness.call('POST', `/volumes/prune?${filters({ all: ['true'] })}`);
    plugin.kill();
    assert.deepEqual(await names(), ['media']);
    assert.match((await harness.get('/volumes')).Warnings.join(), /plugin cloud did not answer/);
    assert.equal((await harness.call('DELETE', '/volumes/media')).status, 503);
    plugin.restart();
    assert.equal((await harness.call('DELETE', '/volumes/media')).status, 204);
    assert.equal((await harness.call('DELETE', '/volumes/media')).status, 404);
    assert.equal(plugin.volumes.size, 0);
  });

  test('prune: a replica or a damaged container needs it, or the leader is away → stays', async (t) => {
    const { backend } = harness;
    const prune = async (): Promise<Loose> =>
      (await harness.call('POST', `/volumes/prune?${filters({ all: ['true'] })}`)).value as Loose;
    for (const Name of ['db', 'hidden', 'old']) await create({ Name });
    t.mock.method(backend.containers, 'damagedUsers', (name: string) =>
      name === 'hidden' ? ['c'] : [],
    );
    const find = t.mock.method(backend, 'findNeededVolumes', async (): Promise<string[]> => {
      throw new ShoalError('unavailable', 'no leader');
    });
    assert.match((await prune()).Warnings.join(), /volume old stays, .*no leader/);
    find.mock.mockImplementation(async () => ['db']);
    const { VolumesDeleted, Warnings } = await prune();
    assert.deepEqual(VolumesDeleted, ['old']);
    assert.match(Warnings.join(), /^volume db stays, because a service needs it/);
    assert.equal((await harness.call('DELETE', '/volumes/hidden')).status, 409);
  });

  test('planned prune: a volume is unused only since the plan → stays', async (t) => {
    const find = t.mock.method(harness.backend, 'findNeededVolumes', async () => ['db']);
    for (const Name of ['db', 'old', '']) await create({ Name });
    const path = `/shoal/v1/volume-prune?${filters({ all: ['true'] })}`;
    const { Names, Anonymous } = await harness.get(path);
    assert.deepEqual([Names, Anonymous, (await names()).length], [['old'], 1, 3]);
    find.mock.mockImplementation(async () => []);
    await harness.call('POST', path, { body: { Names } });
    assert.deepEqual(await names(), ['db']);
  });

  test('prune: a copy that was set aside → stays', async () => {
    const facts = { driver: 'local', mountpoint: '/v', createdAt: '', options: {} };
    const labels = { 'shoal.set-aside': 'moved' };
    harness.backend.volumeFacts = [{ ...facts, name: 'db.moved', labels }];
    await harness.call('POST', `/volumes/prune?${filters({ all: ['true'] })}`);
    assert.deepEqual(await names(), ['db.moved']);
  });

  test('disk usage: → size; unknown for a volume on another file system', async () => {
    await create({ Name: 'data' });
    await create({ Name: 'remote', DriverOpts: { type: 'nfs', device: ':/x', o: 'addr=a' } });
    const { Volumes } = await harness.get('/system/df');
    const sizes = Volumes.map(({ UsageData }: Loose) => UsageData.Size);
    assert.deepEqual(sizes, [4, -1]);
  });
});
