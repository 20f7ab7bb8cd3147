/** Connections through a program, with a shell in place of ssh. */
import assert from 'node:assert/strict';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { dialerOf } from './dial.ts';
import { claimHeaders, SshConnection, sshArguments } from './ssh.ts';

test('ssh: the input ends first → all output arrives', async () => {
  const data = 'x'.repeat(1_000_000);
  assert.ok((await text(new SshConnection('cat', []).end(data))) === data);
});

test('ssh: the program fails → its message', async () => {
  const failing = new SshConnection('sh', ['-c', 'echo Permission denied >&2; exit 255']);
  await assert.rejects(text(failing.end('request')), /^Error: Permission denied$/);
});

test('ssh: the parts of the address → stay arguments', () => {
  assert.equal(
    sshArguments(new URL("ssh://ana@m1:2222/it's%20here"), 'm1').join(' '),
    "-l ana -p 2222 -o ConnectTimeout=30 -T -- m1 shoal --host 'unix:///it'\\''s here' system dial-stdio",
  );
  assert.throws(() => dialerOf({ host: 'ssh://ana:secret@m1' }), /must not contain a password$/);
});

test("ssh: the user → the address's, or this machine's in place of root", () => {
  const claimed = (host: string, own?: string) => Object.values(claimHeaders(host, own)).join();
  assert.equal(claimed('ssh://ana@m1', 'bob'), 'ana');
  assert.equal(claimed('ssh://root@m1', 'bob'), 'bob');
  assert.equal(claimed('ssh://m1', 'Zoë:\n'), 'Zo___');
  assert.equal(claimed('ssh://root@m1'), 'root');
  assert.equal(claimed('ssh://m1') + claimed('tcp://m1', 'bob') + claimed('unix:///s', 'bob'), '');
});
