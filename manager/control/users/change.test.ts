/** Which logins work after any history of changes to a rule. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { callerBy, loginOfUri, uriOfLogin } from '#model/access/callers';
import { DashboardSession, EndedLogins, Principal, Trust, User, UserSpec } from '#proto/gen/swarm';
import { runs } from '#test/support/runs';
import { accountOf } from './account.ts';
import { changeTrust, cutoffsMax } from './change.ts';

/** `names` are the exclusions that mean the person. Only UserInfo has the last one's address. */
const people = [
  { token: { sub: '1', email: 'a@x', email_verified: true }, names: ['1', 'A@x', 'team/a@x'] },
  { token: { sub: '2', email: 'b@x' }, names: ['2', 'b@x', 'user:team/b@x~2'] },
  { token: { sub: '3' }, names: ['3', 'c@x'] },
];
const spec = UserSpec.create({ name: 'team', role: 'viewer' });

type Form = 'certificate' | 'session' | 'certificate of 0.5.0';

interface Login {
  readonly principal: Principal;
  readonly names: readonly string[];
  hasEnded: boolean;
}

/** The principal as a manager reads it from what the client shows. */
function carried(principal: Principal, form: Form): Principal {
  if (form === 'session') {
    const bytes = DashboardSession.encode(DashboardSession.create({ principal }));
    return must(DashboardSession.decode(bytes).principal, 'it was encoded');
  }
  const uri = uriOfLogin({ principal, contextName: 'prod', isPipeline: false });
  const shown =
    form === 'certificate' ? uri : uri.replace(/&(version|username|unverified)=[^&]*/g, '');
  return must(loginOfUri(shown), 'it has the prefix').principal;
}

function works(trust: Trust, principal: Principal): boolean {
  const stored = User.decode(User.encode(User.create({ spec, trust })));
  return typeof callerBy(stored, principal) !== 'string';
}

function loginsBy({ generation }: Trust, ruleVersion: number, form: Form): Login[] {
  return people.map(({ token, names }) => {
    const principal = { ...accountOf(token).person, userId: 'r', generation, ruleVersion };
    return { principal: carried(principal, form), names, hasEnded: false };
  });
}

function isMeant({ excluded }: Trust, { names }: Login): boolean {
  return names.some((name) => excluded.includes(name));
}

function check(trust: Trust, login: Login, endsAll: boolean): void {
  const { principal } = login;
  const isWorking = works(trust, principal);
  const hasAddress = principal.email !== '' || principal.unverifiedEmails.length > 0;
  if (login.hasEnded || endsAll || isMeant(trust, login)) assert.ok(!isWorking, 'it must end');
  else if (hasAddress) assert.ok(isWorking, 'the login of a colleague must go on');
  login.hasEnded = !isWorking;
}

const rarely = fc.constantFrom(false, false, false, false, false, true);
const step = fc.record({
  excluded: fc.subarray(
    people.flatMap(({ names }) => names),
    { maxLength: 2 },
  ),
  claims: rarely.map((isNarrow) => (isNarrow ? ['g=a', 'h=b'] : ['g=a'])),
  form: fc.constantFrom('certificate', 'session'),
});

test('any changes of a rule → an ended login never works again, and all others go on', async () => {
  const storedByRelease = fc.subarray(['A@x', '2', '3']);
  const property = fc.property(storedByRelease, fc.array(step), (excluded, steps) => {
    let trust = Trust.create({ claims: ['g=a'], excluded, generation: 'first' });
    const logins = loginsBy(trust, 0, 'certificate of 0.5.0');
    for (const login of logins) check(trust, login, false);
    for (const [index, { form, ...wanted }] of steps.entries()) {
      const version = index + 1;
      const fresh = loginsBy(trust, version, form).filter((one) => !isMeant(trust, one));
      for (const { principal } of fresh) assert.ok(works(trust, principal), 'a new login works');
      logins.push(...fresh);
      const generation = `after ${version}`;
      const mayEndAll = wanted.claims.length > trust.claims.length;
      trust = changeTrust(trust, wanted, { version, generation }).trust;
      for (const login of logins) check(trust, login, mayEndAll && trust.generation === generation);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: runs(2_000) });
});

test('more lifted exclusions than a rule remembers → all logins end, and the list is empty', () => {
  const excluded = Array.from({ length: cutoffsMax }, (_, index) => String(index));
  const facts = { version: 1, generation: 'new' };
  const full = changeTrust(Trust.create({ excluded }), { claims: [], excluded: ['last'] }, facts);
  assert.equal(full.ended, EndedLogins.ONLY_EXCLUDED);
  const { trust, ended } = changeTrust(full.trust, { claims: [], excluded: [] }, facts);
  assert.equal(ended, EndedLogins.ALL_FOR_LIMIT);
  assert.deepEqual(trust.cutoffs, []);
  assert.ok(!works(trust, Principal.create({ subject: '0' })));
});
