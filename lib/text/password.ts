/** Guesses whether a variable has a password. */

const passwordName =
  /(PASSWORD|PASSWD|SECRET|TOKEN|(^|_)(PASS|PWD?|(API|ACCESS|PRIVATE|SECRET)_?KEY))$/i;
/** Switches, paths and templates, as in `MARIADB_RANDOM_ROOT_PASSWORD=1`. */
const harmlessValue = /^(|[01]|true|false|yes|no|\/.*|\{\{.*\}\})$/is;
const urlWithPassword = /^[a-z][\w+.:-]{0,30}:\/\/[^\s/:@]*:([^\s/@]+)@/i;

/** A needless mask costs little, so masks take more names and forms for passwords. */
const passwordWord = /(PASS(WORD|WD|PHRASE)?|SECRET|TOKEN|KEY|(^|_)(PWD?|AUTH|CREDENTIALS?))(_|$)/i;
const describingWord =
  /_(FILE|PATH|DIR|UR[IL]|HOST|PORT|USER|NAME|ID|TYPE|MODE|METHOD|HEADER|PREFIX|LENGTH|TTL)$/i;
/** As in the query of a URL, or in a connection string. */
const passwordField = /\b(?:password|pwd|secret|token)=([^\s&;]+)/gi;

export function isPassword(name: string, value: string): boolean {
  return urlWithPassword.test(value) || (passwordName.test(name) && !harmlessValue.test(value));
}

/** The parts of a variable's value that may be passwords. */
export function passwordsIn(name: string, value: string): string[] {
  const inUrl = urlWithPassword.exec(value)?.slice(1) ?? [];
  const inFields = Array.from(value.matchAll(passwordField), ([, field = '']) => field);
  const isNamed =
    passwordName.test(name) || (passwordWord.test(name) && !describingWord.test(name));
  const isWhole = isNamed && inUrl.length === 0 && !harmlessValue.test(value);
  return [...(isWhole ? [value] : []), ...inUrl, ...inFields];
}

/**
 * Leaves out a password that is part of an `ordinary` text, such as `postgres` beside that image:
 * its mask would garble the output, and give the password away.
 */
export function unlessOrdinary(
  passwords: readonly string[],
  ordinary: readonly string[],
): string[] {
  const readable = ['password', 'token', ...ordinary].join('\0');
  return passwords.filter((value) => !readable.includes(value));
}

/** Returns the values to mask. */
export function passwordsAmong(
  variables: Iterable<readonly [name: string, value: string]>,
  ordinary: readonly string[],
): string[] {
  const passwords = [...variables].flatMap(([name, value]) => passwordsIn(name, value));
  return unlessOrdinary(passwords, ordinary);
}
