import assert from 'node:assert/strict';
import {
  chmod,
  mkdir,
  mkdtemp,
  readdir,
  readFile,
  rm,
  stat,
  symlink,
  writeFile,
} from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { systemDisk } from '#lib/disk/system-disk';
import { nullLogger } from '#lib/log';
import type { RunCommand } from '#lib/process/command';
import { seededRandom } from '#lib/random';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { FakeRuntime } from '../runtime/testing/fake.ts';
import { requestOf } from '../runtime/testing/runtime-suite.ts';
import { VolumeUnmounter } from './unmounter.ts';
import { LocalVolumes } from './volumes.ts';

const tmpfs = { type: 'tmpfs', device: 'tmpfs', o: 'size=1m' };
const never = async (): Promise<boolean> => false;

/** Volumes over a kernel that only notes what is mounted. */
class Bench {
  readonly directory: string;
  readonly mounted: string[] = [];
  readonly commands: string[] = [];
  /** What mount(8) and umount(8) say if they fail. */
  refusal = '';
  readonly volumes: LocalVolumes;

  constructor(directory: string) {
    this.directory = directory;
    this.volumes = this.open();
  }

  /** The volumes as a new daemon finds them. */
  open(directory = this.directory): LocalVolumes {
    const readMounts = async (): Promise<string> =>
      this.mounted.map((point) => `1 1 0:5 / ${point} rw - tmpfs tmpfs rw`).join('\n');
    const deps = { clock: new FakeClock(), disk: systemDisk, runCommand: this.#run, readMounts };
    return new LocalVolumes({ directory }, { ...deps, resolveHost: async () => '192.0.2.1' });
  }

  readonly #run: RunCommand = async (command, args, input) => {
    const program = command === 'env' ? args[1] : command;
    if (program === 'mount') assert.equal(args[0], 'LIBMOUNT_FORCE_MOUNT2=always');
    const target = args.at(-1) ?? '';
    this.commands.push(`${program} ${input.split(' ')[3] ?? ''}`.trim());
    if (this.refusal !== '') return { code: 32, stdout: '', stderr: this.refusal };
    if (program === 'mount') this.mounted.push(target);
    else this.mounted.splice(this.mounted.lastIndexOf(target), 1);
    return { code: 0, stdout: '', stderr: '' };
  };

  create(name: string, options: Readonly<Record<string, string>>) {
    return this.volumes.create({ name, labels: {}, options, ownerTaskId: '' });
  }
}

async function withBench(story: (bench: Bench) => Promise<void>): Promise<void> {
  const directory = await mkdtemp(join(tmpdir(), 'shoal-mounting-'));
  try {
    await story(new Bench(directory));
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

test('create: invalid options → refused with Docker’s text, and no volume', () =>
  withBench(async (bench) => {
    const cases: readonly [Record<string, string>, string][] = [
      [{ colour: 'red' }, 'invalid option: "colour"'],
      [{ type: 'tmpfs' }, 'missing required option: "device"'],
      [{ device: '/x' }, 'missing required option: "type"'],
      [{ type: 'none', device: '', o: 'bind' }, 'missing device in volume options'],
      [{ type: 'none', device: '/x\n/y' }, 'invalid option: "device" has control characters'],
    ];
    for (const [options, message] of cases) {
      await assert.rejects(bench.create('v1', options), {
        code: 'invalid_argument',
        message: `create v1: ${message}`,
      });
    }
    assert.deepEqual(await bench.volumes.list(), []);
  }));

test('create: the volume exists with other options → refused; without options → that volume', () =>
  withBench(async (bench) => {
    await bench.create('v1', tmpfs);
    assert.deepEqual((await bench.create('v1', { ...tmpfs })).options, tmpfs);
    assert.deepEqual((await bench.create('v1', {})).options, tmpfs);
    await bench.create('plain', {});
    for (const [name, options] of [
      ['v1', { ...tmpfs, o: 'size=2m' }],
      ['plain', tmpfs],
    ] as const) {
      await assert.rejects(bench.create(name, options), {
        code: 'already_exists',
        message: new RegExp(`^create ${name}: volume name must be unique: .* other options`),
      });
    }
  }));

test('use: → mounted before the work begins, once for all users', () =>
  withBench(async (bench) => {
    const { mountpoint } = await bench.create('v1', tmpfs);
    await bench.create('plain', {});
    const look = async () => [...bench.mounted];
    const seen = await Promise.all([1, 2].map(() => bench.volumes.use(['plain', 'v1'], look)));
    assert.deepEqual(seen, [[mountpoint], [mountpoint]]);
    assert.deepEqual(bench.commands, ['mount size=1m']);
  }));

test('use: the server’s name → its address, for the kernel', () =>
  withBench(async (bench) => {
    await bench.create('v1', { type: 'nfs', device: 'nas:/x', o: 'nolock' });
    await bench.volumes.use(['v1'], async () => undefined);
    assert.deepEqual(bench.commands, ['mount nolock,addr=192.0.2.1']);
  }));

test('use: the mount fails → the reason, and the work does not begin', () =>
  withBench(async (bench) => {
    await bench.create('v1', tmpfs);
    bench.refusal = 'mount: /x: permission denied.';
    const work = bench.volumes.use(['v1'], async () => assert.fail('the work has begun'));
    await assert.rejects(work, /failed to mount local volume: mount tmpfs:.*permission denied/);
  }));

test('unmount: → only what neither a container nor a caller of use needs', () =>
  withBench(async (bench) => {
    const { volumes } = bench;
    const [one, two] = [await bench.create('v1', tmpfs), await bench.create('v2', tmpfs)];
    const foreign = join(bench.directory, 'plain', '_data');
    await bench.create('plain', {});
    bench.mounted.push(foreign);
    await volumes.use(['v1', 'v2'], async () => {
      assert.deepEqual(await volumes.unmountUnused(async () => new Set()), []);
      assert.equal(bench.mounted.length, 3);
      await assert.rejects(
        volumes.remove('v1', []),
        /in use - \[a container that is being created/,
      );
    });
    await volumes.unmountUnused(async () => new Set(['v1']));
    assert.deepEqual(bench.mounted, [foreign, one.mountpoint]);
    bench.refusal = 'umount: target is busy.';
    const [failure] = await volumes.unmountUnused(async () => new Set());
    assert.match(failure?.message ?? '', /v1\/_data cannot be unmounted: umount: target is busy/);
    assert.notEqual(one.mountpoint, two.mountpoint);
  }));

test('a new daemon, its directory behind a symbolic link → finds the mounts of the last one', () =>
  withBench(async (bench) => {
    await bench.create('v1', tmpfs);
    await bench.volumes.use(['v1'], async () => undefined);
    await symlink(bench.directory, `${bench.directory}-link`);
    try {
      const volumes = bench.open(`${bench.directory}-link`);
      await volumes.use(['v1'], async () => undefined);
      assert.equal(bench.mounted.length, 1);
      // The fake kernel does not follow links, as the real one does.
      bench.refusal = 'umount: busy';
      assert.equal((await volumes.unmountUnused(async () => new Set())).length, 1);
    } finally {
      await rm(`${bench.directory}-link`);
    }
  }));

test('remove: mounted → unmounted first; cannot be unmounted → all data stays', () =>
  withBench(async (bench) => {
    for (const options of [tmpfs, {}]) {
      const { mountpoint } = await bench.create('v1', options);
      if (bench.mounted.length === 0) bench.mounted.push(mountpoint);
      await writeFile(join(mountpoint, 'file'), 'of another owner');
      bench.refusal = 'umount: target is busy.';
      await assert.rejects(bench.volumes.remove('v1', []), /cannot be unmounted/);
      assert.equal(await readFile(join(mountpoint, 'file'), 'utf8'), 'of another owner');
      bench.refusal = '';
      await bench.volumes.remove('v1', []);
      assert.deepEqual([bench.mounted, await bench.volumes.list()], [[], []]);
    }
  }));

const gather =
  (text: string, duringCopy = async () => {}) =>
  async (directory: string): Promise<boolean> => {
    await writeFile(join(directory, 'file'), text);
    await chmod(directory, 0o711);
    await duringCopy();
    return true;
  };

test('first content of a mounted volume: the copy fails → nothing is left; then it is copied', () =>
  withBench(async (bench) => {
    const volume = await bench.create('v1', tmpfs);
    const fails = async (): Promise<void> => {
      throw new Error('disk full');
    };
    await assert.rejects(bench.volumes.fill(volume, never, gather('half', fails)), /disk full/);
    assert.deepEqual(await readdir(volume.mountpoint), []);
    await bench.volumes.fill(volume, never, gather('whole'));
    await bench.volumes.fill(volume, never, gather('other'));
    assert.equal(await readFile(join(volume.mountpoint, 'file'), 'utf8'), 'whole');
    assert.deepEqual(await readdir(volume.mountpoint), ['file']);
    assert.equal((await stat(volume.mountpoint)).mode & 0o777, 0o711);
    const files = (await readdir(join(volume.mountpoint, '..'))).sort();
    assert.deepEqual(files, ['_data', 'volume.json']);
  }));

test('first content of a mounted volume: another node writes meanwhile → its files stay', () =>
  withBench(async (bench) => {
    const volume = await bench.create('v1', tmpfs);
    const file = join(volume.mountpoint, 'file');
    const write = (): Promise<void> => writeFile(file, 'of another node');
    await bench.volumes.fill(volume, never, gather('of the image', write));
    assert.equal(await readFile(file, 'utf8'), 'of another node');
    assert.deepEqual(await readdir(volume.mountpoint), ['file']);
  }));

test('first content of a mounted volume: a crash during the copy → only the copy is removed', () =>
  withBench(async (bench) => {
    const volume = await bench.create('v1', tmpfs);
    const notes = join(volume.mountpoint, '..', '_data.new');
    const names = ['.shoal-new-ours', '.shoal-new-other'];
    for (const name of names) await mkdir(join(volume.mountpoint, name));
    await mkdir(join(notes, '.shoal-new-ours'), { recursive: true });
    await bench.volumes.fill(volume, never, gather('of the image'));
    assert.deepEqual(await readdir(volume.mountpoint), ['.shoal-new-other']);
  }));

test('the last container of a volume ends → the volume is unmounted', () =>
  withBench(async (bench) => {
    const clock = new FakeClock();
    const runtime = new FakeRuntime({}, { clock });
    const { mountpoint } = await bench.create('v1', tmpfs);
    const place = { source: mountpoint, target: '/d', options: [], volume: 'v1' };
    const mounts = [{ type: 'bind', ...place }] as const;
    const image = runtime.addImage('busybox');
    for (const id of ['a', 'b']) {
      await runtime.containers.create(requestOf(id, image.name, ['x'], { mounts }));
      await bench.volumes.use(['v1'], () => runtime.containers.start(id));
    }
    const log = nullLogger;
    const { volumes } = bench;
    const unmounter = new VolumeUnmounter({
      clock,
      random: seededRandom(1),
      log,
      runtime,
      volumes,
    });
    unmounter.start();
    runtime.end('a', 0);
    await volumes.unmountUnused(async () => new Set(['v1']));
    assert.deepEqual(bench.mounted, [mountpoint]);
    runtime.end('b', 0);
    for (let round = 0; bench.mounted.length > 0 && round < 10_000; round++) await settle();
    assert.deepEqual(bench.mounted, []);
    await unmounter.stop();
  }));

test('a container without volumes ends → the table of mounts is not read', (t) =>
  withBench(async ({ volumes }) => {
    const clock = new FakeClock();
    const runtime = new FakeRuntime({}, { clock });
    const { mock } = t.mock.method(volumes, 'unmountUnused', async () => []);
    await runtime.containers.create(requestOf('a', runtime.addImage('busybox').name, ['x']));
    await runtime.containers.start('a');
    const deps = { clock, random: seededRandom(1), log: nullLogger, runtime, volumes };
    const unmounter = new VolumeUnmounter(deps);
    unmounter.start();
    await settle();
    mock.resetCalls();
    runtime.end('a', 0);
    await settle();
    assert.equal(mock.callCount(), 0);
    await unmounter.stop();
  }));
