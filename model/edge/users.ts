/** Reads the users of a route from the secret that its service names. */

import { isShoalError, orError, ShoalError, unlessInvalid } from '#lib/errors';
import { sha256Hex } from '#lib/sha256';
import { printable } from '#lib/text/printable';
import {
  contentLines,
  type Doubt,
  doubtsAbout,
  type Line,
  unwrapped,
  valueDoubts,
} from '#lib/text/secret-text';
import { decodeText } from '#lib/text/text-file';
import type { SecretSpec } from '#proto/gen/swarm';
import { type SecretsView, secretNamed } from '../secrets/named.ts';
import type { ResourceView } from '../stored/stored-kind.ts';
import { routeAuthorityOf } from './certificates.ts';

export interface RouteUser {
  readonly name: string;
  readonly password: string;
}

/** Each node receives a digest for each user. */
export const usersMax = 200;
const nameLengthMax = 64;
const passwordLengthMax = 256;

/** What htpasswd, htdigest and similar tools write after the name. */
const hashes: readonly (readonly [RegExp, string])[] = [
  [/^\$+apr1\$/, 'an MD5 hash of htpasswd'],
  [/^\$+2[abxy]?\$/, 'a bcrypt hash'],
  [/^\$+[\w-]{1,20}[$,]/, 'a hash of crypt'],
  [/^\{[\w.-]{1,20}\}/, 'a hash with a scheme such as {SHA}'],
  [/^[^:]*:([\da-f]{32}|[\da-f]{64})$/, 'a hash of htdigest'],
  [
    /^([./a-z\d]{13}|_[./a-z\d]{19})($|[:,])/i,
    'a DES hash of crypt (if it is a password, make it one character longer)',
  ],
];

/** What lists of users for other proxies have. Each may also be a real name or password. */
const lineDoubts: readonly Doubt[] = [
  [/^[^:]*:.*[,;][ \w.@-]+:/, 'it is read as one user: write each user on a line of their own'],
  [/^(?:-\s|["'[{]|[^:]*=)/, 'all before the first colon is the name: write only NAME:PASSWORD'],
  [/^[^:]*:\s*JDJ[hi5]J/, 'it seems to have a hash in base64, and routes need the password itself'],
];

/** Removes quotes only if all lines have them. Otherwise a user could come to be listed twice. */
function userLines(data: Uint8Array, file: string): Line[] {
  const lines = contentLines(decodeText(data, file));
  const isQuoted = lines.every(({ text }) => /^(?:"[^"]*"|'[^']*')\s*$/.test(text));
  return isQuoted ? lines.map((line) => ({ ...line, text: unwrapped(line.text) })) : lines;
}

function userIn({ text }: Line): RouteUser {
  const [name = '', ...rest] = text.split(':');
  return { name: name.trim(), password: rest.join(':').trim() };
}

function lineProblem({ name, password }: RouteUser, earlier: readonly RouteUser[]): string {
  if (name === '' || password === '') return 'write NAME:PASSWORD';
  if (/[\p{Cc}\p{Cf}]/u.test(name + password)) return 'it has an invisible character';
  if (name.length > nameLengthMax) return `a name has at most ${nameLengthMax} characters`;
  const [, hash] =
    hashes.find(([form]) => form.test(password.replaceAll(/^['"]|['"]$/g, ''))) ?? [];
  if (hash !== undefined) {
    return `it has what looks like ${hash}, and routes need the password itself`;
  }
  if (password.length > passwordLengthMax) {
    return `the password has more than ${passwordLengthMax} characters`;
  }
  return earlier.some((one) => one.name === name) ? 'its user is listed twice' : '';
}

/** Throws `invalid_argument` with the line. `file` begins the message, which has no password. */
export function parseUsers(data: Uint8Array, file: string): RouteUser[] {
  const refuse = (reason: string): never => {
    throw new ShoalError('invalid_argument', `${file}${reason}`);
  };
  const users: RouteUser[] = [];
  for (const line of userLines(data, file)) {
    const user = userIn(line);
    const problem = lineProblem(user, users);
    if (problem !== '') refuse(`, line ${line.number}: ${problem}`);
    if (users.push(user) > usersMax) refuse(` has more than ${usersMax} users`);
  }
  return users.length > 0 ? users : refuse(' has no users: write one NAME:PASSWORD on each line');
}

/** Warns of lines that `parseUsers` accepts, but probably not as they are meant. */
export function usersWarnings({ annotations, data }: SecretSpec): string[] {
  const what = `secret ${annotations?.name}`;
  const lines = unlessInvalid(() => userLines(data, what)) ?? [];
  const passwords = lines.map((line) => ({ ...line, text: userIn(line).password }));
  return [...doubtsAbout(what, lines, lineDoubts), ...doubtsAbout(what, passwords, valueDoubts)];
}

/** Returns the users in the secret, or why there are none. */
export function usersIn(view: SecretsView, name: string): readonly RouteUser[] | string {
  const secret = secretNamed(view, name);
  if (secret === undefined) {
    return `secret ${printable(name, 100)} does not exist: create it with lines NAME:PASSWORD`;
  }
  if (secret.spec?.templating !== undefined) {
    return `secret ${name} is a template, which routes do not fill in: write the passwords into it`;
  }
  const users = orError(() => parseUsers(secret.spec?.data ?? new Uint8Array(0), `secret ${name}`));
  return isShoalError(users) ? users.message : users;
}

/**
 * Part of each digest of a password. All nodes get the digests, but only those that serve routes get
 * this key, so the others cannot try passwords. Empty until the swarm has its authority for routes.
 */
export function usersKeyOf(view: ResourceView): string {
  const authority = routeAuthorityOf(view);
  return authority === undefined ? '' : sha256Hex(`route users ${authority.keyPem}`);
}
