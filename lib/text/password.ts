/** Guesses whether a variable has a password. */

const passwordName =
  /(PASSWORD|PASSWD|SECRET|TOKEN|(^|_)(PASS|PWD?|(API|ACCESS|PRIVATE|SECRET)_?KEY))$/i;
/** Switches, paths and templates, as in `MARIADB_RANDOM_ROOT_PASSWORD=1`. */
const harmlessValue = /^(|[01]|true|false|yes|no|\/.*|\{\{.*\}\})$/is;
const urlWithPassword = /^[a-z][\w+.:-]{0,30}:\/\/[^\s/:@]*:([^\s/@]+)@/i;

export function isPassword(name: string, value: string): boolean {
  return urlWithPassword.test(value) || (passwordName.test(name) && !harmlessValue.test(value));
}

/**
 * Returns the values to mask. It leaves out one that is part of an `ordinary` text, such as `postgres`
 * beside that image: its mask would garble the output, and give the password away.
 */
export function passwordsAmong(
  variables: Iterable<readonly [name: string, value: string]>,
  ordinary: readonly string[],
): string[] {
  const readable = ['password', 'token', ...ordinary].join('\0');
  return [...variables]
    .filter(([name, value]) => isPassword(name, value))
    .map(([, value]) => urlWithPassword.exec(value)?.[1] ?? value)
    .filter((value) => !readable.includes(value));
}
