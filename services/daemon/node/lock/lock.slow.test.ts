import { test } from 'node:test';
import { checkCrashes } from './testing/crashes.ts';

test('node lock: crashes at any step of any changes → the previous or the current key opens everything', () =>
  checkCrashes({ numRuns: 40 }));
