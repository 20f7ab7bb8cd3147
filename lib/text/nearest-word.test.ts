import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nearestWord } from './nearest-word.ts';

test('nearest word: a typo, or other case and punctuation → the word; another word → none', () => {
  const known = ['dns', 'log-opts', 'log-driver', 'registry-mirrors'];
  const found = ['logDriver', 'log-opt', 'registry-mirors', 'DNS', 'mtu', ''].map((word) =>
    nearestWord(word, known),
  );
  assert.deepEqual(found, [
    'log-driver',
    'log-opts',
    'registry-mirrors',
    'dns',
    undefined,
    undefined,
  ]);
});
