import assert from 'node:assert/strict';
import { test } from 'node:test';
import { failureOf, isMissingRepository, isVainRetry, unreadFileIn } from './failure.ts';
import { withoutStorageDetail } from './problems.ts';
import { exitWith, repositoryAt } from './testing/fixtures.ts';

const repository = repositoryAt('rest:http://r.test/');
const retry = 'Stat(<config/0000000000>) returned error, retrying after 1.2s: ';
const noConfig = (reason: string): string =>
  `Fatal: unable to open config file: ${reason}\nIs there a repository at the following location?`;

test('failure: the messages of restic 0.14 and 0.18 → a code and plain words', () => {
  const cases: readonly (readonly [string, string, RegExp])[] = [
    ['Fatal: wrong password or no key found', 'permission_denied', /password does not open/],
    [
      '{"message_type":"exit_error","code":12,"message":"Fatal: wrong password or no key found"}',
      'permission_denied',
      /password does not open/,
    ],
    [noConfig('<config/> does not exist'), 'failed_precondition', /no repository/],
    [`${retry}Stat: The specified bucket does not exist`, 'failed_precondition', /no repository/],
    [
      noConfig('Stat: The access key ID you provided does not exist'),
      'permission_denied',
      /refuses/,
    ],
    [noConfig('unexpected HTTP response (401): 401 Unauthorized'), 'permission_denied', /refuses/],
    [noConfig('dial tcp: lookup r.test: no such host'), 'unavailable', /cannot be reached/],
    [noConfig('x509: certificate signed by unknown authority'), 'permission_denied', /not trusted/],
    ['subprocess ssh: Host key verification failed.', 'permission_denied', /ssh-keyscan/],
    [`${retry}connection reset\nFatal: no space left on device`, 'resource_exhausted', /is full/],
    [
      'Fatal: Fatal: odd \x1b[2J\nmain.run\n\tmain.go:1',
      'unavailable',
      /failed \(odd \\u001b\[2J\)$/,
    ],
  ];
  for (const [text, code, message] of cases) {
    const error = failureOf(exitWith(text), repository, (line) => line);
    assert.match(error.message, message);
    assert.equal(error.code, code, text);
    assert.doesNotMatch(withoutStorageDetail(`uploading (1 of 2): ${error.message}`), /r\.test/);
    // Only then may a repository be created.
    assert.equal(isMissingRepository(exitWith(text)), code === 'failed_precondition', text);
  }
});

test('failure: stalled or killed → says so, without credentials', () => {
  const hide = (line: string): string => line.replace('hush', '***');
  const stalled = failureOf(exitWith(`${retry}500 hush`, { stop: 'stalled' }), repository, hide);
  assert.match(stalled.message, /^backup target offsite: .* keeps failing \(500 \*\*\*\)$/);
  assert.match(failureOf(exitWith('', { code: undefined }), repository, hide).message, /killed/);
});

test('failure: a refused request → not repeated; a lost connection → repeated', () => {
  assert.equal(isVainRetry(`${retry}Stat: Access Denied.`), true);
  assert.equal(isVainRetry(`${retry}connect: connection refused`), false);
});

test('failure: a file that was left out → its path and reason, in each version', () => {
  const line = (error: object, during = 'archival'): string =>
    JSON.stringify({ message_type: 'error', error, during, item: 'f' });
  assert.deepEqual(unreadFileIn(line({ Err: 5 })), { path: 'f', reason: 'input/output error' });
  assert.deepEqual(unreadFileIn(line({ message: 'why' })), { path: 'f', reason: 'why' });
  assert.deepEqual(unreadFileIn(line({})), { path: 'f', reason: '' });
  assert.equal(unreadFileIn(line({}, 'scan')), undefined);
});
