import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { groupsOf, shareOf, type TestFile } from './test-groups.ts';

const files: readonly TestFile[] = [
  { name: 'a/one.slow.test.ts', isShortened: false },
  { name: 'a/plain.test.ts', isShortened: false },
  { name: 'a/two.slow.test.ts', isShortened: true },
  { name: 'b/property.test.ts', isShortened: true },
];
const slowOfA = { files: ['a/one.slow.test.ts', 'a/two.slow.test.ts'], isSlow: true };
const slowOfB = { files: ['b/property.test.ts'], isSlow: true };

describe('groups of test files', () => {
  it('fast → one group, with the short form of the property tests', () => {
    assert.deepEqual(groupsOf(files, 'fast', 2), [
      { files: ['a/plain.test.ts', 'b/property.test.ts'], isSlow: false },
    ]);
  });

  it('fast, with files of the services → these get a second group', () => {
    const name = 'services/api.test.ts';
    const groups = groupsOf([...files, { name, isShortened: false }], 'fast', 2);
    assert.deepEqual(groups.slice(1), [{ files: [name], isSlow: false }]);
  });

  it('slow, more groups allowed than there are folders → one group per folder', () => {
    assert.deepEqual(groupsOf(files, 'slow', 3), [slowOfA, slowOfB]);
  });

  it('all → each file once, the property tests in full', () => {
    assert.deepEqual(groupsOf(files, 'all', 2), [
      slowOfA,
      slowOfB,
      { files: ['a/plain.test.ts'], isSlow: false },
    ]);
  });

  it('a file named in full → runs in the other scope, too', () => {
    const [slow, plain] = [files.slice(0, 1), files.slice(1, 2)];
    assert.deepEqual(groupsOf(slow, 'fast', 2, ['a/one.slow.test.ts']), [
      { files: ['a/one.slow.test.ts'], isSlow: false },
    ]);
    assert.deepEqual(groupsOf(plain, 'slow', 2, ['a/plain.test.ts']), [
      { files: ['a/plain.test.ts'], isSlow: true },
    ]);
  });
});

describe('shards of test files', () => {
  it('two shards → each file is in one, with the others of its folder', () => {
    const names = files.map(({ name }) => name);
    assert.deepEqual(
      [1, 2].map((number) => shareOf(names, { number, count: 2 })),
      [names.slice(0, 3), names.slice(3)],
    );
  });
});
