/**
 * Makes gRPC calls on one connection that the other side has opened, which grpc-js cannot do.
 * `lib/rpc` runs the calls.
 */
import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  connect,
  constants,
  type IncomingHttpHeaders,
  type OutgoingHttpHeaders,
} from 'node:http2';
import { unescape as percentDecoded } from 'node:querystring';
import type { Duplex } from 'node:stream';
import { Metadata } from '@grpc/grpc-js';
import { type Clock, sleep, within } from '#lib/clock';
import { grpcStatusOf, ShoalError } from '#lib/errors';
import type { CallChannel, CallTransport } from '#lib/rpc/client-call';
import { streamWindowBytes } from '#lib/rpc/stream-window';
import { connectionWindowBytes, framed, grpcContentType, MessageReader } from './messages.ts';

type Listener = Parameters<CallTransport['start']>[1];
type Context = Parameters<CallTransport['sendMessageWithContext']>[0];

/** The patterns of a .dockerignore travel as headers. Go's servers accept this much. */
const headerBytesMax = 1024 * 1024;
export const pingPeriodMs = 30_000;
/** The answer may wait behind the data of a context on a slow line. */
export const pingTimeoutMs = 120_000;

const closedText = 'its connection has closed';

class StreamCall implements CallTransport {
  readonly #stream: ClientHttp2Stream;
  readonly #reader: MessageReader;
  #listener: Listener | undefined;
  /** Those that have the status. */
  #trailers: IncomingHttpHeaders = {};
  #isEnded = false;

  constructor(stream: ClientHttp2Stream) {
    this.#stream = stream;
    this.#reader = new MessageReader(stream, {
      onMessage: (message) => this.#listener?.onReceiveMessage(message),
      onEnd: () => this.#endAsTold(),
      onError: ({ code, message }) => this.#end(grpcStatusOf(code), message),
    });
    // A call without responses has its status in the first headers.
    for (const event of ['response', 'trailers']) {
      stream.on(event, (headers: IncomingHttpHeaders) => {
        this.#trailers = headers;
      });
    }
    stream.on('error', (error) => this.#end(grpcStatusOf('unavailable'), error.message));
    // After a regular end, the reader may still have messages.
    stream.on('close', () => {
      if (!stream.readableEnded) this.#end(grpcStatusOf('unavailable'), closedText);
    });
  }

  start(_metadata: Metadata, listener: Listener): void {
    this.#listener = listener;
  }

  startRead(): void {
    this.#reader.startRead();
  }

  sendMessageWithContext({ callback }: Context, message: Buffer): void {
    // If the peer has ended the call, the sender gets its status once all responses are read.
    if (this.#stream.writable) this.#stream.write(framed(message), () => callback?.());
  }

  halfClose(): void {
    this.#stream.end();
  }

  cancelWithStatus(code: number, details: string): void {
    this.#end(code, details);
  }

  #endAsTold(): void {
    const { 'grpc-status': code, 'grpc-message': message = '' } = this.#trailers;
    if (code === undefined) this.#end(grpcStatusOf('unavailable'), closedText);
    else this.#end(Number(code), percentDecoded(String(message)));
  }

  #end(code: number, details: string): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#reader.stop();
    this.#stream.close(constants.NGHTTP2_CANCEL);
    this.#listener?.onReceiveStatus({ code, details, metadata: new Metadata() });
  }
}

export class GrpcClient {
  /** Resolves when the peer has answered the start of HTTP/2, or the connection has closed. */
  readonly greeted: Promise<void>;
  readonly #peer: string;
  readonly #connection: Duplex;
  readonly #session: ClientHttp2Session;
  readonly #closed = new AbortController();

  /** `peer` names the other side in errors. */
  constructor(peer: string, connection: Duplex) {
    this.#peer = peer;
    this.#connection = connection;
    this.#session = connect('http://localhost', {
      createConnection: () => connection,
      settings: { initialWindowSize: streamWindowBytes, enablePush: false },
      maxSendHeaderBlockLength: headerBytesMax,
    });
    this.#session.once('connect', () => {
      if (!this.#session.destroyed) this.#session.setLocalWindowSize(connectionWindowBytes);
    });
    this.greeted = new Promise((resolve) => {
      this.#session.once('localSettings', () => resolve()).once('close', resolve);
    });
    this.#session.on('error', (error) => this.close(error.message));
    this.#session.on('close', () => this.close(closedText));
    connection.on('close', () => this.close(closedText));
  }

  /** Aborts with an `unavailable` error once no call is possible. */
  get closed(): AbortSignal {
    return this.#closed.signal;
  }

  /** Each call on the channel sends `headers`. */
  channel(headers: OutgoingHttpHeaders): CallChannel {
    return {
      address: this.#peer,
      explainUnavailable: (details) => details,
      createCall: (path) => {
        if (this.#session.closed || this.#session.destroyed) this.close(closedText);
        this.closed.throwIfAborted();
        const fixed = { ':method': 'POST', ':path': path, 'content-type': grpcContentType };
        return new StreamCall(this.#session.request({ ...headers, ...fixed, te: 'trailers' }));
      },
    };
  }

  /** Resolves when the connection has closed. Closes it if the peer does not answer pings. */
  async watch(clock: Clock): Promise<void> {
    for (;;) {
      await sleep(clock, pingPeriodMs, this.closed).catch(() => undefined);
      if (this.closed.aborted || this.#session.destroyed) return;
      // Closing the session cancels the ping.
      const answer = new Promise<true>((resolve) => this.#session.ping(() => resolve(true)));
      if ((await within(clock, pingTimeoutMs, answer)) === undefined) {
        this.close(`it has not answered for ${pingTimeoutMs / 1000} s`);
      }
    }
  }

  close(reason: string): void {
    this.#closed.abort(new ShoalError('unavailable', `cannot reach ${this.#peer}: ${reason}`));
    this.#session.destroy();
    this.#connection.destroy();
  }
}
