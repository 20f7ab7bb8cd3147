import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parentOf } from '../process-identity.ts';
import { withUnshared } from './unshare.ts';

const skip = process.platform !== 'linux' && 'needs Linux';
/** Without options, unshare(1) needs no privileges. */
const shellOfUse = (): Promise<number> => withUnshared([], async (pid) => parentOf(pid));

test('unshare: uses in turn → one shell; at the same time → one each', { skip }, async () => {
  const first = await shellOfUse();
  assert.equal(await shellOfUse(), first);
  assert.equal(new Set(await Promise.all([shellOfUse(), shellOfUse()])).size, 2);
});

test('unshare: the program or the work fails → that error, and the next use works', {
  skip,
}, async () => {
  await assert.rejects(
    withUnshared(['--no-such-option'], () => assert.fail()),
    {
      code: 'unavailable',
      message: /no-such-option/,
    },
  );
  await assert.rejects(
    withUnshared([], () => Promise.reject(new Error('of the work'))),
    /of the work/,
  );
  assert.ok((await shellOfUse()) > 1);
});

test('unshare: the program never answers → an error at the deadline', { skip }, async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  // With these words, unshare(1) runs a shell that only waits for input.
  const making = withUnshared(['sh', '-s'], () => assert.fail());
  t.mock.timers.runAll();
  t.mock.timers.reset();
  await assert.rejects(making, { code: 'unavailable', message: 'unshare did not answer' });
});
