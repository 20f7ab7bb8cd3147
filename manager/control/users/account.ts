/** Reads what an issuer says about an account, in an ID token and at its UserInfo endpoint. */
import { own } from '#lib/objects';
import { type Claims, invalidToken } from '#lib/oidc/tokens';
import type { Person } from '#model/access/people';
import { isShortText, textCharsMax } from './validate-trust.ts';

export interface Account {
  readonly claims: Claims;
  readonly person: Person;
}

function fieldOf(object: unknown, name: string): unknown {
  return object instanceof Object ? own(object as Claims, name) : undefined;
}

/** The value, or the items of a list. If no claim has the name, it is read as a dotted path. */
export function valuesOf(claims: Claims, name: string): string[] {
  // At many issuers, people can type in any address.
  if (name === 'email' && !valuesOf(claims, 'email_verified').includes('true')) return [];
  return [fieldOf(claims, name) ?? name.split('.').reduce(fieldOf, claims)]
    .flat()
    .filter((one) => ['string', 'boolean'].includes(typeof one) || Number.isSafeInteger(one))
    .map(String);
}

/** Whether the claim is there, so that UserInfo would not change it. */
export function hasClaim(claims: Claims, name: string): boolean {
  const key = name === 'email' ? 'email_verified' : name;
  return fieldOf(claims, key) !== undefined || valuesOf(claims, key).length > 0;
}

/** Where both have a claim, the token's counts. Throws `unauthenticated`. */
export function accountOf(token: Claims, info: Claims = {}): Account {
  if (!isShortText(token.sub)) {
    throw invalidToken(`its subject must have 1 to ${textCharsMax} printable characters`);
  }
  // One source must not vouch for the address in the other.
  const source = [token, info].find((one) => hasClaim(one, 'email'));
  const claims = { ...info, ...token };
  if (source !== undefined) claims.email = source.email;
  const email = valuesOf(claims, 'email').find(isShortText) ?? '';
  const given = [token, info].flatMap((one) => [one.email].flat().find(isShortText) ?? []);
  const person = {
    subject: token.sub,
    email,
    unverifiedEmails: [...new Set(given)].filter((one) => one !== email),
    username: valuesOf(claims, 'preferred_username').find(isShortText) ?? '',
  };
  return { claims, person };
}
