/** Reads the secret of `stack follow --registry-secret`. Errors quote nothing of it. */
import { invalid } from '../errors.ts';
import { isObject } from '../objects.ts';
import {
  contentLines,
  doubtsAbout,
  type Line,
  unwrapped,
  valueDoubts,
} from '../text/secret-text.ts';

interface Auth {
  /** `USER:PASSWORD` in base64. */
  readonly auth: string;
  readonly identitytoken?: string;
}

type Entry = readonly [registry: string, Auth];

const lineForm = 'REGISTRY USER:PASSWORD';
const loginLine = /^((?:https?:\/\/)?(?:[\w.-]+|\[[\da-f:]+\])(?::\d+)?(?:\/\S*)?)\s+(\S.*)$/i;
const loginPair = /^[^\s:\uFFFD]+:\S/;

const encoded = (pair: string): string => Buffer.from(pair).toString('base64');
const decoded = (auth: string): string => Buffer.from(auth, 'base64').toString();

function loginIn({ text }: Line): { readonly registry: string; readonly pair: string } {
  const [, registry = '', login = ''] = loginLine.exec(unwrapped(text)) ?? [];
  return { registry, pair: unwrapped(login) };
}

function entryOfLine(line: Line): Entry {
  const { number } = line;
  const { registry, pair } = loginIn(line);
  if (!loginPair.test(pair)) throw invalid(`--registry-secret, line ${number}: want ${lineForm}`);
  return [registry.toLowerCase(), { auth: encoded(pair) }];
}

/** Returns none for the empty entry of a login that a credential helper holds. */
function entriesOf([registry, fields]: [string, unknown], index: number): Entry[] {
  const text = (key: string): string =>
    isObject(fields) && typeof fields[key] === 'string' ? fields[key] : '';
  // `echo USER:PASSWORD | base64` encodes a line end, too.
  const pair =
    decoded(text('auth')).replace(/\r?\n$/, '') || `${text('username')}:${text('password')}`;
  const identitytoken = text('identitytoken');
  if (identitytoken !== '') return [[registry, { auth: encoded(pair), identitytoken }]];
  if (pair === ':') return [];
  if (loginPair.test(pair)) return [[registry, { auth: encoded(pair) }]];
  throw invalid(
    `--registry-secret: entry ${index + 1} of "auths" needs "auth" with USER:PASSWORD in base64`,
  );
}

function entriesOfJson(text: string): Entry[] {
  let config: Record<string, unknown>;
  try {
    config = JSON.parse(text);
  } catch {
    throw invalid('--registry-secret begins like a config.json, but is not valid JSON');
  }
  const entries = Object.entries(isObject(config.auths) ? config.auths : {}).flatMap(entriesOf);
  if (entries.length === 0 && (config.credsStore || config.credHelpers)) {
    throw invalid(
      `--registry-secret leaves its passwords to a credential helper, which the swarm cannot ask: write lines ${lineForm} instead`,
    );
  }
  return entries;
}

/** Returns a `config.json` that has only `auths`. Throws `invalid_argument`. */
export function dockerConfigOf(secretText: string): string {
  const text = unwrapped(secretText);
  const entries = text.startsWith('{')
    ? entriesOfJson(text)
    : contentLines(secretText).map(entryOfLine);
  if (entries.length === 0) {
    throw invalid(
      `--registry-secret has no login: want lines ${lineForm}, or Docker's config.json with "auths"`,
    );
  }
  const auths = Object.fromEntries(entries);
  if (entries.some(([registry, { auth }]) => auths[registry]?.auth !== auth)) {
    throw invalid('--registry-secret has two logins for one registry: remove one');
  }
  return JSON.stringify({ auths });
}

/** Warns of passwords that `dockerConfigOf` accepts, but probably not as they are meant. */
export function loginWarnings(what: string, secretText: string): string[] {
  if (unwrapped(secretText).startsWith('{')) return [];
  const passwords = contentLines(secretText).map((line) => {
    const { pair } = loginIn(line);
    // Before a comment, the quotes around a whole login stay.
    return { ...line, text: /^["']/.test(pair) ? pair : pair.replace(/^[^:]*:/, '') };
  });
  return doubtsAbout(what, passwords, valueDoubts);
}

/** The texts to mask. `config` is a result of `dockerConfigOf`, or empty. */
export function passwordsIn(config: string): string[] {
  const auths: Record<string, Auth> = config === '' ? {} : JSON.parse(config).auths;
  return Object.values(auths)
    .flatMap(({ auth, identitytoken = '' }) => [
      auth,
      decoded(auth).replace(/^[^:]*:/, ''),
      identitytoken,
    ])
    .filter(Boolean);
}
