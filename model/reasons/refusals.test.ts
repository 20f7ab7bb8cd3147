import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { isRefusedAs, refusedAs } from './refusals.ts';

test('refusals: an error with a code → the code decides; without one, the sentence', () => {
  const details = refusedAs('other-data');
  const coded = new ShoalError('aborted', 'update out of sequence', { details });
  assert.ok(isRefusedAs(coded, 'other-data') && !isRefusedAs(coded, 'out-of-sequence'));
  assert.ok(isRefusedAs(new Error(coded.message), 'out-of-sequence'));
});
