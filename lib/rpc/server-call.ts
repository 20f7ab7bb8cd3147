/**
 * The server side of one call, unary or streaming: reads the requests, runs the handler, sends its
 * responses and ends the call with its result or error.
 */

import { Metadata, type ServerInterceptingCallInterface, status } from '@grpc/grpc-js';
import type { Clock } from '#lib/clock';
import { isShoalError, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import { type EndTiming, probes } from '#lib/metrics/probes';
import { actorHeader, trustedActor } from './actor.ts';
import { Inbox } from './inbox.ts';
import { asBuffer, Outbox } from './outbox.ts';
import { protocolHeader, protocolRefusal } from './protocol.ts';
import type { Method } from './service.ts';
import { type Parts, partsOf } from './small-writes.ts';
import { statusOf } from './status.ts';
import type { AnnouncingIterator, CallContext, Peer } from './types.ts';

/** A handler of any kind; the method description says which. */
export type AnyHandler = (input: unknown, context: CallContext) => unknown;

/** Limit of messages in flight to the socket. grpc-js combines them into one write. */
const inFlightMax = 64;

/** The part of grpc-js's server call that `ServerCall` uses. */
export type ServerTransport = Pick<
  ServerInterceptingCallInterface,
  'start' | 'startRead' | 'sendMetadata' | 'sendMessage' | 'sendStatus' | 'getDeadline'
>;

export interface ServerCallDeps {
  readonly clock: Clock;
  readonly log: Logger;
}

export class ServerCall {
  readonly #method: Method<unknown, unknown>;
  readonly #call: ServerTransport;
  readonly #deps: ServerCallDeps;
  readonly #onEnd: (call: ServerCall) => void;
  readonly #abort = new AbortController();
  readonly #inbox: Inbox<unknown>;
  readonly #outbox: Outbox<Buffer | Parts>;
  readonly #endTiming: EndTiming<'method' | 'code'> | undefined;
  #isEnded = false;

  constructor(
    method: Method<unknown, unknown>,
    call: ServerTransport,
    deps: ServerCallDeps,
    onEnd: (call: ServerCall) => void,
  ) {
    this.#method = method;
    this.#call = call;
    this.#deps = deps;
    this.#onEnd = onEnd;
    this.#endTiming = this.isStream ? undefined : probes.rpcCall.start(deps.clock);
    this.#inbox = new Inbox({ onResume: () => call.startRead(), onLeave: () => {} });
    this.#outbox = new Outbox({ inFlightMax }, (bytes, done) => call.sendMessage(bytes, done));
  }

  /** Whether the call may stay open until one side ends it. */
  get isStream(): boolean {
    return this.#method.requestStream || this.#method.responseStream;
  }

  start(peer: Peer, handler: AnyHandler): void {
    this.#call.start({
      onReceiveMetadata: (metadata) => {
        const refusal = protocolRefusal(metadata.get(protocolHeader)[0]?.toString());
        const actor = trustedActor(peer, metadata.get(actorHeader)[0]);
        if (refusal === undefined) this.#run(contextOf(peer, actor, this.#abort), handler);
        else this.end(refusal);
      },
      onReceiveMessage: (bytes: Buffer) => this.#receive(bytes),
      onReceiveHalfClose: () => this.#inbox.close(),
      onCancel: () => this.#cancelled(),
    });
  }

  /** Ends the call with `error`; the handler's signal aborts. */
  end(error: ShoalError): void {
    if (this.#isEnded) return;
    this.#call.sendStatus(statusOf(error));
    this.#abort.abort(error);
    this.#finish(error);
  }

  #run(context: CallContext, handler: AnyHandler): void {
    this.#call.startRead();
    if (this.#method.requestStream) {
      this.#start(() => handler(this.#inbox, context));
      return;
    }
    this.#inbox.next().then(
      (first) => {
        if (first.done === true) this.end(noRequest(this.#method.path));
        else this.#start(() => handler(first.value, context));
      },
      (error) => this.#fail(error),
    );
  }

  #start(run: () => unknown): void {
    if (this.#isEnded) return;
    try {
      const result = run();
      if (this.#method.responseStream) {
        // Send the headers immediately, so that a waiting client knows that its call has arrived.
        this.#call.sendMetadata(new Metadata());
        this.#pump((result as AsyncIterable<unknown>)[Symbol.asyncIterator]());
      } else {
        Promise.resolve(result).then(
          (response) => this.#succeed(response),
          (error) => this.#fail(error),
        );
      }
    } catch (error) {
      this.#fail(error);
    }
  }

  #receive(bytes: Buffer): void {
    if (this.#isEnded) return;
    let request: unknown;
    try {
      request = this.#method.request.decode(bytes);
    } catch (cause) {
      this.end(malformed(this.#method, cause));
      return;
    }
    if (this.#inbox.push(request)) this.#call.startRead();
  }

  /** Takes messages from the handler one by one, only as fast as the peer reads them. */
  #pump(responses: AnnouncingIterator<unknown>): void {
    if (responses.whenReady === undefined) this.#pumpNow(responses);
    else responses.whenReady(() => this.#pumpNow(responses));
  }

  #pumpNow(responses: AsyncIterator<unknown>): void {
    if (this.#isEnded) {
      this.#leave(responses);
      return;
    }
    responses.next().then(
      (step) => {
        if (this.#isEnded) this.#leave(responses);
        else if (step.done === true) this.#outbox.whenDrained(() => this.#complete());
        else this.#sendNext(step.value, responses);
      },
      (error) => this.#fail(error),
    );
  }

  #sendNext(message: unknown, responses: AsyncIterator<unknown>): void {
    const { response, isFannedOut } = this.#method;
    let bytes: Buffer | Parts;
    try {
      bytes = isFannedOut ? partsOf(response, message) : asBuffer(response.encode(message));
    } catch (error) {
      this.#fail(error);
      this.#leave(responses);
      return;
    }
    if (this.#outbox.post(bytes)) this.#pump(responses);
    else this.#outbox.whenWritable(() => this.#pump(responses));
  }

  #succeed(response: unknown): void {
    if (this.#isEnded) return;
    try {
      const bytes = asBuffer(this.#method.response.encode(response));
      this.#call.sendMessage(bytes, () => {});
      this.#complete();
    } catch (error) {
      this.#fail(error);
    }
  }

  #complete(): void {
    if (this.#isEnded) return;
    this.#call.sendStatus({ code: status.OK, details: '' });
    this.#endTiming?.({ method: this.#method.path, code: 'ok' });
    this.#isEnded = true;
    if (this.#method.requestStream) {
      // Ends loops over the requests that the handler left running.
      const error = new ShoalError('cancelled', `${this.#method.path} has ended`);
      this.#inbox.close({ error });
    }
    this.#onEnd(this);
  }

  #fail(error: unknown): void {
    if (this.#isEnded) {
      if (error !== this.#abort.signal.reason) {
        this.#deps.log.debug('handler failed after its call had ended', this.#info(error));
      }
      return;
    }
    if (isShoalError(error)) {
      this.end(error);
      return;
    }
    this.#deps.log.error('handler failed', this.#info(error));
    this.end(new ShoalError('internal', `${this.#method.path} failed; the server's log says why`));
  }

  /** Called when the caller cancels, its connection breaks or the deadline passes. */
  #cancelled(): void {
    if (this.#isEnded) return;
    const deadline = this.#call.getDeadline();
    const isLate = typeof deadline === 'number' && this.#deps.clock.now() >= deadline;
    const path = this.#method.path;
    const reason = isLate
      ? new ShoalError('deadline_exceeded', `the deadline of ${path} has passed`)
      : new ShoalError('cancelled', `the caller of ${path} is gone`);
    this.#abort.abort(reason);
    this.#finish(reason);
  }

  #finish(reason: ShoalError): void {
    this.#isEnded = true;
    this.#inbox.close({ error: reason });
    this.#outbox.fail(reason);
    this.#endTiming?.({ method: this.#method.path, code: reason.code });
    this.#onEnd(this);
  }

  /** Runs the `finally` blocks of the handler's generator, after its current step. */
  #leave(responses: AsyncIterator<unknown>): void {
    responses.return?.().catch((error) => this.#fail(error));
  }

  #info(error: unknown): Record<string, unknown> {
    return { method: this.#method.path, err: error };
  }
}

/** Node.js creates a signal at its first use. That is costly, and heartbeats never need one. */
function contextOf(peer: Peer, actor: CallContext['actor'], abort: AbortController): CallContext {
  return {
    peer,
    actor,
    get signal(): AbortSignal {
      return abort.signal;
    },
  };
}

function noRequest(path: string): ShoalError {
  return new ShoalError('invalid_argument', `${path} was called without a request message`);
}

function malformed(method: Method<unknown, unknown>, cause: unknown): ShoalError {
  const what = `${method.path} got a malformed ${method.request.typeName}`;
  return new ShoalError('invalid_argument', what, { cause });
}
