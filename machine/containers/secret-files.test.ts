import assert from 'node:assert/strict';
import { mkdtemp, readdir, readFile, rm, stat, statfs } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { systemDisk } from '#lib/disk/system-disk';
import type { RunCommand } from '#lib/process/command';
import { SecretFiles } from './secret-files.ts';

/** Its number in statfs(2). */
const tmpfs = 0x01021994;
const owner = { uid: process.getuid?.() ?? 0, gid: process.getgid?.() ?? 0 };
const file = (target: string, mode: number) => ({
  target,
  data: Buffer.from('x'),
  ...owner,
  mode,
});

async function inFolder(story: (folder: string) => Promise<void>, parent: string): Promise<void> {
  const folder = await mkdtemp(join(parent, 'shoal-files-'));
  try {
    await story(folder);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

const never: RunCommand = () => Promise.reject(new Error('not expected'));

test('container files: written twice → readable as their mode allows, mounted read-only', () =>
  inFolder(async (folder) => {
    const disk = { ...systemDisk, allowsPrograms: async () => true };
    const files = new SecretFiles(join(folder, 'secrets'), { disk, runCommand: never });
    await files.write('c1', [file('/run/secrets/a', 0o400)]);
    const mounts = await files.write('c1', [file('/run/secrets/a', 0o400), file('/b', 0o755)]);
    assert.deepEqual(
      mounts.map(({ target }) => target),
      ['/run/secrets/a', '/b'],
    );
    assert.ok(mounts.every(({ options }) => options.includes('ro')));
    const [first, second] = mounts.map(({ source }) => source);
    assert.equal(await readFile(first ?? '', 'utf8'), 'x');
    assert.equal((await stat(first ?? '')).mode & 0o7777, 0o400);
    assert.equal((await stat(second ?? '')).mode & 0o7777, 0o755);
    assert.equal((await stat(join(folder, 'secrets'))).mode & 0o777, 0o700);
    await files.remove('c1');
    assert.deepEqual(await readdir(join(folder, 'secrets')), []);
  }, '/dev/shm'));

test('container files: directory on a disk → tmpfs mounted once; without it nothing is written', async (t) => {
  if ((await statfs(tmpdir())).type === tmpfs) return t.skip('the directory is in memory here');
  await inFolder(async (folder) => {
    const directory = join(folder, 'secrets');
    const commands: string[] = [];
    let code = 32;
    const runCommand: RunCommand = async (program, args) => {
      commands.push([program, ...args].join(' '));
      return { code, stdout: '', stderr: 'mount: permission denied\n' };
    };
    const files = new SecretFiles(directory, { disk: systemDisk, runCommand });
    const write = (id = 'c1') => files.write(id, [file('/a', 0o444)]);
    await assert.rejects(write(), /is on a disk.*\(mount: permission denied\)/);
    assert.deepEqual(await readdir(directory), []);
    code = 0;
    await Promise.all([write('c1'), write('c2')]);
    const command = `mount -t tmpfs -o mode=700,nosuid,nodev shoal-secrets ${directory}`;
    assert.deepEqual(commands, [command, command]);
  }, tmpdir());
});

test('container files: directory with noexec → mounted on itself once, so that scripts can run', () =>
  inFolder(async (directory) => {
    const commands: string[] = [];
    const runCommand: RunCommand = async (_program, args) => {
      commands.push(args.join(' ').replaceAll(directory, 'DIR'));
      return { code: 0, stdout: '', stderr: '' };
    };
    const disk = { ...systemDisk, allowsPrograms: async () => false };
    const files = new SecretFiles(directory, { disk, runCommand });
    for (const id of ['c1', 'c2']) await files.write(id, [file('/a', 0o555)]);
    assert.deepEqual(commands, ['--bind DIR DIR', '-o remount,bind,nosuid,nodev,exec DIR']);
  }, '/dev/shm'));

test('container files: mounting it again fails → no mount stays, and the next write tries again', () =>
  inFolder(async (folder) => {
    let mounts = 0;
    let remountCode = 32;
    const runCommand: RunCommand = async (program, [option]) => {
      if (option === '--bind') mounts += 1;
      if (program === 'umount') mounts -= 1;
      return { code: option === '-o' ? remountCode : 0, stdout: '', stderr: '' };
    };
    const disk = { ...systemDisk, allowsPrograms: async () => false };
    const files = new SecretFiles(join(folder, 'secrets'), { disk, runCommand });
    await assert.rejects(files.write('c1', [file('/a', 0o555)]), { code: 'failed_precondition' });
    assert.equal(mounts, 0);
    remountCode = 0;
    await files.write('c1', [file('/a', 0o555)]);
    assert.equal(mounts, 1);
  }, '/dev/shm'));
