import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Budget } from './budget.ts';

const limits = { subject: 'the parts', stepsMax: 10, bytesMax: 100, advice: 'use fewer' };

describe('Budget', () => {
  it('charges add up → the first one over a limit is refused with that limit', () => {
    const budget = new Budget(limits);
    for (let count = 0; count < 10; count++) {
      budget.chargeSteps(1);
      budget.chargeBytes(10);
    }
    assert.throws(() => budget.chargeSteps(1), {
      code: 'invalid_argument',
      message: 'the parts need more than 10 steps: use fewer',
    });
    assert.throws(() => budget.chargeBytes(1), /the parts expand to more than 100 bytes/);
    assert.deepEqual(budget.used, { steps: 10, bytes: 100 });
  });

  it('a negative, infinite or undefined amount → refused', () => {
    for (const amount of [-1, Number.NaN, Number.POSITIVE_INFINITY]) {
      assert.throws(() => new Budget(limits).chargeBytes(amount), /more than 100 bytes/);
    }
  });
});
