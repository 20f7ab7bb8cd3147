/**
 * The messages of the resolver's process, as JSON. During an upgrade the two ends have different
 * versions, so fields and kinds of messages may only be added.
 */
import type { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { type Clock, within } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import type { LogFields, LogLevel } from '#lib/log';
import { tryParseJson } from '#lib/objects';
import type { DirectoryUpdate } from '../directory/directory.ts';
import type { LateAnswer } from '../resolver.ts';
import type { ResolverCounters } from '../types.ts';

/** How to start the process. */
export interface ResolverProgram {
  readonly command: readonly [string, ...string[]];
  /** Changes when the program or Node.js is upgraded. */
  readonly build: string;
}

export interface Hello {
  readonly kind: 'hello';
  readonly pid: number;
  readonly build: string;
  /** The inode of the network namespace in which the sockets are open. */
  readonly namespaceId: number;
}

export type FromDaemon =
  | { readonly kind: 'update'; readonly update: DirectoryUpdate }
  /** Start this program and hand over to it. The connection ends afterwards. */
  | { readonly kind: 'replace'; readonly program: ResolverProgram };

export type ToDaemon =
  | Hello
  | { readonly kind: 'updated'; readonly counters: ResolverCounters }
  | {
      readonly kind: 'log';
      readonly level: LogLevel;
      readonly message: string;
      readonly fields: LogFields;
    };

export interface ServerState extends Pick<Hello, 'build' | 'namespaceId'> {
  readonly kind: 'state';
  readonly directory: DirectoryUpdate;
  readonly counters: ResolverCounters;
}

/** From the server that hands over to the new process. `udp` and `tcp` come with their socket. */
export type ToSuccessor =
  | ServerState
  | { readonly kind: 'udp' | 'tcp' }
  | { readonly kind: 'late answer'; readonly answer: LateAnswer };

export type FromSuccessor = { readonly kind: 'loaded' | 'serving' };

export function writeMessage(socket: Socket, message: FromDaemon | ToDaemon): void {
  socket.write(`${JSON.stringify(message)}\n`);
}

/** Calls `receive` for each line. A line that is not JSON ends the connection. */
export function readMessages<T>(socket: Socket, receive: (message: T) => void): void {
  // An error closes the socket, and both ends handle that.
  socket.on('error', () => undefined);
  const lines = createInterface(socket).on('error', () => undefined);
  lines.on('line', (line) => {
    const message = tryParseJson(line);
    // The other end was killed while it wrote.
    if (message === undefined) socket.destroy();
    else receive(message as T);
  });
}

const secondMs = 1_000;

/**
 * Waits for an answer of the process. Throws `deadline_exceeded` after so many seconds. They are
 * counted one by one, so that a pause of the caller does not count against the process.
 */
export async function awaitAnswer<T extends object>(
  clock: Clock,
  secondsMax: number,
  answer: Promise<T>,
): Promise<T> {
  for (let seconds = 0; seconds < secondsMax; seconds++) {
    const result = await within(clock, secondMs, answer);
    if (result !== undefined) return result;
  }
  const message = `the resolver's process did not answer within ${secondsMax} s`;
  throw new ShoalError('deadline_exceeded', message);
}
