/**
 * Gives restic a repository and its credentials. They go through the environment, which only root
 * can read, and through files in memory that have no name and vanish with the daemon.
 */
import { constants } from 'node:fs';
import { type FileHandle, open, unlink } from 'node:fs/promises';
import { join } from 'node:path';
import type { Chunks } from '../chunks.ts';
import { type Credentials, passwordOf } from './credentials.ts';
import type { Repository } from './types.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

/** What restic gets of the daemon's environment. */
const inherited = /^(PATH|SSL_CERT_(FILE|DIR)|(HTTPS?|NO)_PROXY|(https?|no)_proxy)$/;
/** Replacing a shorter text would garble messages, and show by its places what it is. */
const hiddenCharsMin = 4;

export const sshOptions = [
  'BatchMode=yes',
  'IdentitiesOnly=yes',
  'IdentityAgent=none',
  'StrictHostKeyChecking=yes',
  'GlobalKnownHostsFile=/dev/null',
  'UpdateHostKeys=no',
  'CheckHostIP=no',
  'LogLevel=ERROR',
  'ConnectTimeout=20',
];

export interface Connection {
  readonly args: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
}

/** Files without a name, which other processes of this user open through /proc. */
export class NamelessFiles {
  readonly #handles: FileHandle[] = [];
  readonly #newName: () => string;

  constructor(newName: () => string) {
    this.#newName = newName;
  }

  /** Returns a descriptor whose position is 0. */
  async create(directory: string, content: Chunks): Promise<number> {
    const path = join(directory, `shoal-${this.#newName()}`);
    const handle = await open(path, constants.O_RDWR | constants.O_CREAT | constants.O_EXCL, 0o600);
    this.#handles.push(handle);
    await unlink(path);
    let start = 0;
    for (const bytes of content) {
      for (let at = 0; at < bytes.length;)
        at += (await handle.write(bytes, at, bytes.length - at, start + at)).bytesWritten;
      start += bytes.length;
    }
    return handle.fd;
  }

  /** An inherited descriptor would not do: ssh closes all of them. */
  async path(directory: string, content: string | Uint8Array): Promise<string> {
    return `/proc/${process.pid}/fd/${await this.create(directory, [Buffer.from(content)])}`;
  }

  async close(): Promise<void> {
    await Promise.all(this.#handles.splice(0).map((handle) => handle.close()));
  }
}

/** The arguments of ssh for the server of a URL that `checkRepositoryUrl` has accepted. */
export function sshDestination(url: string): string[] {
  const pattern = url.startsWith('sftp://')
    ? /^sftp:\/\/(?:([^/]*)@)?(\[[^\]]*\]|[^:/]*)(?::(\d+))?/
    : /^sftp:(?:([^:]*)@)?([^:]*)/;
  const [, user, host = '', port] = pattern.exec(url) ?? [];
  return [
    ...(user === undefined ? [] : ['-l', user]),
    ...(port === undefined ? [] : ['-p', port]),
    host.replace(/^\[|\]$/g, ''),
  ];
}

/** Versions before 0.16.1 take the credentials of a REST server only from the URL. */
function urlWithLogin(url: string, { variables }: Credentials): string {
  const { RESTIC_REST_USERNAME: user, RESTIC_REST_PASSWORD: password = '' } = variables;
  if (!user) return url;
  return url.replace(
    '://',
    () => `://${encodeURIComponent(user)}:${encodeURIComponent(password)}@`,
  );
}

/** `fileOf` stores a text in memory, and returns its path. */
export async function connect(
  repository: Repository,
  credentials: Credentials,
  daemon: Environment,
  fileOf: (content: string | Uint8Array) => Promise<string>,
): Promise<Connection> {
  const { kind, variables, certificates, privateKey, knownHosts } = credentials;
  const args = ['--password-file', await fileOf(repository.password)];
  if (repository.keyHint) args.push(`--key-hint=${repository.keyHint}`);
  if (certificates !== '') args.push('--cacert', await fileOf(certificates));
  if (kind === 'sftp') {
    const options = [...sshOptions, `UserKnownHostsFile=${await fileOf(knownHosts)}`];
    const command = [
      ...['ssh', '-F', '/dev/null', '-i', await fileOf(privateKey)],
      ...options.map((option) => `-o${option}`),
      ...[...sshDestination(repository.url), '-s', 'sftp'],
    ];
    args.push('--option', `sftp.command=${command.join(' ')}`);
  }
  const passed = Object.entries(daemon).filter(([name, value]) => value && inherited.test(name));
  const environment = {
    ...(Object.fromEntries(passed) as Record<string, string>),
    ...(kind === 's3' && variables),
    RESTIC_REPOSITORY: urlWithLogin(repository.url, credentials),
    RESTIC_PROGRESS_FPS: '1',
    // For `--time`, and so that all leaders keep the same snapshots.
    TZ: 'UTC',
  };
  return { args, environment };
}

/** Removes the credentials from a message of restic or of a server. */
export function redact(text: string, repository: Repository, { variables }: Credentials): string {
  const { AWS_DEFAULT_REGION: _region, RESTIC_REST_USERNAME: _user, ...secret } = variables;
  const hidden = [passwordOf(repository), ...Object.values(secret)]
    .filter((value) => value.length >= hiddenCharsMin)
    .flatMap((value) => [value, encodeURIComponent(value)])
    .sort((a, b) => b.length - a.length);
  const withoutLogins = text.replace(/(https?:\/\/)[^\s/]*@/g, '$1');
  return hidden.reduce((rest, value) => rest.replaceAll(value, '***'), withoutLogins);
}
