import assert from 'node:assert/strict';
import { test } from 'node:test';
import { publishedData } from '../../support/published-data.ts';
import { checkHistories } from './run.ts';

const { folder, skip } = publishedData('porcupine');

test('published histories: all except the longest → published verdict', { skip }, () => {
  // Histories with fifty clients on ten keys take seconds; `npm run lin` includes them.
  const isWanted = (name: string): boolean => !name.includes('c50-ok');
  const results = [...checkHistories(folder, () => ({ stepsMax: 5_000_000 }), isWanted)];
  assert.ok(results.length > 0, 'there are histories');
  const wrong = results.filter(({ verdict, expected }) => verdict !== expected);
  assert.deepEqual(
    wrong.map(({ name, verdict }) => `${name}: ${verdict}`),
    [],
  );
});
