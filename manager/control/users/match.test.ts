/** Which rule a token gets. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { Trust, UserSpec } from '#proto/gen/swarm';
import { hasRole, type Role, roles } from '#proto/model/access/roles';
import type { Rule } from '#proto/model/access/trust';
import { chooseRule, valuesOf } from './match.ts';

test('values: lists, numbers, paths and addresses → exact texts', () => {
  const claims = { id: 4711, big: 2 ** 53, realm: { roles: ['a', {}] }, 'x.y': true, email: 'a@b' };
  const names = ['id', 'big', 'realm.roles', 'x.y', 'realm', 'constructor.name', 'email'];
  assert.deepEqual(
    names.map((name) => valuesOf(claims, name).join()),
    ['4711', '', 'a', 'true', '', '', ''],
  );
  assert.deepEqual(valuesOf({ ...claims, email_verified: 'false' }, 'email'), []);
  assert.deepEqual(valuesOf({ ...claims, email_verified: true }, 'email'), ['a@b']);
});

test('any rules in any order → the same strongest one that has all claims and no exclusion', () => {
  const some = fc.subarray(['a', 'ab', 'B'], { minLength: 1 });
  const row = fc.record({
    needs: some,
    role: fc.constantFrom(...roles),
    excluded: fc.subarray(['ana', 'an']),
  });
  const property = fc.property(fc.array(row), some, (rows, groups) => {
    const rules = rows.map(
      ({ needs, role, excluded }, at): Rule => ({
        id: String(at),
        spec: UserSpec.create({ name: `r${at}`, role }),
        trust: Trust.create({ claims: needs.map((one) => `groups=${one}`), excluded }),
      }),
    );
    const claims = { sub: 'ana', groups };
    for (const [at, { needs, role, excluded }] of rows.entries()) {
      const choose = (): string => chooseRule(rules, claims, `r${at}`).rule.id;
      if (excluded.includes('ana') || needs.some((one) => !groups.includes(one))) {
        assert.throws(choose, { code: 'permission_denied' });
        continue;
      }
      assert.equal(choose(), String(at));
      const { rule } = chooseRule(rules, claims, '');
      assert.ok(hasRole(rule.spec, role as Role));
      assert.equal(chooseRule(rules.toReversed(), claims, '').rule, rule);
    }
  });
  fc.assert(property, { seed: 1, numRuns: 50 });
});
