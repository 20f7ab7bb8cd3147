/** The URL of a Git repository and the credentials for it. Errors quote neither. */
import { invalid } from '../errors.ts';
import { knownHost, needsPassphrase } from '../restic/credentials.ts';
import { contentLines, unwrapped } from '../text/secret-text.ts';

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
const path = String.raw`[\w~/.][\w~/.%+-]*`;
const httpsUrl = new RegExp(`^https://${host}${port}/${path}$`, 'i');
const sshUrl = new RegExp(`^(ssh://${user}${host}${port}/|${user}${host}:(?!//))${path}$`, 'i');
const pemBlock = /^-----BEGIN ([A-Z\d ]+)-----$.*?^-----END \1-----$/gms;
/** GitHub wants this name beside the token of an app. Otherwise servers ignore the name. */
const anyUser = 'x-access-token';

/** Throws `invalid_argument`. */
export function transportOf(url: string): 'https' | 'ssh' {
  if (httpsUrl.test(url) && URL.canParse(url)) return 'https';
  if (sshUrl.test(url)) return 'ssh';
  throw invalid(
    'invalid URL of a repository: want https://HOST/PATH, ssh://USER@HOST/PATH or USER@HOST:PATH. ' +
      'Pass a token with --git-secret',
  );
}

function httpsLogin(blocks: readonly string[], lines: readonly string[]): Partial<Remote> {
  const [login = ''] = lines;
  const hasKey = blocks.some((block) => !block.startsWith('-----BEGIN CERTIFICATE-'));
  if (hasKey || lines.length > 1 || !/^[!-~]*$/.test(login)) {
    throw invalid(
      'for HTTPS, --git-secret has a line TOKEN or USER:TOKEN, and any certificates in PEM',
    );
  }
  const colon = login.indexOf(':');
  return {
    username: colon > 0 ? login.slice(0, colon) : anyUser,
    token: login.slice(colon + 1),
    certificates: blocks.join('\n'),
  };
}

function sshLogin(blocks: readonly string[], lines: readonly string[]): Partial<Remote> {
  const [key = ''] = blocks;
  const hasKey = blocks.length === 1 && key.endsWith('PRIVATE KEY-----');
  if (!hasKey || lines.length === 0 || !lines.every((line) => knownHost.test(line))) {
    throw invalid(
      'for ssh, --git-secret needs a private key, and the lines that "ssh-keyscan HOST" prints',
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
  const text = contentLines(secret.replace(/(?<=[\w=-])-----BEGIN /g, '\n$&'))
    .map((line) => unwrapped(line.text))
    .join('\n');
  const blocks = text.match(pemBlock) ?? [];
  const lines = text.replace(pemBlock, '').split('\n').filter(Boolean);
  const login = transportOf(url) === 'https' ? httpsLogin(blocks, lines) : sshLogin(blocks, lines);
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
