/** Decides which rule the verified claims of a token get. */
import { ShoalError } from '#lib/errors';
import { printable } from '#lib/text/printable';
import { hasEmail, isAddress, isExcluded, personName } from '#model/access/people';
import { type Role, roles } from '#model/access/roles';
import { type Rule, splitClaim } from '#model/access/trust';
import { type Account, hasClaim, valuesOf } from './account.ts';

export interface Choice {
  readonly account: Account;
  readonly rule: Rule;
  readonly others: readonly Rule[];
  readonly hasUncheckedRules?: boolean;
}

export function claimNamesOf(rules: readonly Rule[]): string[] {
  return [
    ...new Set(rules.flatMap(({ trust }) => trust.claims.map((one) => splitClaim(one).name))),
  ];
}

function unmetClaims({ trust }: Rule, { claims }: Account): string[] {
  return trust.claims
    .map(splitClaim)
    .filter(({ name, value }) => !valuesOf(claims, name).includes(value))
    .map(({ name }) => name);
}

/** What a rule makes of an ID token alone. Only if it is `undecided` can UserInfo matter. */
export function verdictOn(rule: Rule, account: Account): 'admits' | 'refuses' | 'undecided' {
  const { claims, person } = account;
  const unmet = unmetClaims(rule, account);
  if (isExcluded(rule.trust, person) || unmet.some((name) => hasClaim(claims, name))) {
    return 'refuses';
  }
  const needsAddress = !hasEmail(person) && rule.trust.excluded.some(isAddress);
  return unmet.length > 0 || needsAddress ? 'undecided' : 'admits';
}

function strongestFirst({ spec: a }: Rule, { spec: b }: Rule): number {
  const reach = (stacks: readonly string[]): number => stacks.length || Number.MAX_SAFE_INTEGER;
  return (
    roles.indexOf(b.role as Role) - roles.indexOf(a.role as Role) ||
    reach(b.stacks) - reach(a.stacks) ||
    (a.name < b.name ? -1 : 1)
  );
}

function claimText({ claims, person }: Account, name: string): string {
  const values = printable(valuesOf(claims, name).join(), 200);
  if (values !== '') return `${name}=${values}`;
  if (name !== 'email') return Object.hasOwn(claims, name) ? `nothing in ${name}` : `no ${name}`;
  return hasEmail(person) ? 'an email that the issuer has not verified' : 'no email';
}

/** Anybody with an account reads this, so it has no name of a rule and no value that one wants. */
function arrived(account: Account, rules: readonly Rule[]): string {
  const { claims } = account;
  const compared = claimNamesOf(rules).map((name) => {
    const text = claimText(account, name);
    if (name !== 'ref' || !hasClaim(claims, 'ref_path')) return text;
    // GitLab's `ref` is a bare name, which an admin should not copy into a rule.
    const better = ['ref_path', 'ref_protected'].map((one) => claimText(account, one));
    return `${text} (a branch or a tag: prefer ${better.join(' and ')})`;
  });
  const names = Object.keys(claims).filter((name) => claims[name] !== undefined);
  return `it has ${printable(compared.join(' and '), 600)}; its claims are ${printable(names.sort().join(', '), 600)}`;
}

/**
 * Rights of several rules are never added up: an operator of two stacks could give the secrets of one
 * to the other. `wanted` is the name of a rule, or empty. Throws `permission_denied`.
 */
export function chooseRule(rules: readonly Rule[], account: Account, wanted: string): Choice {
  const { person } = account;
  const matching = rules.filter((rule) => unmetClaims(rule, account).length === 0);
  const open = matching.filter(({ trust }) => !isExcluded(trust, person)).sort(strongestFirst);
  const rule = open.find(({ spec }) => wanted === '' || spec.name === wanted);
  if (rule !== undefined) return { account, rule, others: open.filter((one) => one !== rule) };
  const name = personName(person);
  const who = name === person.subject ? `subject ${name}` : name;
  if (open.length > 0) {
    const names = open.map(({ spec }) => spec.name).join(', ');
    throw new ShoalError(
      'permission_denied',
      `${who} cannot use rule ${printable(wanted, 64)}: choose one of ${names} with --rule`,
    );
  }
  // UserInfo is not asked about an excluded person, so a claim may be missing for that reason.
  const isBarred = rules.some(
    (one) =>
      isExcluded(one.trust, person) &&
      !unmetClaims(one, account).some((claim) => hasClaim(account.claims, claim)),
  );
  const why = isBarred ? 'an admin has excluded it' : arrived(account, rules);
  throw new ShoalError('permission_denied', `no rule accepts the login of ${who}: ${why}`);
}
