/** The URL of a Git repository and the credentials for it. Errors quote neither. */
import { unescape as decoded } from 'node:querystring';
import { invalid } from '../errors.ts';
import { knownHost, needsPassphrase } from '../restic/credentials.ts';
import { assignmentIn, contentLines, unwrapped } from '../text/secret-text.ts';

/** The texts that the transport does not use are empty. */
export interface Remote {
  readonly url: string;
  readonly username: string;
  readonly token: string;
  /** The authorities to trust, in PEM. */
  readonly certificates: string;
  readonly privateKey: string;
  readonly knownHosts: string;
}

/** No part begins with a dash, which ssh would read as an option. */
const host = String.raw`([a-z\d][\w.-]*|\[[\da-f:]+\])`;
const user = String.raw`\w[\w.-]*@`;
const port = String.raw`(:[1-9]\d{0,4})?`;
const path = String.raw`[\w~/.@%][\w~/.%+@()-]*`;
const httpsUrl = new RegExp(String.raw`^https://(\w([\w.+-]|%40)*@)?${host}${port}/${path}$`, 'i');
const sshUrl = new RegExp(`^(ssh://${user}${host}${port}/|${user}${host}:(?!//))${path}$`, 'i');
const pemBlock = /^-----BEGIN ([A-Z\d ]+)-----$.*?^-----END \1-----$/gms;
/** Some forges take a token in place of the user, but every viewer can read the URL. */
const tokenAsUser = /^https:\/\/((gh[a-z]_|github_pat_|gl[a-z]+-)[\w.-]{20,}|[\w-]{40,})@/i;

/** Throws `invalid_argument`. */
export function transportOf(url: string): 'https' | 'ssh' {
  if (httpsUrl.test(url) && URL.canParse(url) && !tokenAsUser.test(url)) return 'https';
  if (sshUrl.test(url)) return 'ssh';
  throw invalid(
    'invalid URL of a repository: want https://HOST/PATH, ssh://USER@HOST/PATH or USER@HOST:PATH. ' +
      'Write a space as %20. Pass a token with --git-secret',
  );
}

/** The name to send with a token that comes without one. */
function userFor({ hostname, username }: URL, token: string): string {
  // GitHub wants this name beside the token of an app.
  if (hostname !== 'bitbucket.org') return decoded(username) || 'x-access-token';
  // Bitbucket's URLs name the person who copies them, which suits only that person's own tokens.
  if (!/^AT(AT|BB)/.test(token)) return 'x-token-auth';
  return decoded(username) || 'x-bitbucket-api-token-auth';
}

/** Returns the user, which may be empty, and the token. */
function loginIn(line: string, url: URL): readonly [string, string] {
  if (/^https?:\/\//i.test(line)) {
    const stored = line.replace(/%3a(?=\d+(\/|$))/i, ':');
    const { host, username = '', password } = URL.canParse(stored) ? new URL(stored) : {};
    if (host !== url.host || !(username || password)) {
      throw invalid(
        'the URL in --git-secret must be https://USER:TOKEN@HOST, with the host of --git',
      );
    }
    return password ? [decoded(username), decoded(password)] : ['', decoded(username)];
  }
  // A token may have an equal sign, too, so only a telling name makes it a variable.
  const { name = '', value } = assignmentIn(line) ?? {};
  const isVariable = /^([a-z]+_)*(token|pat|password|secret)$/i.test(name);
  if (isVariable && !value)
    throw invalid('the variable in --git-secret needs a token as its value');
  const login = (isVariable && value) || line;
  const colon = login.indexOf(':');
  return [login.slice(0, Math.max(colon, 0)), login.slice(colon + 1)];
}

function httpsLogin(
  url: URL,
  blocks: readonly string[],
  lines: readonly string[],
): Partial<Remote> {
  const [username, token] = loginIn(lines[0] ?? '', url);
  const hasKey = blocks.some((block) => !block.startsWith('-----BEGIN CERTIFICATE-'));
  if (hasKey || lines.length > 1 || !/^[!-~]*$/.test(username + token)) {
    const forKey = hasKey ? '. A key needs the ssh URL of the repository' : '';
    throw invalid(
      `for HTTPS, --git-secret has a line TOKEN or USER:TOKEN, and any certificates in PEM${forKey}`,
    );
  }
  return { username: username || userFor(url, token), token, certificates: blocks.join('\n') };
}

function sshProblem(blocks: readonly string[], lines: readonly string[]): string | undefined {
  if (!blocks.some((block) => block.endsWith('PRIVATE KEY-----')))
    return 'the private key is missing';
  if (blocks.length > 1) return 'it has several keys or certificates';
  if (!lines.some((line) => knownHost.test(line))) return 'these lines are missing';
  return lines.every((line) => knownHost.test(line)) ? undefined : 'it has other lines, too';
}

function sshLogin(blocks: readonly string[], lines: readonly string[]): Partial<Remote> {
  const [key = ''] = blocks;
  const problem = sshProblem(blocks, lines);
  if (problem !== undefined) {
    throw invalid(
      `for ssh, --git-secret needs a private key, and the lines that "ssh-keyscan HOST" prints: ${problem}`,
    );
  }
  if (needsPassphrase(key.split('\n'))) {
    throw invalid('the key in --git-secret has a passphrase: remove that with "ssh-keygen -p"');
  }
  return { privateKey: key, knownHosts: lines.join('\n') };
}

/** `secret` is empty for a public repository. Throws `invalid_argument`. */
export function remoteOf(url: string, secret: string): Remote {
  // A file that is appended to one without a last line end begins in the middle of a line.
  const parted = secret
    .replace(/-----END [A-Z\d ]+-----(?!["'])/g, '$&\n')
    .replace(/(?<=[\w=+/-])-----BEGIN /g, '\n$&');
  const text = contentLines(parted)
    .map((line) => unwrapped(line.text))
    .join('\n');
  const blocks = text.match(pemBlock) ?? [];
  const lines = text.replace(pemBlock, '').split('\n').filter(Boolean);
  const login =
    transportOf(url) === 'https'
      ? httpsLogin(new URL(url), blocks, lines)
      : sshLogin(blocks, lines);
  return {
    url,
    username: '',
    token: '',
    certificates: '',
    privateKey: '',
    knownHosts: '',
    ...login,
  };
}

/** What to try after git has failed to read the repository. It has no full stop. */
export function adviceFor({ url, token }: Remote): string {
  if (transportOf(url) === 'ssh') {
    const [, server, number, rest] = /^([^/]+):(\d{1,5})\/(.+)$/.exec(url) ?? [];
    const needs = "--git-secret needs a deploy key and the server's key";
    if (server === undefined) return needs;
    return `if ${number} is the port, write ssh://${server}:${number}/${rest}; ${needs}`;
  }
  const needs =
    '--git-secret needs a valid token for a private repository, and the PEM file of a private authority';
  if (token === '') return needs;
  return `${needs}; write USER:TOKEN if the token has its own user, as GitLab's deploy tokens do`;
}
