/** Validates rules and their providers. Both functions throw `invalid_argument`. */
import { printable } from '#lib/text/printable';
import { check } from '#model/access/roles';
import { splitClaim } from '#model/access/trust';
import type { ProviderSettings, Trust } from '#proto/gen/swarm';

const claimsMax = 20;
/** The list is searched for each request. */
const excludedMax = 100;
/** OpenID Connect allows a subject of this length. */
export const textCharsMax = 255;
const settingCharsMax = 2_048;
const caCharsMax = 32_768;
/** All tokens of an issuer can have the same values in these. */
const commonClaims = ['iss', 'aud', 'azp', 'email_verified'];

export function isShortText(text: unknown): text is string {
  return typeof text === 'string' && text.length <= textCharsMax && /^\P{C}+$/u.test(text);
}

function checkText(what: string, text: string): void {
  check(
    isShortText(text),
    `invalid ${what} "${printable(text, 80)}": want 1 to ${textCharsMax} printable characters`,
  );
}

export function validateTrust({ issuer, clientId, claims, excluded }: Trust): void {
  checkText('issuer', issuer);
  check(
    /^https:\/\/[^\s?#@]+$/.test(issuer) && URL.canParse(issuer),
    'invalid issuer: want https://HOST[/PATH], exactly as in the claim iss of its tokens',
  );
  checkText('client id', clientId);
  check(
    claims.length <= claimsMax && excluded.length <= excludedMax,
    `a rule has at most ${claimsMax} claims and ${excludedMax} excluded subjects`,
  );
  for (const subject of excluded) checkText('subject', subject);
  for (const claim of claims) {
    checkText('claim', claim);
    const { name, value } = splitClaim(claim);
    check(name !== '' && value !== '', `invalid claim "${claim}": want NAME=VALUE`);
  }
  check(
    claims.some((claim) => !commonClaims.includes(splitClaim(claim).name)),
    'a rule needs a claim that says who may log in, such as groups=ops: ' +
      'a public issuer signs tokens for everybody',
  );
}

export function validateProviderSettings(settings: ProviderSettings): void {
  const {
    caPem = '',
    clientSecret = '',
    scopes = '',
    redirectPort = 0,
    redirectHost = '',
  } = settings;
  check(caPem.length <= caCharsMax, `the issuer's CA has over ${caCharsMax} bytes`);
  for (const [what, text] of Object.entries({ 'client secret': clientSecret, scopes })) {
    check(
      text.length <= settingCharsMax && /^[ -~]*$/.test(text),
      `invalid ${what}: want one line of at most ${settingCharsMax} ASCII characters`,
    );
  }
  check(
    ['', '127.0.0.1', 'localhost'].includes(redirectHost),
    `invalid redirect host "${printable(redirectHost, 80)}": want 127.0.0.1 or localhost`,
  );
  check(redirectPort <= 65_535, `invalid redirect port ${redirectPort}: want at most 65535`);
}
