import assert from 'node:assert/strict';
import { test } from 'node:test';
import { publishedData } from '../support/published-data.ts';
import { runCorpus } from './corpus.ts';

const { folder, skip } = publishedData('etcd-raft');

test('corpus: published Raft files → every case passes', { skip }, () => {
  const results = runCorpus(folder);
  assert.ok(results.length > 0);
  const failures = results.filter(({ failed }) => failed > 0);
  assert.deepEqual(
    failures.map(({ name, first }) => `${name}: ${first?.text}`),
    [],
  );
});
