/** Checks the URL of a repository. Errors never quote it, because it may hold a password. */
import { ShoalError } from '../errors.ts';

export type StorageKind = 's3' | 'sftp' | 'rest' | 'directory';

/** Longer than any real host name with a path. */
const urlCharsMax = 1024;

const forms =
  's3:https://HOST/BUCKET[/PATH], sftp:USER@HOST:PATH, sftp://USER@HOST:PORT//PATH, rest:https://HOST/[PATH] or an absolute path';

const name = String.raw`\w[\w.-]*`;
const host = String.raw`(?:${name}|\[[0-9A-Fa-f:.]+\])`;
const port = String.raw`(?::(?<port>\d{1,5}))?`;
const user = String.raw`(?:\w[\w.@-]*@)?`;

const patterns: Readonly<Record<Exclude<StorageKind, 'directory'>, RegExp>> = {
  s3: new RegExp(`^s3:(?:https?://|//)?${host}${port}/[^/?#]+(?:/[^?#]*)?$`),
  rest: new RegExp(`^rest:https?://${host}${port}(?:/[^?#]*)?$`),
  sftp: new RegExp(`^sftp:(?://${user}${host}${port}/[^?#]+|${user}${name}:.+)$`),
};

const credentialsAdvice: Readonly<Record<keyof typeof patterns, string>> = {
  s3: 'AWS_ACCESS_KEY_ID=… and AWS_SECRET_ACCESS_KEY=…',
  rest: 'RESTIC_REST_USERNAME=… and RESTIC_REST_PASSWORD=…',
  sftp: "a private key and the server's line of known_hosts",
};

function invalid(why: string): ShoalError {
  return new ShoalError('invalid_argument', `the URL of a backup target ${why}`);
}

function hasCredentials(kind: keyof typeof patterns, rest: string): boolean {
  if (kind === 'sftp') return /^(\/\/)?[^/@:]*:[^/@]*@/.test(rest);
  // A secret key may contain slashes, so any @ counts unless a plain host comes before it.
  const address = rest.replace(/^(https?:)?\/\//, '');
  return address.includes('@') && !new RegExp(`^${host}${port}/`).test(address);
}

/** Returns the kind of storage. Throws `invalid_argument` unless Shoal can use the URL. */
export function checkRepositoryUrl(url: string): StorageKind {
  if (url.length > urlCharsMax) throw invalid(`has more than ${urlCharsMax} characters`);
  if (/\p{Cc}/u.test(url) || url !== url.trim()) {
    throw invalid('has a control character, or a space at one end');
  }
  if (url.startsWith('/')) {
    if (/^[/.]*$/.test(url)) throw invalid('cannot be the root directory');
    return 'directory';
  }
  const kind = (['s3', 'sftp', 'rest'] as const).find((each) => url.startsWith(`${each}:`));
  if (kind === undefined) throw invalid(`must be ${forms}`);
  if (hasCredentials(kind, url.slice(kind.length + 1))) {
    const advice = `put ${credentialsAdvice[kind]} into the target's secret`;
    throw invalid(`must not hold credentials, because it is stored and shown as it is: ${advice}`);
  }
  const match = patterns[kind].exec(url);
  if (match === null) throw invalid(`must be ${forms}`);
  const number = Number(match.groups?.port ?? 1);
  if (number < 1 || number > 65_535) throw invalid('needs a port from 1 to 65535');
  return kind;
}
