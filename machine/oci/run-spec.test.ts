import assert from 'node:assert/strict';
import { mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import type { GpuRequest } from '#model/settings/types/gpus';
import type { ContainerRequest } from '../runtime/types.ts';
import { readCdiCatalog } from './cdi.ts';
import { deviceNumbers } from './device-nodes.ts';
import { planGpus } from './gpus.ts';
import type { OciSpec } from './oci.ts';
import { needsRunSpec, resolveRunSpec } from './run-spec.ts';
import { renderSpec } from './spec.ts';
import { plainImage as image, plainHost as info, plainRequest } from './testing/inputs.ts';
import { emptyUserDatabase as users } from './user.ts';

const specs = join(import.meta.dirname, 'testdata/cdi');
const allGpus: GpuRequest = { driver: '', count: -1, ids: [], capabilities: [] };
const peers = [
  { pid: 7, request: plainRequest({ id: 'open', namespaces: { ipc: 'shareable' } }) },
  { pid: 8, request: plainRequest({ id: 'guest', namespaces: { ipc: 'container:open' } }) },
  { pid: 9, request: plainRequest({ id: 'closed' }) },
  { pid: 0, request: plainRequest({ id: 'stopped' }) },
].map((peer) => ({ ...peer, id: peer.request.id, name: peer.request.id }));

function resolve(
  changes: Partial<ContainerRequest>,
  ulimitCeilings = info.ulimitCeilings,
): Promise<OciSpec> {
  const request = plainRequest(changes);
  assert.ok(needsRunSpec(request));
  return resolveRunSpec(renderSpec({ request, image, users, info, cgroupParent: '/' }), request, {
    info: { ...info, controllers: new Set(['io']), ulimitCeilings },
    cdiDirectories: [specs],
    sharedMemory: { create: async () => {}, pathOf: (id) => `/shm/${id}` },
    inspect: async (id) => peers.find((peer) => peer.id === id),
  });
}

test('device numbers: more than 8 bits → both parts', () => {
  assert.deepEqual(deviceNumbers(0x11_032cn), { major: 259, minor: 300 });
});

test('devices: a path and a rule → a node, and access to these only', async () => {
  const devices = [{ source: '/dev/zero', target: '/dev/a', permissions: 'r' }];
  const { linux } = await resolve({ devices, deviceRules: ['c 189:* rw'] });
  assert.deepEqual(
    linux.devices?.map(({ path }) => path),
    ['/dev/a'],
  );
  assert.equal(linux.resources.devices[0]?.allow, false);
  assert.deepEqual(linux.resources.devices.slice(-2), [
    { allow: true, type: 'c', major: 189, access: 'rw' },
    { allow: true, type: 'c', major: 1, minor: 5, access: 'r' },
  ]);
});

test('devices: missing, or of the wrong kind → refused by name', async () => {
  const map = (source: string) =>
    resolve({ devices: [{ source, target: '/a', permissions: 'r' }] });
  await assert.rejects(map('/dev/absent'), /\/dev\/absent.*no such file/);
  await assert.rejects(map(specs), /not a device node/);
  const disks = [{ path: '/dev/null', kind: 'reads', value: 1 }] as const;
  await assert.rejects(
    resolve({ resources: { ...plainRequest().resources, disks } }),
    /not a block/,
  );
  await assert.rejects(resolve({ gpus: [{ ...allGpus, count: 3 }] }), /devices nvidia.com\/gpu=2:/);
});

test('GPUs: all, with a CDI spec → each device, and the common edits once', async () => {
  const { linux, hooks, mounts, process: main } = await resolve({ gpus: [allGpus], user: '5:6' });
  assert.deepEqual(linux.devices, [
    { path: '/dev/gpu0', type: 'c', major: 1, minor: 5, fileMode: 0o666, uid: 5, gid: 6 },
    { path: '/dev/gpu1', type: 'c', major: 195, minor: 1, fileMode: 0o660, uid: 5, gid: 6 },
  ]);
  assert.deepEqual(hooks, { createContainer: [{ path: '/usr/bin/gpu-hook' }] });
  assert.deepEqual(
    main.env.filter((entry) => entry.startsWith('A=')),
    ['A=driver'],
  );
  assert.deepEqual(main.user.additionalGids, [6, 44]);
  assert.ok(mounts.some(({ destination }) => destination === '/lib/libgpu.so'));
});

test('GPUs: no CDI spec → the hook of the vendor; neither → what to install', () => {
  const none = { devices: new Map(), problems: [] };
  const { edits } = planGpus({ ...allGpus, count: 2, capabilities: ['video'] }, none, '/hook');
  assert.deepEqual(edits.env, ['NVIDIA_VISIBLE_DEVICES=0,1', 'NVIDIA_DRIVER_CAPABILITIES=video']);
  assert.equal(edits.hooks?.[0]?.path, '/hook');
  assert.throws(() => planGpus(allGpus, none, undefined), /install the container toolkit/);
});

test('CDI files: a later directory wins; broken and conflicting files → reported', async (t) => {
  const later = await mkdtemp(join(tmpdir(), 'shoal-cdi-'));
  t.after(() => rm(later, { recursive: true }));
  const write = (file: string, name: string, containerEdits: object): Promise<void> => {
    const spec = {
      cdiVersion: '1.0.0',
      kind: 'nvidia.com/gpu',
      devices: [{ name, containerEdits }],
    };
    return writeFile(join(later, file), `\ufeff${JSON.stringify(spec, null, '\t')}`);
  };
  await write('a.json', '0', { env: ['B=later'] });
  await write('b.json', '1', {});
  await write('c.json', '1', {});
  await write('d.json', '2', { mount: [] });
  const { devices, problems } = await readCdiCatalog([specs, later, join(later, 'absent')]);
  assert.deepEqual([...devices.keys()], ['nvidia.com/gpu=0']);
  assert.deepEqual(
    devices.get('nvidia.com/gpu=0')?.flatMap(({ env }) => env),
    ['B=later'],
  );
  assert.match(problems[0] ?? '', /b\.json and .*c\.json define nvidia.com\/gpu=1/);
  assert.match(problems[1] ?? '', /d\.json: devices\[0\]\.containerEdits\.mount: is not supported/);
});

test('namespaces: of other containers → their processes, and the memory of the owner', async () => {
  const namespaces = { ipc: 'container:guest', network: 'container:closed' } as const;
  const { linux, mounts } = await resolve({ namespaces });
  assert.deepEqual(
    linux.namespaces.flatMap(({ path }) => path ?? []),
    ['/proc/8/ns/ipc', '/proc/9/ns/net'],
  );
  assert.equal(mounts.find(({ destination }) => destination === '/dev/shm')?.source, '/shm/open');
  assert.deepEqual(linux.sysctl, {}, 'the defaults would change the network of its owner');
});

test('namespaces: the other container is private, stopped or gone → refused', async () => {
  await assert.rejects(resolve({ namespaces: { ipc: 'container:closed' } }), /--ipc shareable/);
  await assert.rejects(resolve({ namespaces: { pid: 'container:stopped' } }), /start it first/);
  await assert.rejects(resolve({ namespaces: { pid: 'container:gone' } }), /was removed/);
});

test('ulimits: the node allows less than at the creation → lower defaults, or a refusal', async () => {
  const namespaces = { ipc: 'shareable' } as const;
  const { process } = await resolve({ namespaces }, { core: 0, nofile: 4_096 });
  assert.deepEqual(process.rlimits, [
    { type: 'RLIMIT_NOFILE', soft: 1_024, hard: 4_096 },
    { type: 'RLIMIT_CORE', soft: 0, hard: 0 },
  ]);
  const ulimits = [{ name: 'core', soft: 5, hard: 5 }];
  await assert.rejects(resolve({ namespaces, ulimits }, { core: 0 }), /core=5 is above/);
});

test('a link in a carried volume → its present target, unless that is outside', async (t) => {
  const volumeRoot = await mkdtemp(join(tmpdir(), 'shoal-links-'));
  t.after(() => rm(volumeRoot, { recursive: true }));
  const source = join(volumeRoot, 'live');
  const sourceFor = async (target: string): Promise<string | undefined> => {
    await rm(source, { force: true });
    await symlink(target, source);
    const mount = { type: 'bind', source, target: '/c', options: [], subpath: 'live' } as const;
    const { mounts } = await resolve({ mounts: [{ ...mount, volume: 'v', volumeRoot }] });
    return mounts.find(({ destination }) => destination === '/c')?.source;
  };
  for (const name of ['one', 'two']) assert.equal(await sourceFor(name), join(volumeRoot, name));
  for (const target of ['/etc', '..', 'live'])
    await assert.rejects(sourceFor(target), /"live" in volume v cannot be mounted/);
});
