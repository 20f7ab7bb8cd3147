import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdir, readdir, readFile, rename, stat, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { gzipSync } from 'node:zlib';
import { ShoalError } from '#lib/errors';
import { taskIdLabel } from '#model/base/task-name';
import {
  ContainerSpec,
  Mount,
  MountType,
  Task,
  TaskSpec,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import { archiveOf, type Entry, inChunks, never, withBench } from './testing/archive-bench.ts';
import { VolumeArchives } from './volume-archives.ts';

const run = promisify(execFile);

test('restore: the volume is in use, or a container starts meanwhile → refused', () =>
  withBench(async (bench) => {
    await bench.create('db');
    let users: readonly string[] = ['c1'];
    const archives = new VolumeArchives({
      volumes: bench.volumes,
      runtime: {
        containers: {
          list: async () =>
            users.map((id) => ({
              id,
              name: id,
              state: 'running',
              labels: {},
              request: { mounts: [{ volume: 'db' }] },
            })) as never,
        },
      },
      tasks: () => [],
      sync: async () => {
        users = ['c2'];
      },
    });
    const archive = await archiveOf([{ name: 'new' }]);
    const restore = (force: boolean, allowsUsers = false) =>
      archives.restore({ name: 'db', force, allowsUsers }, inChunks(archive), never);
    await assert.rejects(restore(false), /volume is in use - \[c1\]/);
    users = [];
    await assert.rejects(restore(false), /volume is in use - \[c2\]/);
    const { mountpoint } = await bench.volumes.inspect('db');
    users = [];
    await assert.rejects(restore(true), /volume is in use - \[c2\].*--yes/);
    assert.deepEqual(await readdir(mountpoint), []);
    await restore(true, true);
    assert.deepEqual(await readdir(mountpoint), ['new']);
  }));

// After a power cut, the leader's last word on a retired task can be that it runs.
for (const [state, observed] of [
  ['created', 'SHUTDOWN'],
  ['exited', 'SHUTDOWN'],
  ['exited', 'RUNNING'],
] as const) {
  test(`restore: a former task, ${observed}, has left a container, ${state} → no refusal, and no empty volume`, () =>
    withBench(async (bench) => {
      const request = { mounts: [{ volume: 'db' }] };
      const left = { id: 'c1', state, labels: { [taskIdLabel]: 't1' }, request };
      const status = TaskStatus.create({ state: TaskState[observed] });
      const mounts = [Mount.create({ type: MountType.VOLUME, source: '{{.Service.Name}}' })];
      const spec = TaskSpec.create({ container: ContainerSpec.create({ mounts }) });
      const archives = new VolumeArchives({
        volumes: bench.volumes,
        runtime: { containers: { list: async () => [left] as never } },
        tasks: () => [Task.create({ id: 't1', desiredState: TaskState.SHUTDOWN, spec, status })],
        sync: async () => undefined,
      });
      const restore = (archive: Uint8Array) =>
        archives.restore({ name: 'db', force: false }, inChunks(archive), never);
      await assert.rejects(restore(new Uint8Array(0)), /does not look like a tar archive/);
      assert.equal(await bench.volumes.find('db'), undefined);
      await restore(await archiveOf([{ name: 'new' }]));
      assert.deepEqual(await readdir((await bench.volumes.inspect('db')).mountpoint), ['new']);
    }));
}

test('restore: names and links that lead out of the volume → refused, nothing is written', () =>
  withBench(async (bench) => {
    const outside = join(bench.directory, 'outside');
    await mkdir(outside);
    await writeFile(join(outside, 'secret'), 'secret');
    const up = '../../../../outside';
    const attempts: readonly Entry[][] = [
      [{ name: `${up}/f` }],
      [{ name: 'a', type: 'symlink', linkname: outside }, { name: 'a/f' }],
      [{ name: 'a', type: 'symlink', linkname: up }, { name: 'a/f' }],
      [{ name: 'a', type: 'link', linkname: join(outside, 'secret') }],
      [{ name: 'a', type: 'link', linkname: `${up}/secret` }],
    ];
    for (const entries of attempts) {
      await assert.rejects(bench.restore('db', await archiveOf(entries)), {
        code: 'invalid_argument',
        message: /^the archive cannot be unpacked: /,
      });
      assert.equal(await bench.volumes.find('db'), undefined, 'the new volume is gone');
    }
    assert.deepEqual(await readdir(outside), ['secret']);
    assert.equal((await stat(join(outside, 'secret'))).nlink, 1);
  }));

test('restore: not a complete archive → refused with the reason, former content stays', () =>
  withBench(async (bench) => {
    const { mountpoint } = await bench.create('db');
    await writeFile(join(mountpoint, 'old'), '');
    const whole = await archiveOf([{ name: 'a' }, { name: 'b' }]);
    const broken: readonly [Uint8Array, RegExp][] = [
      [new Uint8Array(0), /does not look like a tar archive/],
      [Buffer.from('hello'.repeat(1000)), /does not look like a tar archive/],
      [whole.subarray(0, 700), /Unexpected EOF/],
      [whole.subarray(0, 1024), /its end is missing/],
      [gzipSync(whole).subarray(0, 60), /gzip|EOF/],
      [Buffer.from([0x28, 0xb5, 0x2f, 0xfd, ...Buffer.alloc(1000)]), /cannot be unpacked: \S/],
    ];
    for (const [archive, reason] of broken) {
      await assert.rejects(bench.restore('db', archive, true), reason);
      assert.deepEqual(await readdir(mountpoint), ['old']);
    }
    const breaks = async function* (): AsyncGenerator<Uint8Array> {
      yield whole.subarray(0, 600);
      throw new ShoalError('unavailable', 'the client went away');
    };
    const request = { name: 'db', force: true };
    await assert.rejects(bench.archives.restore(request, breaks(), never), /went away/);
    assert.deepEqual(await readdir(mountpoint), ['old']);
  }));

test('backup: a socket → left out and named before the archive', () =>
  withBench(async (bench) => {
    const { mountpoint } = await bench.create('db');
    await writeFile(join(mountpoint, 'f'), '');
    const server = createServer().unref();
    // The path of a socket is short, and that of a volume may not be.
    const path = join(bench.directory, 's');
    await new Promise<void>((resolve) => server.listen(path, resolve));
    await rename(path, join(mountpoint, 's'));
    const notes: string[] = [];
    for await (const { note } of bench.archives.backup('db', never)) notes.push(note);
    server.close();
    assert.deepEqual(notes.slice(0, 2), ['s: socket left out', '']);
    await bench.restore('copy', await bench.backup('db'));
    const copy = await bench.volumes.inspect('copy');
    assert.deepEqual(await readdir(copy.mountpoint), ['f']);
  }));

test('backup: the reader stops early, or the volume is missing → ends, and the volume is free', () =>
  withBench(async (bench) => {
    const { mountpoint } = await bench.create('db');
    await writeFile(join(mountpoint, 'f'), Buffer.alloc(1e6, 1));
    for await (const _ of bench.archives.backup('db', never)) break;
    await bench.volumes.remove('db', []);
    await assert.rejects(bench.backup('db'), /get db: no such volume/);
  }));

test('restore: interrupted while files are exchanged → the next user of the volume finishes it', () =>
  withBench(async (bench) => {
    const { mountpoint } = await bench.create('db');
    await writeFile(join(mountpoint, 'old'), '');
    const workspace = join(dirname(mountpoint), '_restore', '.shoal-restore-1');
    // One of two new files is in place already.
    const state = async (name: 'next' | 'last' | 'new'): Promise<void> => {
      await mkdir(join(workspace, name), { recursive: true });
      await writeFile(join(workspace, name, 'b'), 'b');
    };
    await state('new');
    await bench.volumes.use(['db'], async () => undefined);
    assert.deepEqual(await readdir(mountpoint), ['old'], 'incomplete content is dropped');
    await state('next');
    await bench.volumes.use(['db'], async () => undefined);
    assert.deepEqual(await readdir(mountpoint), ['b']);
    await writeFile(join(mountpoint, 'a'), 'a');
    await state('last');
    await bench.volumes.use(['db'], async () => undefined);
    assert.deepEqual((await readdir(mountpoint)).sort(), ['a', 'b']);
    assert.equal(await readFile(join(mountpoint, 'b'), 'utf8'), 'b');
    assert.deepEqual((await readdir(dirname(mountpoint))).sort(), ['_data', 'volume.json']);
  }));

test('restore: device files → left out and named', (t) =>
  withBench(async (bench) => {
    const { mountpoint } = await bench.create('db');
    const made = await run('mknod', [join(mountpoint, 'null'), 'c', '1', '3']).catch(
      () => undefined,
    );
    if (made === undefined) return t.skip('this process may not create devices');
    const notes = await bench.restore('copy', await bench.backup('db'));
    assert.deepEqual(notes, ['null: device left out']);
    const copy = await bench.volumes.inspect('copy');
    assert.deepEqual(await readdir(copy.mountpoint), []);
  }));
