import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { systemDisk } from '#lib/disk/system-disk';
import { FakeClock } from '#lib/testing/fake-clock';
import { copyLabel } from '#model/copies/names';
import { templateContextOf } from '#model/templates/expand';
import type { Mount } from '#proto/gen/swarm';
import {
  createDriver,
  createMount,
  createMountBindOptions,
  createMountImageOptions,
  createMountTmpfsOptions,
  createMountVolumeOptions,
  createTask,
  createTaskVolumes,
  MountBindOptionsPropagation,
  MountType,
} from '#proto/gen/swarm';
import { FakeRuntime } from '../runtime/testing/fake.ts';
import { requestOf } from '../runtime/testing/runtime-suite.ts';
import type { MountRequest } from '../runtime/types.ts';
import { LocalVolumes, type Volume } from '../volumes/volumes.ts';
import { prepareMounts, startWithVolumes } from './mounts.ts';

interface Bench {
  readonly directory: string;
  readonly volumes: LocalVolumes;
  readonly prepare: (mount: Partial<Mount>) => Promise<MountRequest | undefined>;
  /** Also takes the volumes that the image declares. */
  readonly prepareAll: (
    mounts: readonly Partial<Mount>[],
    imageVolumes: readonly string[],
  ) => Promise<MountRequest[]>;
  /** `volume path` of each volume that was to be filled. */
  readonly fills: string[];
}

/** The kernel's table of mounts with one line for the root; `propagation` is `shared:1` or so. */
const rootMount = (propagation: string): string =>
  `1 0 8:1 / / rw ${propagation} - ext4 /dev/sda rw`;

async function inDirectory(
  story: (bench: Bench) => Promise<void>,
  mountinfo = rootMount('shared:1'),
): Promise<void> {
  const directory = await mkdtemp(join(tmpdir(), 'shoal-mounts-'));
  const volumes = new LocalVolumes(
    { directory: join(directory, 'volumes'), apiSocket: join(directory, 'api.sock') },
    { clock: new FakeClock(), disk: systemDisk, readMounts: async () => mountinfo },
  );
  const context = templateContextOf(createTask({ id: 'task1', slot: 2 }), undefined);
  const runtime = new FakeRuntime({}, { clock: new FakeClock() });
  const fills: string[] = [];
  const fill = async ({ name }: Volume, path: string): Promise<void> => {
    fills.push(`${name} ${path}`);
  };
  const prepareAll: Bench['prepareAll'] = (mounts, imageVolumes) =>
    prepareMounts(
      { mounts: mounts.map(createMount), imageVolumes, taskId: 'task1', context },
      {
        disk: systemDisk,
        volumes,
        fill,
        findImage: async (reference) => runtime.addImage(reference),
      },
    );
  const prepare: Bench['prepare'] = async (mount) => (await prepareAll([mount], []))[0];
  try {
    await story({ directory, volumes, prepare, prepareAll, fills });
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

test('mounts: one is refused → rejects only after the work on the others has ended', () =>
  inDirectory(async ({ prepareAll, fills }) => {
    const refused = { type: MountType.BIND, source: 'relative', target: '/config' };
    await assert.rejects(prepareAll([refused], ['/data']), /not absolute/);
    assert.equal(fills.length, 1);
  }));

test('mounts: bind mount of an existing path → its options', () =>
  inDirectory(async ({ directory, prepare }) => {
    const bind = { type: MountType.BIND, source: directory, target: '/data' };
    assert.deepEqual((await prepare(bind))?.options, ['rbind', 'rprivate', 'rw']);
    const bindOptions = createMountBindOptions({
      nonrecursive: true,
      propagation: MountBindOptionsPropagation.RSHARED,
    });
    const options = (await prepare({ ...bind, readonly: true, bindOptions }))?.options;
    assert.deepEqual(options, ['bind', 'rshared', 'ro']);
    const all = createMountBindOptions({ readonlyforcerecursive: true });
    const recursive = (await prepare({ ...bind, readonly: true, bindOptions: all }))?.options;
    assert.deepEqual(recursive, ['rbind', 'rprivate', 'ro', 'rro']);
  }));

test('mounts: propagation that the node’s mount does not have → refused with Docker’s text', async () => {
  const kinds = MountBindOptionsPropagation;
  const refusalOf = async (propagation: MountBindOptionsPropagation, table: string) => {
    let refusal = '';
    await inDirectory(async ({ directory, prepare }) => {
      const bindOptions = createMountBindOptions({ propagation });
      const mount = { type: MountType.BIND, source: directory, target: '/data', bindOptions };
      await prepare(mount).catch((error: Error) => {
        refusal = error.message.replace(directory, 'DIR');
      });
    }, table);
    return refusal;
  };
  const [isPrivate, isSlave] = [rootMount(''), rootMount('master:1')];
  assert.equal(
    await refusalOf(kinds.RSHARED, isSlave),
    'invalid mount config for type "bind": path DIR is mounted on / but it is not a shared mount: ' +
      'run "mount --make-rshared /" on the node',
  );
  assert.match(await refusalOf(kinds.SLAVE, isPrivate), /is not a shared or slave mount/);
  assert.equal(await refusalOf(kinds.RSLAVE, isSlave), '');
  assert.equal(await refusalOf(kinds.RPRIVATE, isPrivate), '');
});

test('mounts: Docker’s socket → this node’s own API, and never a new directory', () =>
  inDirectory(async ({ directory, prepare }) => {
    const apiSocket = join(directory, 'api.sock');
    const usual = ['/var/run/docker.sock', '/run/docker.sock', '//var/run/docker.sock'];
    const bindOptions = createMountBindOptions({ createmountpoint: true });
    const bind = (source: string) =>
      prepare({ type: MountType.BIND, source, target: '/var/run/docker.sock', bindOptions });
    for (const source of usual) {
      await assert.rejects(bind(source), /source path does not exist: .*api\.sock/);
    }
    assert.equal(existsSync(apiSocket), false);
    await writeFile(apiSocket, '');
    for (const source of usual) assert.equal((await bind(source))?.source, apiSocket);
  }));

test('mounts: bind mount of a missing path → refused with Docker’s text, or created on request', () =>
  inDirectory(async ({ directory, prepare }) => {
    const source = join(directory, 'absent');
    const bind = { type: MountType.BIND, source, target: '/data' };
    await assert.rejects(prepare(bind), {
      code: 'invalid_argument',
      message: `invalid mount config for type "bind": bind source path does not exist: ${source} (each node needs its own copy: copy the files there, build them into the image, or deploy the stack with --carry-paths)`,
    });
    await prepare({ ...bind, bindOptions: createMountBindOptions({ createmountpoint: true }) });
    assert.ok((await stat(source)).isDirectory(), 'made');
  }));

test('mounts: bind mount of Docker’s log files → refused with the other ways to the logs', () =>
  inDirectory(async ({ prepare }) => {
    const source = '/var/lib/docker/containers/absent';
    await assert.rejects(prepare({ type: MountType.BIND, source, target: '/logs' }), /log driver/);
  }));

test('mounts: tmpfs → size and mode, and Docker’s defaults unless revoked', () =>
  inDirectory(async ({ prepare }) => {
    const tmpfs = { type: MountType.TMPFS, target: '/tmp' };
    assert.deepEqual((await prepare(tmpfs))?.options, ['noexec', 'nosuid', 'nodev']);
    const tmpfsOptions = createMountTmpfsOptions({
      sizeBytes: 65536,
      mode: 0o1770,
      options: 'exec',
    });
    assert.deepEqual((await prepare({ ...tmpfs, tmpfsOptions }))?.options, [
      'nosuid',
      'nodev',
      'exec',
      'size=65536',
      'mode=1770',
    ]);
  }));

test('mounts: tmpfs with options in the API’s form → each in the form of mount(8)', () =>
  inDirectory(async ({ prepare }) => {
    const options = JSON.stringify([['exec'], ['uid', '1000']]);
    const tmpfsOptions = createMountTmpfsOptions({ options });
    const mount = { type: MountType.TMPFS, target: '/tmp', tmpfsOptions };
    assert.deepEqual((await prepare(mount))?.options, ['nosuid', 'nodev', 'exec', 'uid=1000']);
  }));

test('mounts: a named volume with a template → created once, its data mounted', () =>
  inDirectory(async ({ directory, volumes, prepare }) => {
    const mount = { type: MountType.VOLUME, source: 'data-{{.Task.Slot}}', target: '/data' };
    const request = await prepare(mount);
    assert.equal(request?.source, join(directory, 'volumes', 'data-2', '_data'));
    await prepare(mount);
    assert.deepEqual(
      (await volumes.list()).map(({ name }) => name),
      ['data-2'],
    );
    await volumes.removeOwnedBy('task1');
    assert.equal((await volumes.list()).length, 1, 'a named volume outlives the task');
  }));

test('mounts: an anonymous volume → one per task and target, removed with the task', () =>
  inDirectory(async ({ volumes, prepare }) => {
    const mount = { type: MountType.VOLUME, target: '/data' };
    await prepare(mount);
    await prepare(mount);
    const [volume, ...others] = await volumes.list();
    assert.match(volume?.name ?? '', /^[0-9a-f]{64}$/);
    assert.equal(others.length, 0);
    await volumes.removeOwnedBy('task1');
    assert.deepEqual(await volumes.list(), []);
  }));

test('mounts: a directory inside a volume → mounted; one that leads out → refused', () =>
  inDirectory(async ({ volumes, prepare }) => {
    const volume = await volumes.create({ name: 'v1', labels: {}, options: {}, ownerTaskId: '' });
    await mkdir(join(volume.mountpoint, 'inner'));
    await symlink('/etc', join(volume.mountpoint, 'escape'));
    const at = (subpath: string) =>
      prepare({
        type: MountType.VOLUME,
        source: 'v1',
        target: '/data',
        volumeOptions: createMountVolumeOptions({ subpath }),
      });
    assert.equal((await at('inner'))?.source, join(volume.mountpoint, 'inner'));
    for (const path of ['escape', 'absent']) {
      await assert.rejects(at(path), /volume v1 has no folder/, path);
    }
    for (const path of ['../..', '/inner']) {
      await assert.rejects(at(path), /must be a relative path within the volume$/, path);
    }
  }));

test('mounts: a subpath that becomes a symbolic link after the creation → the start is refused', () =>
  inDirectory(async ({ volumes, prepare }) => {
    const volume = await volumes.create({ name: 'v1', labels: {}, options: {}, ownerTaskId: '' });
    const inner = join(volume.mountpoint, 'inner');
    await mkdir(inner);
    const volumeOptions = createMountVolumeOptions({ subpath: 'inner' });
    const mount = await prepare({
      type: MountType.VOLUME,
      source: 'v1',
      target: '/data',
      volumeOptions,
    });
    assert.ok(mount !== undefined);
    const runtime = new FakeRuntime({}, { clock: new FakeClock() });
    runtime.addImage('busybox');
    await runtime.containers.create(requestOf('c1', 'busybox', [], { mounts: [mount] }));
    const start = () =>
      startWithVolumes('c1', { disk: systemDisk, runtime, volumes }, async () => 'started');
    assert.equal(await start(), 'started');
    await rm(inner, { recursive: true });
    await assert.rejects(start(), {
      code: 'failed_precondition',
      message: /is gone or has become/,
    });
    await symlink('/etc', inner);
    await assert.rejects(start(), {
      code: 'failed_precondition',
      message: /is gone or has become/,
    });
  }));

test('mounts: a volume → filled from the image, except with nocopy or a subpath', () =>
  inDirectory(async ({ volumes, prepare, fills }) => {
    const mount = { type: MountType.VOLUME, source: 'v1', target: '/data' };
    assert.equal((await prepare(mount))?.volume, 'v1');
    assert.deepEqual(fills, ['v1 /data']);
    await prepare({ ...mount, volumeOptions: createMountVolumeOptions({ nocopy: true }) });
    await mkdir(join((await volumes.inspect('v1')).mountpoint, 'inner'));
    await prepare({ ...mount, volumeOptions: createMountVolumeOptions({ subpath: 'inner' }) });
    assert.equal(fills.length, 1);
  }));

test('mounts: an image → its full name and the subpath, always read-only', () =>
  inDirectory(async ({ prepare }) => {
    const imageOptions = createMountImageOptions({ subpath: 'share' });
    const mount = { type: MountType.IMAGE, source: 'models:{{.Task.Slot}}', target: '/m' };
    assert.deepEqual(await prepare({ ...mount, imageOptions }), {
      type: 'image',
      source: 'docker.io/library/models:2',
      target: '/m',
      options: ['rbind', 'rprivate', 'ro'],
      subpath: 'share',
    });
    const outside = { ...mount, imageOptions: createMountImageOptions({ subpath: 'a/../../b' }) };
    await assert.rejects(prepare(outside), /must be a relative path within the image$/);
  }));

test('mounts: the image declares volumes → anonymous ones where nothing else is mounted', () =>
  inDirectory(async ({ directory, volumes, prepareAll, fills }) => {
    const mounts = [
      { type: MountType.TMPFS, target: '/tmp/' },
      { type: MountType.BIND, source: directory, target: '/bound' },
    ];
    const made = await prepareAll(mounts, ['/tmp', '/bound/', '/var/lib/data/']);
    assert.deepEqual(
      made.map(({ target }) => target),
      ['/tmp/', '/bound', '/var/lib/data/'],
    );
    const [volume, ...others] = await volumes.list();
    assert.equal(others.length, 0);
    assert.equal(made[2]?.source, volume?.mountpoint);
    assert.deepEqual(fills, [`${volume?.name} /var/lib/data/`]);
    await volumes.removeOwnedBy('task1');
    assert.deepEqual(await volumes.list(), []);
  }));

test('mounts: not possible on this node → refused with the reason', () =>
  inDirectory(async ({ prepare }) => {
    const driverConfig = createDriver({ name: 'rexray' });
    const volumeOptions = createMountVolumeOptions({ driverConfig });
    const foreign = { type: MountType.VOLUME, source: 'v1', target: '/data', volumeOptions };
    await assert.rejects(prepare(foreign), /driver "rexray" is not installed/);
    await assert.rejects(
      prepare({ type: MountType.NPIPE, target: '/x' }),
      /type "npipe": this node cannot/,
    );
    await assert.rejects(prepare({ type: MountType.TMPFS, target: 'x' }), /is not absolute/);
    await assert.rejects(
      prepare({ type: MountType.VOLUME, source: 'v1', target: '/a/..' }),
      /type "volume": invalid specification: destination can't be '\/'$/,
    );
    await assert.rejects(
      prepare({
        type: MountType.VOLUME,
        target: '/data',
        volumeOptions: createMountVolumeOptions({ subpath: 'inner' }),
      }),
      /type "volume": must not set Subpath when using anonymous volumes$/,
    );
    await assert.rejects(
      prepare({ type: MountType.VOLUME, source: '../x', target: '/x' }),
      /"\.\.\/x" includes invalid characters for a local volume name/,
    );
  }));

test('volumes: in use → not removed, with the container in the error; unknown → not found', () =>
  inDirectory(async ({ volumes }) => {
    await volumes.create({ name: 'v1', labels: { a: 'b' }, options: {}, ownerTaskId: '' });
    await assert.rejects(
      volumes.remove('v1', ['web.1']),
      /^ShoalError: remove v1: volume is in use - \[web\.1\]$/,
    );
    assert.equal((await volumes.inspect('v1')).labels.a, 'b');
    assert.equal((await volumes.inspect('v1')).createdAt, '2026-01-01T00:00:00.000Z');
    await volumes.remove('v1', []);
    await assert.rejects(volumes.remove('v1', []), /get v1: no such volume/);
    await assert.rejects(volumes.inspect('../../etc'), /no such volume/);
  }));

test('a task whose mount no admin has approved → refused if the volume has options, also by template', () =>
  inDirectory(async ({ volumes }) => {
    const options = { type: 'none', device: '/srv', o: 'bind' };
    await volumes.create({ name: 'data-2', labels: {}, options, ownerTaskId: '' });
    const prepare = (...sources: string[]): Promise<unknown> =>
      prepareMounts(
        {
          mounts: sources.map((source) =>
            createMount({ type: MountType.VOLUME, source, target: '/v' }),
          ),
          localVolumes: createTaskVolumes({ unapproved: sources }),
          context: templateContextOf(createTask({ slot: 2 }), undefined),
          ...{ imageVolumes: [], taskId: 'task1' },
        },
        {
          disk: systemDisk,
          volumes,
          fill: async () => {},
          findImage: () => assert.fail('no image is mounted'),
        },
      );
    await prepare('plain');
    await assert.rejects(
      prepare('data-{{.Task.Slot}}'),
      /volume data-2 has driver options .* ask an admin/,
    );
  }));

test('mounts: an isolated task → it can write to no share that its node has', () =>
  inDirectory(async ({ directory, volumes }) => {
    for (const name of ['above/share/files', 'local'])
      await mkdir(join(directory, name), { recursive: true });
    const table = `${rootMount('')}\n2 1 0:9 / ${directory}/above/share rw - nfs4 server:/ rw`;
    const disk = { ...systemDisk, read: async () => Buffer.from(table) };
    const deps = { disk, volumes, fill: async () => {}, findImage: () => assert.fail() };
    const optionsOf = async (type: MountType, source: string): Promise<string | undefined> => {
      const mounts = [createMount({ type, source, target: '/data' })];
      const input = { mounts, imageVolumes: [], taskId: 't', context: undefined, isIsolated: true };
      return (await prepareMounts(input, deps))[0]?.options.join();
    };
    const bind = (name: string) => optionsOf(MountType.BIND, join(directory, name));
    assert.equal(await bind('local'), 'rbind,rprivate,rw');
    assert.equal(await bind('above/share/files'), 'rbind,rprivate,ro');
    assert.equal(await bind('above'), 'bind,rprivate,rw');
    const options = { type: 'nfs', o: 'addr=192.0.2.1', device: ':/files' };
    await volumes.create({ name: 'files', labels: {}, options, ownerTaskId: '' });
    await assert.rejects(
      optionsOf(MountType.VOLUME, 'files'),
      /a rehearsal or a copy must not mount/,
    );
  }));

test('mounts: the volume of a copy of a stack → only its tasks mount it, and they mount no other', () =>
  inDirectory(async ({ volumes }) => {
    const deps = {
      disk: systemDisk,
      volumes,
      fill: async () => {},
      findImage: () => assert.fail(),
    };
    const mount = (source: string, copyId: string, labels = {}): Promise<unknown> => {
      const volumeOptions = createMountVolumeOptions({ labels });
      const mounts = [createMount({ type: MountType.VOLUME, source, target: '/d', volumeOptions })];
      const input = { mounts, imageVolumes: [], taskId: 't', context: undefined, copyId };
      return prepareMounts(input, deps);
    };
    await mount('plain', '');
    await mount('copied', 'c1', { [copyLabel]: 'c2' });
    await mount('copied', 'c1');
    await assert.rejects(mount('copied', ''), /belongs to a copy of a stack/);
    for (const source of ['plain', 'copied'])
      await assert.rejects(mount(source, 'c2'), /does not belong to this copy/);
  }));
