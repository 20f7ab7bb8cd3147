import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { editsOf, loadMutants, mutate } from './mutant.ts';
import { search } from './search.ts';

const root = join(import.meta.dirname, '../..');

describe('mutants', () => {
  it('each mutant → its text occurs exactly once in the current source', async () => {
    for (const { path, apply } of (await loadMutants()).flatMap(editsOf)) {
      const source = readFileSync(join(root, path), 'utf8');
      assert.notEqual(apply(source), source);
    }
  });

  it('names → unique, and at least 20 of them', async () => {
    const mutants = await loadMutants();
    assert.equal(new Set(mutants.map(({ name }) => name)).size, mutants.length);
    assert.ok(mutants.length >= 20);
  });

  it('text missing, twice, or unchanged → refused', () => {
    const mutant = { name: 'm', by: 'raft', path: 'p', search: 'a', replace: 'b' } as const;
    assert.equal(mutate(mutant, '-a-'), '-b-');
    assert.throws(() => mutate(mutant, '---'), /0 times in p/);
    assert.throws(() => mutate(mutant, 'a-a'), /2 times in p/);
    assert.throws(() => mutate({ ...mutant, replace: 'a' }, '-a-'), /changes nothing/);
  });

  it('search: a seed that fails without the mutant, too → it does not count', async () => {
    const failing = (seeds: readonly number[]) => async (seed: number) =>
      seeds.includes(seed) ? `rule ${seed}` : undefined;
    const runs = { mutated: failing([11, 13]), plain: failing([11]) };
    assert.deepEqual(await search(10, 4, runs), {
      found: { seed: 13, violation: 'rule 13' },
      spoiled: [11],
    });
    assert.deepEqual(await search(10, 3, runs), { found: undefined, spoiled: [11] });
  });
});
