/** A simulated channel: it connects on first use and again as needed, like `lib/rpc/channel.ts`. */
import { status } from '@grpc/grpc-js';
import { ShoalError } from '#lib/errors';
import { type ChannelOptions, clientKeepalive, connectTimeoutMsDefault } from '#lib/rpc/channel';
import type { OpenChannel } from '#lib/rpc/transport';
import type { SimProcess } from '../process.ts';
import { type Established, SimCall } from './call.ts';
import type { Socket } from './socket.ts';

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
    const call = new SimCall(path, (ended) => {
      this.#calls.delete(ended);
      if (this.#isClosed) this.close();
    });
    this.#calls.add(call);
    if (Number.isFinite(deadlineMs)) {
      const late = (): void => call.cancelWithStatus(status.DEADLINE_EXCEEDED, 'Deadline exceeded');
      call.deadline = this.#process.clock.schedule(deadlineMs, late);
    }
    if (this.#connection !== undefined) call.connect(this.#connection);
    this.#socket ??= this.#connect();
    return call;
  }

  explainUnavailable(details: string): string {
    return details.replace('No connection established. ', '');
  }

  /** Open calls keep the connection until they end. */
  close(): void {
    this.#isClosed = true;
    if (this.#calls.size > 0 && this.#connection !== undefined) return;
    this.#socket?.close('the channel is closed');
  }

  #connect(): Socket {
    const { keepalive = true, keepaliveTimeoutMs = clientKeepalive.timeoutMs } = this.#options;
    const { connectTimeoutMs = connectTimeoutMsDefault } = this.#options;
    const timer = this.#process.clock.schedule(connectTimeoutMs, () =>
      socket.close(`no connection within ${connectTimeoutMs} ms`),
    );
    const socket = this.#dial((connection) => {
      timer.cancel();
      this.#connection = connection;
      for (const call of this.#calls) call.connect(connection);
      const isWanted = (): boolean => this.#calls.size > 0;
      if (keepalive)
        socket.keepAlive({ ...clientKeepalive, timeoutMs: keepaliveTimeoutMs, isWanted });
    });
    socket.onClose((reason) => {
      timer.cancel();
      const details = this.#connection ? reason : `No connection established. ${reason}`;
      this.#socket = undefined;
      this.#connection = undefined;
      for (const call of [...this.#calls]) call.end(status.UNAVAILABLE, details);
    });
    return socket;
  }
}
