import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { orError, ShoalError, unlessCode } from './errors.ts';

const refusal = new ShoalError('unavailable', 'no leader');
const busy = Object.assign(new Error('busy'), { code: 'EBUSY' });
const throwing = (error: Error) => (): never => {
  throw error;
};

describe('errors', () => {
  it('unlessCode: success or a listed code → the result or undefined', async () => {
    assert.equal(await unlessCode(Promise.resolve(1), 'unavailable'), 1);
    for (const error of [refusal, busy]) {
      assert.equal(await unlessCode(Promise.reject(error), 'unavailable', 'EBUSY'), undefined);
    }
  });

  it('unlessCode: another code or none → rejects', async () => {
    for (const error of [refusal, busy, new Error('not_found')]) {
      await assert.rejects(unlessCode(Promise.reject(error), 'not_found'), error);
    }
  });

  it('orError: success or a ShoalError → returns it', () => {
    assert.deepEqual([() => 1, throwing(refusal)].map(orError), [1, refusal]);
  });

  it('orError: another error → throws', () => {
    assert.throws(() => orError(throwing(busy)), busy);
  });
});
