import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isBrokenLink } from '#model/volumes/transfer';
import { Complaints } from './complaints.ts';

const vanished = 'file has vanished: "/from/tmp/x"\n';
const summary = 'rsync error: some files/attrs were not transferred (code 23) at main.c(1338)\n';

function check(isLast: boolean, code: number, output: string): void {
  const complaints = new Complaints({ operationId: 'op1', name: 'db', isLast });
  for (const piece of output.match(/.{1,7}/gs) ?? []) complaints.add(piece);
  complaints.check(code, true);
}

test('complaints: files change during a pass → tolerated, except in the last one', () => {
  check(false, 24, vanished);
  check(false, 23, `failed to re-read xattr user.x for a\n${summary}`);
  const message = 'volume db cannot be copied: file has vanished: "tmp/x"';
  assert.throws(() => check(true, 24, vanished + summary), { message });
});

test('complaints: an error that would remain, after many others → fails with that one', () => {
  for (const reason of [
    'read errors mapping "/from/a": Input/output error (5)',
    'rsync_xal_set: lsetxattr("/to/a","user.x") failed: Operation not supported (95)',
    'set_acl: sys_acl_set_file(a, ACL_TYPE_ACCESS): Operation not supported (95)',
  ]) {
    const output = `${vanished.repeat(10)}rsync: [receiver] ${reason}\n${summary}`;
    const message = `volume db cannot be copied: ${reason.replace(/\/(from|to)\//, '')}`;
    assert.throws(() => check(false, 23, output), { message });
  }
});

test('complaints: a full disk at a very long path → resource_exhausted', () => {
  const line = `rsync: mkdir "/to/${'a/'.repeat(900)}" failed: No space left on device (28)\n`;
  assert.throws(() => check(false, 23, line), { code: 'resource_exhausted' });
});

test('complaints: the peer has gone → a broken link, also after vanished files', () => {
  const closed = 'rsync: connection unexpectedly closed (9 bytes received so far) [sender]\n';
  assert.throws(() => check(true, 12, closed), isBrokenLink);
  assert.throws(() => check(false, 12, vanished + closed), isBrokenLink);
});

test('complaints: rsync asks too late for a hard link → tolerated, except in the last pass', () => {
  const output = `${vanished}Invalid packet at end of run (47) [sender]\n`;
  check(false, 2, output);
  assert.throws(() => check(true, 2, output), /Invalid packet/);
  assert.throws(() => check(false, 2, vanished), { code: 'unavailable' });
});
