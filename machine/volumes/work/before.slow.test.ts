/** Runs the command of a backup with the shells of this machine. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { test } from 'node:test';
import { shellFor } from '#proto/model/backups/shell';

function run(command: string, PATH = '/usr/bin:/bin') {
  const [program = '', ...args] = shellFor(command);
  return spawnSync(program, args, { env: { PATH }, encoding: 'utf8' });
}

test('before: the first program of a pipe is missing → fails, with its error', () => {
  const { status, stderr } = run('no_pg_dumpall | gzip >/dev/null');
  assert.equal(status, 127);
  assert.match(stderr, /no_pg_dumpall.*not found/);
});

test('before: a pipe that works → the output of sh, and no arguments', () => {
  const command = String.raw`echo "a\nb" '$1' $# | cat # note`;
  const { status, stdout, stderr } = run(command);
  const plain = spawnSync('/bin/sh', ['-c', command], { encoding: 'utf8' });
  assert.deepEqual([status, stdout, stderr], [0, plain.stdout, '']);
});

test('before: no bash → the pipe fails, or the shell says that it cannot tell', () => {
  const { status, stderr } = run('false | true', '/nowhere');
  assert.deepEqual([status, stderr], status === 0 ? [0, 'shoal: no pipefail\n'] : [1, '']);
});

const busybox = ['/usr/bin/busybox', '/bin/busybox'].find(existsSync);

test('before: sh has pipefail, as in Alpine → the pipe fails without bash', {
  skip: !busybox,
}, () => {
  const args = shellFor('false | true').slice(1);
  const inBusybox = args.map((arg) => arg.replaceAll('/bin/sh', `${busybox} sh`));
  const { status, stderr } = spawnSync(`${busybox}`, ['sh', ...inBusybox], {
    env: { PATH: '/nowhere' },
  });
  assert.deepEqual([status, String(stderr)], [1, '']);
});
