import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { reportedDamage } from '../backups/damage.ts';
import { isRefusedAs, refusedAs } from './refusals.ts';

test('refusals: an error with a code → the code decides; without one, the sentence', () => {
  const details = refusedAs('other-data');
  const coded = new ShoalError('aborted', 'update out of sequence', { details });
  assert.ok(isRefusedAs(coded, 'other-data') && !isRefusedAs(coded, 'out-of-sequence'));
  assert.ok(isRefusedAs(new Error(coded.message), 'out-of-sequence'));
});

test('refusals: an older node finds a damaged repository → the damage from its sentence', () => {
  const message = 'backup target t: the repository is damaged: files are missing; run "x" (pack 1)';
  const damage = reportedDamage(new ShoalError('failed_precondition', message));
  assert.deepEqual(damage, { kind: 'missing', detail: 'pack 1' });
});
