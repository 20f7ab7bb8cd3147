import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { blame, type Path } from './blame.ts';

const nodes = ['a', 'b', 'c', 'd', 'e'];
const allPaths = nodes.flatMap((one) =>
  nodes.filter((other) => other !== one).map((other): Path => [one, other]),
);

function faultyOf(paths: readonly Path[], listed: readonly string[] = []): string[] {
  return [...blame(paths, (id) => listed.includes(id)).keys()].sort();
}

test('blame: any reports → each failing path has an end at fault, whatever their order', async () => {
  await fc.assert(
    fc.property(fc.shuffledSubarray(allPaths), fc.subarray(nodes), (paths, listed) => {
      const faulty = faultyOf(paths, listed);
      assert.deepEqual(faultyOf([...paths].sort(), listed), faulty);
      for (const ends of paths) assert.ok(ends.some((end) => faulty.includes(end)));
    }),
    { numRuns: 50 },
  );
});

test('blame: up to three of five nodes are cut off → exactly those, whichever were listed', async () => {
  await fc.assert(
    fc.property(fc.subarray(nodes, { maxLength: 3 }), fc.subarray(nodes), (cut, listed) => {
      const paths = allPaths.filter((ends) => ends.some((end) => cut.includes(end)));
      assert.deepEqual(faultyOf(paths, listed), cut);
    }),
    { numRuns: 50 },
  );
});
