/**
 * The client side of one call, unary or streaming. It sends requests in order with back pressure,
 * provides the responses, and reports every early end of the call as a `ShoalError`.
 */
import { type experimental, Metadata, type StatusObject, status } from '@grpc/grpc-js';
import { ShoalError } from '#lib/errors';
import { actorHeader } from './actor.ts';
import { foreignRoot } from './caller.ts';
import { foreignRootText } from './channel-tls.ts';
import { Inbox } from './inbox.ts';
import { asBuffer, Outbox } from './outbox.ts';
import type { Method } from './service.ts';
import { errorOf, isFromHandler } from './status.ts';
import type { CallOptions } from './types.ts';

/** Start of grpc-js's status text when there was no connection, so the request was not sent. */
const neverConnected = 'No connection established';

/** Where a client's calls go: a connection to a server, or a tunnel. */
export interface CallChannel {
  /** Names the server in errors. */
  readonly address: string;
  /** The call ends after `deadlineMs`, which may be Infinity. */
  createCall(path: string, deadlineMs: number): CallTransport;
  /** A call without a deadline on a connection of its own. */
  createDirectCall?(path: string): CallTransport;
  /** Turns grpc-js's status text for a failed connection into the end of an error message. */
  explainUnavailable(details: string): string;
}

/** The part of grpc-js's client call that `ClientCall` uses. */
export type CallTransport = Pick<
  experimental.CallStream,
  'start' | 'startRead' | 'sendMessageWithContext' | 'halfClose' | 'cancelWithStatus'
>;

/** Request headers of all calls of a client, such as containerd's namespace. */
export type CallHeaders = Readonly<Record<string, string>>;

export class ClientCall<Req, Res> {
  readonly responses: Inbox<Res>;
  readonly #method: Method<Req, Res>;
  readonly #channel: CallChannel;
  readonly #address: string;
  readonly #options: CallOptions;
  readonly #call: CallTransport;
  readonly #outbox: Outbox;
  readonly #onAbort = (): void => this.#abort(this.#options.signal?.reason);
  #isEnded = false;

  /** Starts the call. Throws if the signal has already aborted or the channel is closed. */
  constructor(
    channel: CallChannel,
    method: Method<Req, Res>,
    options: CallOptions,
    headers: CallHeaders,
  ) {
    options.signal?.throwIfAborted();
    this.#method = method;
    this.#channel = channel;
    this.#address = channel.address;
    this.#options = options;
    const isDirect = method.isDirect === true && options.deadlineMs === undefined;
    const call =
      (isDirect ? channel.createDirectCall?.(method.path) : undefined) ??
      channel.createCall(method.path, options.deadlineMs ?? Number.POSITIVE_INFINITY);
    this.#call = call;
    this.responses = new Inbox({
      onResume: () => call.startRead(),
      onLeave: () => this.cancel(),
    });
    // One message at a time: without a connection, grpc-js buffers only one.
    this.#outbox = new Outbox({ inFlightMax: 1 }, (bytes, callback) => {
      call.sendMessageWithContext({ callback }, bytes);
    });
    call.start(metadataOf(headers, options), {
      onReceiveMetadata: () => {},
      onReceiveMessage: (bytes: Buffer) => this.#receive(bytes),
      onReceiveStatus: (ended) => this.#ended(ended),
    });
    call.startRead();
    options.signal?.addEventListener('abort', this.#onAbort, { once: true });
  }

  send(message: Req): Promise<void> {
    return this.#outbox.send(asBuffer(this.#method.request.encode(message)));
  }

  end(): void {
    this.#outbox.whenDrained(() => this.#call.halfClose());
  }

  /** Sends the only request of a unary or server-streaming call. `response` reports failures. */
  sendOnly(message: Req): void {
    let bytes: Buffer;
    try {
      bytes = asBuffer(this.#method.request.encode(message));
    } catch (error) {
      this.cancel();
      throw error;
    }
    this.#outbox.post(bytes);
    // grpc-js sends the pending message before it closes.
    this.#call.halfClose();
  }

  /** Resolves with the only response of a unary or client-streaming call. */
  async response(): Promise<Res> {
    const first = await this.responses.next();
    if (first.done === true) {
      const what = `${this.#method.path} at ${this.#address} ended without a response`;
      throw new ShoalError('internal', what);
    }
    // The status follows the message, and only the status says whether the call succeeded.
    const end = await this.responses.next();
    if (end.done !== true) this.cancel();
    return first.value;
  }

  cancel(): void {
    this.#abort(new ShoalError('cancelled', `${this.#method.path} was cancelled`));
  }

  #abort(reason: unknown): void {
    if (this.#isEnded) return;
    this.#finish({ error: reason });
    this.#call.cancelWithStatus(status.CANCELLED, 'cancelled');
  }

  #receive(bytes: Buffer): void {
    if (this.#isEnded) return;
    let message: Res;
    try {
      message = this.#method.response.decode(bytes);
    } catch (cause) {
      const { path, response } = this.#method;
      const what = `${this.#address} answered ${path} with a malformed ${response.typeName}`;
      this.#abort(new ShoalError('internal', what, { cause }));
      return;
    }
    if (this.responses.push(message)) this.#call.startRead();
  }

  #ended(ended: StatusObject): void {
    if (this.#isEnded) return;
    this.#finish(ended.code === status.OK ? undefined : { error: this.#errorOf(ended) });
  }

  #finish(failure: { readonly error: unknown } | undefined): void {
    this.#isEnded = true;
    this.#options.signal?.removeEventListener('abort', this.#onAbort);
    this.responses.close(failure);
    if (failure !== undefined) this.#outbox.fail(failure.error);
    else if (this.#method.requestStream) {
      const what = `${this.#address} has ended ${this.#method.path}`;
      this.#outbox.fail(new ShoalError('unavailable', what));
    }
  }

  /** Adds the address to errors that grpc-js generated. Errors from the handler stay unchanged. */
  #errorOf(ended: StatusObject): ShoalError {
    const error = errorOf(ended);
    if (isFromHandler(ended)) return error;
    switch (error.code) {
      case 'unavailable':
        return new ShoalError(
          'unavailable',
          `cannot reach ${this.#address}: ${this.#channel.explainUnavailable(ended.details)}`,
          {
            details: {
              sent: ended.details.startsWith(neverConnected) ? 'no' : 'maybe',
              ...(ended.details.includes(foreignRootText) ? foreignRoot : {}),
            },
          },
        );
      case 'deadline_exceeded':
        return new ShoalError(
          'deadline_exceeded',
          `${this.#address} did not answer ${this.#method.path} ` +
            `within ${this.#options.deadlineMs} ms`,
        );
      default:
        return error;
    }
  }
}

function metadataOf(headers: CallHeaders, { actor }: CallOptions): Metadata {
  const metadata = new Metadata();
  for (const [name, value] of Object.entries(headers)) metadata.set(name, value);
  if (actor !== undefined) metadata.set(actorHeader, Buffer.from(actor));
  return metadata;
}
