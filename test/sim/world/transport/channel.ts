/** A simulated channel: it connects on first use and again as needed, like `lib/rpc/channel.ts`. */
import { status } from '@grpc/grpc-js';
import { ShoalError } from '#lib/errors';
import { type ChannelOptions, clientKeepalive, connectTimeoutMsDefault } from '#lib/rpc/channel';
import type { OpenChannel } from '#lib/rpc/transport';
import type { SimProcess } from '../process.ts';
import { type Established, SimCall } from './call.ts';
import type { Socket } from './socket.ts';

/** As in grpc-js and `lib/rpc/channel.ts`. */
const reconnectMs = { first: 50, factor: 1.6, most: 1_000 } as const;
/** Only after this text does a client know that its request was not sent. */
const neverConnected = 'No connection established. ';
const abandoned = 'Channel closed before call started';

/** Opens a socket. It is closed with the reason if the connection cannot be established. */
export type Dial = (onEstablished: (connection: Established) => void) => Socket;

export class SimChannel implements OpenChannel {
  readonly address: string;
  readonly #options: ChannelOptions;
  readonly #process: SimProcess;
  readonly #dial: Dial;
  readonly #calls = new Set<SimCall>();
  #socket: Socket | undefined;
  #connection: Established | undefined;
  /** After a failed attempt to connect, grpc-js fails all calls until its next attempt. */
  #failure: { readonly details: string; readonly untilMs: number } | undefined;
  #backoffMs: number = reconnectMs.first;
  #isClosed = false;

  constructor(options: ChannelOptions, process: SimProcess, dial: Dial) {
    this.address = options.address;
    this.#options = options;
    this.#process = process;
    this.#dial = dial;
  }

  createCall(path: string, deadlineMs: number): SimCall {
    if (this.#isClosed) {
      throw new ShoalError('unavailable', `the channel to ${this.address} is closed`);
    }
    const call = new SimCall(path, deadlineMs, this.#process.clock, (ended) => {
      this.#calls.delete(ended);
      if (this.#isClosed) this.close();
    });
    this.#calls.add(call);
    const failure = this.#failure;
    if (this.#connection !== undefined) call.connect(this.#connection);
    else if (failure === undefined || failure.untilMs <= this.#process.clock.monotonic()) {
      this.#socket ??= this.#connect();
    } else this.#process.defer(() => call.end(status.UNAVAILABLE, failure.details));
    return call;
  }

  explainUnavailable(details: string): string {
    if (details !== abandoned) return details.replace(neverConnected, '');
    return this.#isClosed ? 'the channel is closed' : 'no connection in time';
  }

  /** Open calls keep the connection until they end. */
  close(): void {
    this.#isClosed = true;
    if (this.#calls.size > 0 && this.#connection !== undefined) return;
    this.#socket?.close(abandoned);
  }

  #connect(): Socket {
    const { keepalive = true, keepaliveTimeoutMs = clientKeepalive.timeoutMs } = this.#options;
    const { connectTimeoutMs = connectTimeoutMsDefault } = this.#options;
    const timer = this.#process.clock.schedule(connectTimeoutMs, () => socket.close(abandoned));
    const socket = this.#dial((connection) => {
      timer.cancel();
      this.#connection = connection;
      this.#backoffMs = reconnectMs.first;
      for (const call of this.#calls) call.connect(connection);
      const isWanted = (): boolean => this.#calls.size > 0;
      if (keepalive)
        socket.keepAlive({ ...clientKeepalive, timeoutMs: keepaliveTimeoutMs, isWanted });
    });
    socket.onClose((reason) => {
      timer.cancel();
      const isRefused = this.#connection === undefined && reason !== abandoned;
      const details = isRefused ? neverConnected + reason : reason;
      if (isRefused) {
        this.#failure = { details, untilMs: this.#process.clock.monotonic() + this.#backoffMs };
        this.#backoffMs = Math.min(this.#backoffMs * reconnectMs.factor, reconnectMs.most);
      }
      this.#socket = undefined;
      this.#connection = undefined;
      for (const call of [...this.#calls]) call.end(status.UNAVAILABLE, details);
    });
    return socket;
  }
}
