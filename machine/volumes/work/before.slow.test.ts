/** Runs the command of a backup with the shells of this machine. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { test } from 'node:test';
import { withCheckedPipes } from '#model/backups/pipes';
import { shellFor } from '#model/backups/shell';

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

test('before: no bash → the pipe fails all the same', () => {
  assert.equal(run('false | true', '/nowhere').status, 1);
  assert.equal(run('echo a | read line', '/nowhere').status, 0);
});

/** Each runs with `true` and with `false` as STAGE. */
const scripts = [
  'STAGE | cat',
  'echo a | { cat; STAGE; } | cat # a | note',
  "# it's\necho a|(cat;STAGE)#note",
  'STAGE | cat || echo no',
  '! STAGE | cat && echo failed',
  'set -e; STAGE | cat; echo on',
  'set -e; { STAGE; echo on; } | cat',
  'STAGE |\n  # note\n  cat \\\n  -',
  'if STAGE | cat; then echo fi | cat; elif false; then :; else exit 4; fi | cat',
  'for a in do done; do echo $a | { cat; STAGE; } || exit 3; done',
  'set a; for a do STAGE | cat; done',
  'while STAGE | cat; do echo once; break; done >&2',
  'case a in b|c) ;; (a|d) STAGE | cat;; esac',
  'f() { STAGE | cat; }; f',
  'a=$(echo b | { cat; STAGE; }) && echo "$a"',
  'a="$(echo ")" | { cat; STAGE; })" && echo "$a"',
  'a=`printf "%s\\\\n" \\`echo b\\` | { cat; STAGE; }` && echo "$a"',
  'echo $(((1|2)*2)) $\u007ba:-"|"} $\u007b#a} a#b \\| 2>&1 >|/dev/stdout | { cat; STAGE; }',
  "cat <<A | { cat - /dev/fd/3; STAGE; } 3<<-'B'\nit's | a\nA\n\t) | b\n\tB",
  'cat <<A |\na | b\nA\n{ cat; STAGE; }',
  'exec 9>&1 8>&2; { echo a >&9; echo b >&8; STAGE; } | cat',
  'STAGE | cat & wait $!',
  '(STAGE || exit 7) | cat',
];

test('before: pipes in any construct → as with the pipefail of bash', () => {
  const resultOf = (shell: string, script: string): unknown => {
    // Unlike the sockets of Node.js, a pipe can be opened as /dev/stdout.
    const args = ['-o', 'pipefail', '-c', `${shell} -c "$0" 2>&1 | cat`, script];
    const { status, stdout } = spawnSync('bash', args, { encoding: 'utf8' });
    return { status, stdout };
  };
  for (const template of scripts) {
    for (const script of ['true', 'false'].map((stage) => template.replace('STAGE', stage))) {
      const checked = withCheckedPipes(script) ?? assert.fail(script);
      assert.deepEqual(resultOf('sh', checked), resultOf('bash -o pipefail', script), checked);
    }
  }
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
