/**
 * Test support: calls without a network. Client and server code are the real ones; only the
 * connection between them is replaced. It delivers messages in order, and a test can break it.
 */
import { Metadata, status } from '@grpc/grpc-js';
import { must } from '#lib/assert';
import type { Clock } from '#lib/clock';
import { nullLogger } from '#lib/log';
import { createClient } from '../client.ts';
import type { CallChannel, CallTransport } from '../client-call.ts';
import { type AnyHandler, ServerCall, type ServerTransport } from '../server-call.ts';
import type { Service } from '../service.ts';
import type { Status } from '../status.ts';
import type { Client, Handlers, Peer } from '../types.ts';

type ClientListener = Parameters<CallTransport['start']>[1];
type ServerListener = Parameters<ServerTransport['start']>[0];

interface Item {
  /** Undefined for the end of the requests. */
  readonly message: Buffer | undefined;
  readonly onTaken: () => void;
}

/** Both ends of one call. */
class LocalCall {
  readonly #onEnd: (call: LocalCall) => void;
  readonly #requests: Item[] = [];
  readonly #responses: Item[] = [];
  #client: ClientListener | undefined;
  #server: ServerListener | undefined;
  #isClientReading = false;
  #isServerReading = false;
  #result: Status | undefined;
  #hasEnded = false;
  #isSilent = false;

  constructor(onEnd: (call: LocalCall) => void) {
    this.#onEnd = onEnd;
  }

  clientEnd(onStart: () => void): CallTransport {
    return {
      start: (_metadata, listener) => {
        this.#client = listener;
        queueMicrotask(onStart);
      },
      startRead: () => {
        this.#isClientReading = true;
        this.#move();
      },
      sendMessageWithContext: ({ callback }, message) => {
        this.#requests.push({ message, onTaken: () => callback?.() });
        this.#move();
      },
      halfClose: () => {
        this.#requests.push({ message: undefined, onTaken: () => undefined });
        this.#move();
      },
      cancelWithStatus: () => this.break('cancelled'),
    };
  }

  serverEnd(): ServerTransport {
    return {
      start: (listener) => {
        this.#server = listener;
        listener.onReceiveMetadata(new Metadata());
      },
      startRead: () => {
        this.#isServerReading = true;
        this.#move();
      },
      sendMetadata: () => undefined,
      sendMessage: (message: Buffer, callback) => {
        this.#responses.push({ message, onTaken: callback });
        this.#move();
      },
      sendStatus: ({ code = status.OK, details = '', metadata }) => {
        this.#result = { code, details, metadata: metadata ?? new Metadata() };
        this.#move();
      },
      getDeadline: () => Number.POSITIVE_INFINITY,
    };
  }

  /** The connection of the call is lost. */
  break(details: string): void {
    if (this.#hasEnded) return;
    this.#end({ code: status.UNAVAILABLE, details, metadata: new Metadata() });
    this.#server?.onCancel();
  }

  /** From now on nothing arrives, and neither end notices. */
  silence(): void {
    this.#isSilent = true;
  }

  #move(): void {
    if (this.#isSilent) return;
    queueMicrotask(() => {
      this.#toServer();
      this.#toClient();
    });
  }

  #toServer(): void {
    if (this.#hasEnded || !this.#isServerReading || this.#server === undefined) return;
    const next = this.#requests.shift();
    if (next === undefined) return;
    this.#isServerReading = false;
    if (next.message === undefined) this.#server.onReceiveHalfClose();
    else this.#server.onReceiveMessage(next.message);
    next.onTaken();
  }

  #toClient(): void {
    if (this.#hasEnded) return;
    const next = this.#isClientReading ? this.#responses.shift() : undefined;
    if (next?.message !== undefined) {
      this.#isClientReading = false;
      this.#client?.onReceiveMessage(next.message);
      next.onTaken();
    } else if (this.#responses.length === 0 && this.#result !== undefined) {
      this.#end(this.#result);
    }
  }

  #end(result: Status): void {
    this.#hasEnded = true;
    this.#onEnd(this);
    const metadata = must(result.metadata, 'set by both callers');
    this.#client?.onReceiveStatus({ ...result, metadata });
  }
}

/** A connection from one process to the services of another. */
export class LocalLink {
  readonly #clock: Clock;
  readonly #peer: Peer;
  readonly #calls = new Set<LocalCall>();

  constructor(peer: Peer, clock: Clock) {
    this.#peer = peer;
    this.#clock = clock;
  }

  /** The number of calls that have not ended. */
  get size(): number {
    return this.#calls.size;
  }

  client<S extends Service>(service: S, handlers: Handlers<S>): Client<S> {
    return createClient(service, this.channel(service, handlers));
  }

  channel<S extends Service>(service: S, handlers: Handlers<S>): CallChannel {
    const byName = handlers as Readonly<Record<string, unknown>>;
    return {
      address: 'local',
      explainUnavailable: (details) => details,
      createCall: (path) => {
        const [name = '', method] = must(
          Object.entries(service.methods).find(([, known]) => known.path === path),
          'the client only calls methods of the service',
        );
        const call = new LocalCall((ended) => this.#calls.delete(ended));
        this.#calls.add(call);
        return call.clientEnd(() => {
          const deps = { clock: this.#clock, log: nullLogger };
          const server = new ServerCall(
            must(method, path),
            call.serverEnd(),
            deps,
            () => undefined,
          );
          server.start(this.#peer, must(byName[name], path) as AnyHandler);
        });
      },
    };
  }

  /** The other machine lost its power: nothing arrives any more, and no connection closes. */
  silence(): void {
    for (const call of this.#calls) call.silence();
  }

  /** Breaks the connection: all calls fail at both ends. */
  break(): void {
    for (const call of [...this.#calls]) call.break('the connection was lost');
  }
}
