/**
 * The types of handlers and clients, derived from the generated service descriptions, so that a
 * handler with the wrong type does not compile.
 */
import type { Method, Role, Service } from './service.ts';

/** The other end of a connection, as its verified certificate identifies it. */
export interface Peer {
  /** 'anonymous' for a peer without a certificate. */
  readonly role: Role;
  /** The certificate's common name; empty for an anonymous peer. */
  readonly nodeId: string;
  /** The certificate's organization: the cluster id; empty for an anonymous peer. */
  readonly organization: string;
  /** The peer's IP address, from the socket. */
  readonly address: string;
}

/**
 * An iterator that can announce its next item. A promise that waits for seconds moves to the old
 * heap and keeps its result alive until a full collection, so quiet streams use a callback.
 */
export interface AnnouncingIterator<T> extends AsyncIterator<T> {
  /** Calls `callback` once, when `next` no longer has to wait for the peer. */
  whenReady?(callback: () => void): void;
}

export interface CallContext {
  readonly peer: Peer;
  /** The user in whose name a manager calls. */
  readonly actor?: string | undefined;
  /** Aborts when the caller goes away, the deadline passes or the server stops. */
  readonly signal: AbortSignal;
}

type Unary<Req, Res> = (request: Req, context: CallContext) => Promise<Res>;
type ServerStream<Req, Res> = (request: Req, context: CallContext) => AsyncIterable<Res>;
type ClientStream<Req, Res> = (requests: AsyncIterable<Req>, context: CallContext) => Promise<Res>;
type Duplex<Req, Res> = (requests: AsyncIterable<Req>, context: CallContext) => AsyncIterable<Res>;

export type Handler<M> =
  M extends Method<infer Req, infer Res, infer In, infer Out>
    ? In extends true
      ? Out extends true
        ? Duplex<Req, Res>
        : ClientStream<Req, Res>
      : Out extends true
        ? ServerStream<Req, Res>
        : Unary<Req, Res>
    : never;

/** Handlers of a service. A method without handler answers `unimplemented`. */
export type Handlers<S extends Service> = {
  readonly [K in keyof S['methods']]?: Handler<S['methods'][K]>;
};

export interface CallOptions {
  /** The user in whose name the call is made. Servers ignore it unless a manager calls. */
  readonly actor?: string | undefined;
  /** Cancels the call, which then rejects with the signal's reason. */
  readonly signal?: AbortSignal;
  /** The call fails with `deadline_exceeded` after this time. Streams have none by default. */
  readonly deadlineMs?: number;
}

/** A client's end of a call in which it sends many messages. */
export interface Sender<Req> {
  /** Resolves once the message has been written to the socket; rejects if the call fails. */
  send(message: Req): Promise<void>;
  /** No more messages will follow. */
  end(): void;
}

type ClientCall<M> =
  M extends Method<infer Req, infer Res, infer In, infer Out>
    ? In extends true
      ? Out extends true
        ? (options?: CallOptions) => Sender<Req> & { readonly responses: AsyncIterable<Res> }
        : (options?: CallOptions) => Sender<Req> & { readonly response: Promise<Res> }
      : Out extends true
        ? (request: Req, options?: CallOptions) => AsyncIterable<Res>
        : (request: Req, options?: CallOptions) => Promise<Res>
    : never;

/** A client of a service. Calls fail with the server's `ShoalError`: code, message and details. */
export type Client<S extends Service> = {
  readonly [K in keyof S['methods']]: ClientCall<S['methods'][K]>;
};
