/**
 * Connections that stop being HTTP after the request, for the streams of a process. Clients that
 * ask for an upgrade get status 101, others get 200. Either side may close its direction first.
 */
import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { Duplex, PassThrough } from 'node:stream';
import type { Clock } from '#lib/clock';
import { countSpentBuffer } from '#lib/memory/collector';
import { jsonBodyBytesMax } from '../limits.ts';
import { HttpError } from './http-error.ts';

export type Chunk = string | Uint8Array;

export interface RawConnection {
  /** Ends when the client closes its direction. */
  readonly input: AsyncIterable<Uint8Array>;
  /** Aborts when the client is gone, or when the server stops. */
  readonly signal: AbortSignal;
  /**
   * Resolves when the connection has taken the chunks, so that their memory can be used again.
   * Rejects once `signal` has aborted.
   */
  write(...chunks: readonly Chunk[]): Promise<void>;
  /** The last data for a client whose connection the server ends. Ignored if the client is gone. */
  writeLast(chunk: Chunk): void;
}

/** Clients close the connection once they have everything. */
const closeWaitMs = 10_000;

/** What a request reads its body from. */
export type RequestSource = Pick<IncomingMessage, 'headers'> & AsyncIterable<Buffer>;

/** The connection of a request that asks for an upgrade, and the bytes that followed its headers. */
export interface Upgrade {
  readonly socket: Duplex;
  readonly head: Buffer;
}

/**
 * Takes the arguments of the event `upgrade`, and returns them as Node.js up to release 24 passes
 * them. Later releases parse the body into the message. If it is incomplete, they pass a wrapper of
 * the socket, which has no descriptor and stays silent if an announced body never ends.
 */
export function upgradeOf(message: IncomingMessage, stream: Duplex, head: Buffer): Upgrade {
  const { socket } = message;
  if (stream !== socket) {
    const ignore = (): void => {};
    // The wrapper repeats the errors of the socket, which its new owner handles.
    stream.on('error', ignore);
    stopParsing(socket);
    // The parser reads from the descriptor itself until a listener for data is added.
    socket.on('data', ignore).off('data', ignore).pause();
  }
  const body: Buffer | null =
    message.readableLength > 0 ? message.read(message.readableLength) : null;
  return { socket, head: body === null ? head : Buffer.concat([body, head]) };
}

/** Reads the body of a request that asks for an upgrade. `head` is what has arrived already. */
export async function upgradeSource(
  { headers }: IncomingMessage,
  socket: Duplex,
  head: Buffer,
  signal: AbortSignal,
): Promise<RequestSource> {
  if (head.length > 0) socket.unshift(head);
  // dockerode announces chunks for the session of a build, which has no body.
  if (headers['transfer-encoding'] !== undefined && headers.upgrade !== 'h2c') {
    throw new HttpError(411, 'send the body of an upgrade request with a Content-Length');
  }
  const length = Number(headers['content-length'] ?? 0);
  if (!(length <= jsonBodyBytesMax)) {
    throw new HttpError(413, `request body is larger than ${jsonBodyBytesMax} bytes`);
  }
  const body = await readExactly(socket, length, signal);
  async function* bytes(): AsyncGenerator<Buffer> {
    yield body;
  }
  return { headers, [Symbol.asyncIterator]: bytes };
}

async function readExactly(socket: Duplex, length: number, signal: AbortSignal): Promise<Buffer> {
  const parts: Buffer[] = [];
  for (let left = length; left > 0;) {
    // Take what is there: while unread bytes are buffered, `readable` fires without any wait.
    const part: Buffer | null = socket.read(Math.min(left, socket.readableLength || left));
    if (part === null) await moreInput(socket, signal);
    else parts.push(part);
    left -= part?.length ?? 0;
  }
  return Buffer.concat(parts);
}

async function moreInput(socket: Duplex, signal: AbortSignal): Promise<void> {
  const done = new AbortController();
  try {
    const options = { signal: AbortSignal.any([signal, done.signal]) };
    if (!socket.readableEnded) {
      await Promise.race([once(socket, 'readable', options), once(socket, 'end', options)]);
    }
  } finally {
    done.abort();
  }
  if (socket.readableEnded)
    throw new HttpError(400, 'the connection ended within the request body');
}

/** Takes the connection away from the HTTP server, which has read the whole request. */
export function takeSocket(message: IncomingMessage, response: ServerResponse): Duplex {
  const { socket } = message;
  response.detachSocket(socket);
  stopParsing(socket);
  return socket;
}

/** Removes the listeners of the HTTP server, which would parse the input as HTTP. */
function stopParsing(socket: Duplex): void {
  for (const event of ['data', 'end', 'drain', 'timeout']) socket.removeAllListeners(event);
}

/** Lets `serve` use the connection, and then closes it. */
export async function serveRaw(
  socket: Duplex,
  serve: (connection: RawConnection) => Promise<unknown>,
  signal: AbortSignal,
  clock: Clock,
): Promise<void> {
  // Read from now on: input that no stream takes would be lost.
  const input = socket.pipe(new PassThrough());
  socket.on('data', countSpentBuffer);
  socket.on('close', () => input.end());
  const write = async (...chunks: readonly Chunk[]): Promise<void> => {
    signal.throwIfAborted();
    // One system call for all.
    socket.cork();
    for (const chunk of chunks.slice(0, -1)) socket.write(chunk);
    // If the connection breaks, `signal` aborts.
    const taken = new Promise<void>((resolve) => {
      socket.write(chunks.at(-1) ?? '', () => resolve());
    });
    socket.uncork();
    await taken;
  };
  try {
    await serve({ input, signal, write, writeLast: (chunk) => void socket.write(chunk) });
  } catch (error) {
    if (!signal.aborted) throw error;
  }
  // Read on: closing with unread input would reset the connection and lose the last output.
  socket.unpipe(input);
  socket.resume();
  if (socket.destroyed) return;
  const timer = clock.schedule(closeWaitMs, () => socket.destroy());
  socket.on('close', () => timer.cancel());
  // A server that stops does not wait for the client.
  socket.end(() => {
    if (signal.aborted) socket.destroy();
  });
}

/**
 * The connection as a stream, for a protocol that Node.js speaks itself. The stream is destroyed when
 * the client closes its direction. While the server stops, writes do not wait for the client.
 */
export function streamOf(connection: RawConnection): Duplex {
  const input = connection.input[Symbol.asyncIterator]();
  const stream = new Duplex({
    read(): void {
      input.next().then(
        ({ done, value }) => (done === true ? this.destroy() : this.push(value)),
        (error: Error) => this.destroy(error),
      );
    },
    writev(writes, done): void {
      const chunks = writes.map(({ chunk }): Chunk => chunk);
      if (!connection.signal.aborted) {
        connection.write(...chunks).then(() => done(), done);
        return;
      }
      for (const chunk of chunks) connection.writeLast(chunk);
      done();
    },
  });
  // The protocol sees every error, but may have left by the time of the last one.
  return stream.on('error', () => undefined).on('finish', () => stream.destroy());
}
