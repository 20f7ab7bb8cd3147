import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import { TaskFiles } from '#machine/containers/task-files';
import { nothingToServe } from '#machine/edge/nothing';
import { ModelProxy } from '#machine/edge/testing/model-proxy';
import { ModelFloating } from '#machine/floating/testing/model-floating';
import { FakeRuntime } from '#machine/runtime/testing/fake';
import { LocalVolumes } from '#machine/volumes/volumes';
import { taskIdLabel } from '#model/base/task-name';
import { makeContainer } from '#services/daemon/api/testing/objects';
import { pathsOf } from '#services/shared/host/paths';
import { NodeLock } from '../lock/node-lock.ts';
import { removeSwarm } from './remove-membership.ts';

const paths = pathsOf('/data', '/run');

function setUp() {
  const memory = new MemoryDisk();
  memory.place(paths.nodeState, '');
  const disk = memory.mount();
  const parts = { disk, clock: new FakeClock(), readMounts: async () => '' };
  const runtime = new FakeRuntime({}, parts);
  const volumes = new LocalVolumes({ directory: '/data/volumes' }, parts);
  const machine = {
    runtime,
    volumes,
    volumeWork: { releaseAll: async (): Promise<void> => undefined },
    edgeProxy: new ModelProxy(),
    floating: new ModelFloating(),
    taskFiles: new TaskFiles(paths, {
      ...parts,
      runtime,
      volumes,
      volumeWork: { whileFrozen: () => assert.fail() },
      runCommand: () => assert.fail(),
    }),
    standalone: { has: (id: string) => id === 'own' },
    imageGate: { leave: async () => undefined },
    defaultUserns: { set: async () => undefined },
    networks: { leave: async () => undefined, removeTunnels: async () => undefined },
  };
  const lock = new NodeLock(disk, paths.lock, seededRandom(1));
  return { memory, machine, deps: { disk, lock, machine, log: nullLogger } };
}

test('node: leaves with a damaged task file, then loses power → only standalone containers have files', async () => {
  for (let seed = 1; seed <= 10; seed++) {
    const { memory, deps } = setUp();
    memory.place('/data/worker/tasks', 'damaged');
    for (const id of ['task', 'own']) memory.place(`/data/containers/${id}/hosts`, '');
    await removeSwarm(paths, deps, false);
    memory.powerCut(seededRandom(seed));
    assert.deepEqual(memory.paths(), ['/data/containers/own/hosts']);
  }
});

test('node: leaves → the anonymous volumes of its tasks go, and named ones stay', async () => {
  const { machine, deps } = setUp();
  const { runtime, volumes } = machine;
  runtime.addContainers(makeContainer('c1', 'web.1', { labels: { [taskIdLabel]: 't1' } }));
  await volumes.create({ name: 'anonymous', labels: {}, options: {}, ownerTaskId: 't1' });
  await volumes.create({ name: 'named', labels: {}, options: {}, ownerTaskId: '' });
  await removeSwarm(paths, deps, false);
  const names = (await volumes.list()).map(({ name }) => name);
  assert.deepEqual(names, ['named']);
});

test('node: leaves while containerd is away → fails and keeps its state, unless it may go on', async (t) => {
  const { memory, machine, deps } = setUp();
  const away = new ShoalError('unavailable', 'containerd is away');
  t.mock.method(machine.runtime.containers, 'list', () => Promise.reject(away));
  await assert.rejects(removeSwarm(paths, deps, false), /containerd is away.*leave" again/);
  assert.deepEqual(memory.paths(), [paths.nodeState]);
  await removeSwarm(paths, deps, true);
  assert.deepEqual(memory.paths(), []);
});

test('node: leaves while a tunnel cannot be removed → fails and keeps its state, unless it may go on', async () => {
  const { memory, machine, deps } = setUp();
  machine.networks.removeTunnels = () => Promise.reject(new ShoalError('unavailable', 'no memory'));
  await assert.rejects(removeSwarm(paths, deps, false), /networks.*no memory.*leave" again/);
  assert.deepEqual(memory.paths(), [paths.nodeState]);
  await removeSwarm(paths, deps, true);
  assert.deepEqual(memory.paths(), []);
});

test('node: leaves while a fence cannot be lifted → fails and keeps its state', async () => {
  const { memory, machine, deps } = setUp();
  machine.volumeWork.releaseAll = () => Promise.reject(new ShoalError('unavailable', 'read-only'));
  await assert.rejects(removeSwarm(paths, deps, false), /volumes may still be locked.*read-only/);
  assert.deepEqual(memory.paths(), [paths.nodeState]);
});

test('node: leaves while it serves routes → the proxy ends and no keys stay', async (t) => {
  const { memory, machine, deps } = setUp();
  memory.place('/data/worker/edge', 'keys');
  await machine.edgeProxy.apply({ ...nothingToServe, challenges: new Map([['token', 'answer']]) });
  const stuck = new ShoalError('unavailable', 'it hangs');
  t.mock.method(machine.edgeProxy, 'apply', () => Promise.reject(stuck), { times: 1 });
  await assert.rejects(removeSwarm(paths, deps, false), /proxy may still.*it hangs.*leave" again/);
  await removeSwarm(paths, deps, false);
  assert.equal(await machine.edgeProxy.isRunning(), false);
  assert.deepEqual(memory.paths(), []);
});

test('node: leaves → only a clone sets its volumes aside, with their data', async () => {
  for (const isClone of [false, true]) {
    const { memory, machine, deps } = setUp();
    const { volumes } = machine;
    for (const name of ['db', 'files']) {
      const volume = await volumes.create({ name, labels: {}, options: {}, ownerTaskId: '' });
      memory.place(`${volume.mountpoint}/rows`, name);
      if (name === 'db') await volumes.shelf.track({ name, id: 'v1', generation: 3 }, () => volume);
    }
    if (isClone) memory.place(paths.cloneMark, 'a clone');
    await removeSwarm(paths, deps, false);
    const left = await volumes.list();
    const names = left.map(({ name }) => name.replace(/-[\d-]+$/, '')).sort();
    assert.deepEqual(names, isClone ? ['db.outdated', 'files.outdated'] : ['db', 'files']);
    assert.equal(
      left.some(({ tracking }) => tracking?.id === 'v1'),
      !isClone,
    );
    assert.ok(left.every(({ mountpoint }) => memory.has(`${mountpoint}/rows`)));
    assert.equal(memory.has(paths.cloneMark), false);
  }
});

test('node: a clone leaves → a volume with options keeps its name, but not its id', async () => {
  const { memory, machine, deps } = setUp();
  const options = { type: 'none', o: 'bind', device: '/srv/db' };
  const volume = await machine.volumes.create({ name: 'db', labels: {}, options, ownerTaskId: '' });
  await machine.volumes.shelf.track({ name: 'db', id: 'v1', generation: 1 }, () => volume);
  memory.place(paths.cloneMark, 'a clone');
  await removeSwarm(paths, deps, false);
  const [left] = await machine.volumes.list();
  assert.deepEqual([left?.name, left?.options, left?.tracking], ['db', options, undefined]);
});

test('node: leaves after a takeover → remembers its Engine only while they share volumes', async () => {
  for (const state of ['shared', 'owned']) {
    const { memory, deps } = setUp();
    memory.place('/data/takeover.json', '{}');
    memory.place('/data/volumes/.docker', `${state}\n`);
    await removeSwarm(paths, deps, false);
    assert.equal(memory.paths().includes('/data/takeover.json'), state === 'shared');
  }
});
