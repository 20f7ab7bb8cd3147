/** The open sessions of all clients. A session has a connection of its own, or travels in a call. */
import { type Duplex, PassThrough } from 'node:stream';
import type { Clock } from '#lib/clock';
import type { BytesMessage } from '#proto/gen/buildkit/filesync';
import { Arrivals } from './arrivals.ts';
import { byteStream } from './byte-stream.ts';
import { GrpcClient } from './grpc/client.ts';
import { Session } from './session.ts';

/** Serves a connection until it closes, or until `signal` aborts. */
export type Serve = (connection: Duplex, signal: AbortSignal) => Promise<void>;

/** Returns a header of the request, with repeated ones joined; empty if it was not sent. */
export type Headers = (name: string) => string;

/** One for each target, and one for each directory that targets share. */
export const sessionsMax = 1024;

export class Sessions {
  readonly #clock: Clock;
  readonly #open: Arrivals<Session>;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#open = new Arrivals('session', sessionsMax, clock);
  }

  /** Errors: deadline_exceeded. */
  wait(id: string, signal: AbortSignal): Promise<Session> {
    return this.#open.wait(id, signal);
  }

  /** Errors: already_exists, resource_exhausted. */
  admit(headers: Headers): Serve {
    const header = (name: string): string => headers(`x-docker-expose-session-${name}`);
    const id = header('uuid');
    const info = { sharedKey: header('sharedkey'), methods: header('grpc-method').split(', ') };
    this.#open.requireRoom(id);
    return async (connection, signal) => {
      this.#open.requireRoom(id);
      const grpc = new GrpcClient('the client', connection);
      const stop = (): void => grpc.close('its session has ended');
      this.#open.add(id, new Session(info, grpc));
      if (signal.aborted) stop();
      signal.addEventListener('abort', stop, { once: true });
      try {
        await grpc.watch(this.#clock);
      } finally {
        signal.removeEventListener('abort', stop);
        this.#open.remove(id);
      }
    };
  }

  /** Serves a session whose bytes are the messages of a call. */
  async *carry(
    headers: Headers,
    received: AsyncIterable<BytesMessage>,
    signal: AbortSignal,
  ): AsyncGenerator<BytesMessage> {
    const serve = this.admit(headers);
    const output = new PassThrough();
    const connection = byteStream({
      received,
      send: ({ data }) => new Promise((resolve) => output.write(data, () => resolve())),
      end: () => output.end(),
      cancel: () => output.end(),
    });
    // The client of the session sees each error, too.
    connection.on('error', () => undefined).on('end', () => connection.destroy());
    const served = serve(connection, signal);
    try {
      for await (const data of output) yield { data };
    } finally {
      connection.destroy();
      await served;
    }
  }
}
