import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { CopyJson } from '../api-types/copies.ts';
import { expiryText } from './copy-text.ts';

test('expiry of a copy: hours that are left → the nearest number of days, or hours below two', () => {
  const texts = [71.4, 47, 20 * 24].map((hours) => {
    const ExpiresAt = new Date(hours * 3_600_000).toISOString();
    return expiryText({ Phase: 'ready', Drill: false, ExpiresAt } as CopyJson, 0);
  });
  assert.deepEqual(texts, ['in 3 days', 'in 47 hours', 'in 20 days']);
});
