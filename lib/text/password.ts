/** Guesses whether a variable has a password. */

const passwordName =
  /(PASSWORD|PASSWD|SECRET|TOKEN|(^|_)(PASS|PWD|(API|ACCESS|PRIVATE|SECRET)_?KEY))$/i;
/** Switches, paths and templates, as in `MARIADB_RANDOM_ROOT_PASSWORD=1`. */
const harmlessValue = /^(|[01]|true|false|yes|no|\/.*|\{\{.*\}\})$/is;
const urlWithPassword = /^[a-z][\w+.:-]{0,30}:\/\/[^\s/:@]*:[^\s/@]+@/i;

export function isPassword(name: string, value: string): boolean {
  return urlWithPassword.test(value) || (passwordName.test(name) && !harmlessValue.test(value));
}
