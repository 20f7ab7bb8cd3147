/** A connection through the user's ssh, which runs `system dial-stdio` on the daemon's machine. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { claimHeader, claimText } from '#model/events/actor';

/** The last lines of ssh say why it failed. */
const errorCharsMax = 2_000;

export function sshArguments({ username, port, pathname }: URL, host: string): string[] {
  const socket = decodeURIComponent(pathname).replaceAll("'", "'\\''");
  return [
    ...(username === '' ? [] : ['-l', decodeURIComponent(username)]),
    ...(port === '' ? [] : ['-p', port]),
    ...['-o', 'ConnectTimeout=30', '-T', '--', host, 'shoal'],
    ...(socket.length > 1 ? ['--host', `'unix://${socket}'`] : []),
    ...['system', 'dial-stdio'],
  ];
}

/**
 * Names the user for the history and the audit log, because the daemon sees only its socket. Many
 * people share `root`, so the account on this machine says more. Empty for other kinds of addresses.
 */
export function claimHeaders(host: string, ownAccount = ''): Readonly<Record<string, string>> {
  if (!host.startsWith('ssh://')) return {};
  const login = decodeURIComponent(new URL(host).username);
  const name = login === '' || login === 'root' ? ownAccount || login : login;
  return name === '' ? {} : { [claimHeader]: claimText(name) };
}

/** Has the methods of a socket that an HTTP agent calls to keep it for the next request. */
export class SshConnection extends Duplex {
  readonly #child: ChildProcessWithoutNullStreams;

  constructor(program: string, args: readonly string[]) {
    super({ allowHalfOpen: false });
    const child = spawn(program, args);
    this.#child = child;
    let errors = '';
    child.stderr.on('data', (chunk: Buffer) => {
      errors = `${errors}${chunk}`.slice(-errorCharsMax);
    });
    child.stdout.on('data', (chunk: Buffer) => {
      if (!this.push(chunk)) child.stdout.pause();
    });
    // Writes fail once the program has ended, and its output says why.
    child.stdin.on('error', () => {});
    child.on('error', ({ message }) =>
      this.destroy(new Error(`cannot run ${program}: ${message}`)),
    );
    child.on('close', (code, signal) => {
      if (code === 0) this.push(null);
      else this.destroy(new Error(errors.trim() || `${program} ended with ${code ?? signal}`));
    });
  }

  override _read(): void {
    this.#child.stdout.resume();
  }

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.#child.stdin.write(chunk, () => done());
  }

  override _final(done: () => void): void {
    this.#child.stdin.end(() => done());
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    for (const pipe of this.#pipes()) pipe.destroy();
    this.#child.kill();
    done(error);
  }

  #pipes(): readonly Socket[] {
    return this.#child.stdio.slice(0, 3) as Socket[];
  }

  ref(): void {
    for (const handle of [this.#child, ...this.#pipes()]) handle.ref();
  }

  unref(): void {
    for (const handle of [this.#child, ...this.#pipes()]) handle.unref();
  }

  readonly setKeepAlive = (): this => this;
  readonly setNoDelay = (): this => this;
  readonly setTimeout = (): this => this;
}
