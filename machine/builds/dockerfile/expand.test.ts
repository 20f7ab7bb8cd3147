// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Dockerfiles spell variables this way.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { describe, test } from 'node:test';
import * as fc from 'fast-check';
import { unlimitedBudget } from '#lib/budget';
import { expand, expandDocument, type Scope } from './expand.ts';

function scopeOf(variables: Record<string, string>, escaper = '\\'): Scope {
  return { variables: new Map(Object.entries(variables)), escaper, budget: unlimitedBudget() };
}

describe('expand', () => {
  test('quotes, escapes and modifiers → what BuildKit gives', () => {
    const scope = scopeOf({ V: 'v1.2.3-rc', E: '', Q: '"$V"' });
    const cases = {
      ...{ '${V#v}': '1.2.3-rc', '${V##*.}': '3-rc', '${V%.*}': 'v1.2', '${V%%.*}': 'v1' },
      ...{ '${V/./_}': 'v1_2.3-rc', '${V//./_}': 'v1_2_3-rc', '${V/1*3/$V}': 'vv1.2.3-rc-rc' },
      ...{ '${U:-"a b"}': 'a b', '${E:-d}|${E-d}': 'd|', '${E:+d}|${E+d}': '|d', '${E?no}': '' },
      ...{ "${V:+'$V'}": '$V', '"q\\"r"': 'q"r', '\\$V': '$V', "'a\\b'": 'a\\b', '"a\\b"': 'a\\b' },
      ...{ $Q: '"$V"', a$: 'a$', $1a$$b: 'ab', '$V_$V/': 'v1.2.3-rc/', '${U#a}': '' },
    };
    for (const [word, wanted] of Object.entries(cases))
      assert.equal(expand(word, scope), wanted, word);
  });

  test('another escape character → a backslash is plain, but not in a here-document', () => {
    const scope = scopeOf({ A: 'a' }, '`');
    assert.equal(expand('c:\\$A`$A', scope), 'c:\\a$A');
    assert.equal(expandDocument('"$A" \'${A}\' \\$A \\\\ `$A', scope), '"a" \'a\' $A \\ `a');
  });

  test('any pattern → the same result as in bash', async () => {
    const textOf = (...chars: string[]): fc.Arbitrary<string> =>
      fc.string({ unit: fc.constantFrom(...chars), minLength: 1, maxLength: 5 });
    const operator = fc.constantFrom('#', '##', '%', '%%', '/', '//');
    const triples = fc.tuple(textOf('a', 'b', '.'), operator, textOf('a', 'b', '.', '*', '?'));
    const samples = await fc.sample(triples, { seed: 1, numRuns: 500 });
    const cases = samples.map(([value, how, pattern]) => ({
      value,
      word: `\${V${how}${pattern}${how.startsWith('/') ? '/X' : ''}}`,
    }));
    const script = cases.map(({ value, word }) => `V=${value}; echo "${word}"`).join('\n');
    const found = cases.map(({ value, word }) => `${expand(word, scopeOf({ V: value }))}\n`);
    assert.equal(found.join(''), execFileSync('bash', ['-c', script], { encoding: 'utf8' }));
  });
});
