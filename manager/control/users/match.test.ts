/** Which rule a token gets. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { isExcluded, personName } from '#model/access/people';
import { hasRole, type Role, roles } from '#model/access/roles';
import type { Rule } from '#model/access/trust';
import { Trust, UserSpec } from '#proto/gen/swarm';
import { accountOf, valuesOf } from './account.ts';
import { chooseRule, verdictOn } from './match.ts';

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

test('any rules in any order → the same strongest one that has all claims and no exclusion', async () => {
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
        version: 1,
        spec: UserSpec.create({ name: `r${at}`, role }),
        trust: Trust.create({ claims: needs.map((one) => `groups=${one}`), excluded }),
      }),
    );
    const account = accountOf({ sub: 'ana', groups });
    for (const [at, { needs, role, excluded }] of rows.entries()) {
      const choose = (): string => chooseRule(rules, account, `r${at}`).rule.id;
      if (excluded.includes('ana') || needs.some((one) => !groups.includes(one))) {
        assert.throws(choose, { code: 'permission_denied' });
        continue;
      }
      assert.equal(choose(), String(at));
      const { rule } = chooseRule(rules, account, '');
      assert.ok(hasRole(rule.spec, role as Role));
      assert.equal(chooseRule(rules.toReversed(), account, '').rule, rule);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});

function ruleWith(claims: readonly string[], excluded: readonly string[] = []): Rule {
  const spec = UserSpec.create({ name: 'team', role: 'viewer' });
  return { id: 'r', version: 1, spec, trust: Trust.create({ claims, excluded }) };
}

test('token and info have different addresses → the verified one admits, and both exclude', () => {
  const verified = { sub: '7', email: 'ana@id.test', email_verified: true };
  const other = { sub: '7', email: 'bo@id.test' };
  for (const { claims, person } of [accountOf(other, verified), accountOf(verified, other)]) {
    assert.deepEqual(valuesOf(claims, 'email'), [verified.email]);
    for (const { email } of [verified, other]) assert.ok(isExcluded({ excluded: [email] }, person));
  }
});

test('an unverified address, wherever it is → excludes, and never admits', () => {
  const email = 'Ana@id.test';
  for (const [token, info] of [
    [{ email }, {}],
    [
      { email, email_verified: false },
      { email, email_verified: true },
    ],
    [{ email }, { email_verified: true }],
    [{ email_verified: true }, { email }],
    [{ preferred_username: email }, {}],
  ]) {
    const account = accountOf({ sub: '7', ...token }, info);
    const excluding = ruleWith(['sub=7'], ['ana@ID.test']);
    assert.throws(() => chooseRule([excluding], account, ''), /has excluded/);
    const admitting = ruleWith([`email=${email}`]);
    assert.throws(() => chooseRule([admitting], account, ''), /not verified|no email/);
  }
});

test('a rule wants a claim with the name of an inherited property → the account has none', () => {
  const account = accountOf({ sub: '7' });
  assert.throws(() => chooseRule([ruleWith(['constructor=x'])], account, ''), /no constructor/);
});

test('the name of a person → readable, with the subject unless verified, and it excludes', () => {
  for (const [claims, name] of [
    [{ email: 'ana@id.test', email_verified: true }, 'ana@id.test'],
    [{ email: 'ana@id.test', preferred_username: 'ana' }, 'ana@id.test~7'],
    [{ preferred_username: 'ana' }, 'ana~7'],
    [{ preferred_username: 'bo@id.test~8 ' }, '7'],
  ] as const) {
    const { person } = accountOf({ sub: '7', ...claims });
    const excluded = [`user:team/${name}`];
    assert.equal(personName(person), name);
    assert.ok(isExcluded({ excluded }, person));
    assert.ok(!isExcluded({ excluded }, accountOf({ sub: '77' }).person));
  }
});

test('a token alone → undecided only if it lacks what the rule or an exclusion needs', () => {
  for (const [rule, claims, verdict] of [
    [ruleWith(['g=a'], ['8']), { g: 'a' }, 'admits'],
    [ruleWith(['g=a']), {}, 'undecided'],
    [ruleWith(['g=a', 'h=b']), { g: [] }, 'refuses'],
    [ruleWith(['g=a'], ['7']), {}, 'refuses'],
    [ruleWith(['g=a'], ['bo@x']), { g: 'a', email: 'ana@x' }, 'admits'],
    [ruleWith(['g=a'], ['bo@x']), { g: 'a', preferred_username: 'ana@x' }, 'undecided'],
    [ruleWith(['email=ana@x']), { email: 'ana@x' }, 'undecided'],
    [ruleWith(['email=ana@x']), { email: 'ana@x', email_verified: false }, 'refuses'],
  ] as const) {
    assert.equal(verdictOn(rule, accountOf({ sub: '7', ...claims })), verdict);
  }
});
