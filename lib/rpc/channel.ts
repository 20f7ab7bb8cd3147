/**
 * A channel is a connection to one server, made on first use and remade as needed. It carries any
 * number of calls. When the server cannot be reached, calls fail after a few seconds.
 */
import * as grpc from '@grpc/grpc-js';
import { type Clock, systemClock, type Timer } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { type ClientTls, TlsCredentials } from './channel-tls.ts';
import type { CallTransport } from './client-call.ts';
import { DirectCall } from './direct/direct-call.ts';

export type { ClientTls } from './channel-tls.ts';

export interface ChannelOptions {
  /** `host:port`, `[ipv6]:port`, or `unix:///path`. */
  readonly address: string;
  /** Called for each new connection. Without it the channel has no TLS, as for unix sockets. */
  readonly tls?: () => ClientTls;
  /** The largest response accepted. */
  readonly messageBytesMax?: number;
  /** Whether to detect a dead peer by pings while calls are open. Defaults to true with TLS. */
  readonly keepalive?: boolean;
  /**
   * How long the peer may take to answer a ping. A busy machine can take seconds, so use more than
   * the default for long streams that must begin again when the connection breaks.
   */
  readonly keepaliveTimeoutMs?: number;
  /** How many bytes the server may send on a stream before they are read. */
  readonly windowBytes?: number;
  /** After this time without a connection, waiting calls fail and a new connection is tried. */
  readonly connectTimeoutMs?: number;
}

/** containerd's limit, too. Larger than the limit of requests, because of responses with lists. */
const messageBytesMaxDefault = 16 * 1024 * 1024;
/** A dead peer is detected after at most the sum, which is less than a node's grace period. */
export const clientKeepalive = { periodMs: 2_000, timeoutMs: 3_000 } as const;
/**
 * The first retry is fast, for a restarting daemon; later ones still notice a healed network soon.
 */
const reconnectFirstMs = 50;
const reconnectMaxMs = 1_000;
/** The kernel resends a lost SYN after 1 s and 3 s; waiting for later resends takes too long. */
export const connectTimeoutMsDefault = 3_000;

export class Channel {
  readonly address: string;
  readonly #options: ChannelOptions;
  readonly #clock: Clock;
  readonly #tls: TlsCredentials | undefined;
  #inner: grpc.Channel;
  #connectTimer: Timer | undefined;
  #isClosed = false;

  constructor(options: ChannelOptions, clock: Clock) {
    this.address = options.address;
    this.#options = options;
    this.#clock = clock;
    this.#tls = options.tls === undefined ? undefined : new TlsCredentials(options.tls);
    this.#inner = this.#dial();
  }

  /** Only for `ClientCall`. Throws `unavailable` after `close`. */
  createCall(path: string, deadlineMs: number): grpc.experimental.CallStream {
    if (this.#isClosed) {
      throw new ShoalError('unavailable', `the channel to ${this.address} is closed`);
    }
    if (this.#inner.getConnectivityState(false) !== grpc.connectivityState.READY) {
      this.#watchConnecting();
    }
    // grpc-js compares the deadline with the system's clock.
    return this.#inner.createCall(path, systemClock.now() + deadlineMs, undefined, null, undefined);
  }

  /** Only for `ClientCall`. Throws `unavailable` after `close`. */
  createDirectCall(path: string): CallTransport {
    const tls = this.#tls;
    const overGrpc = (): CallTransport => this.createCall(path, Number.POSITIVE_INFINITY);
    if (tls === undefined || this.#isClosed) return overGrpc();
    return new DirectCall({
      address: this.address,
      path,
      messageBytesMax: this.#options.messageBytesMax ?? messageBytesMaxDefault,
      secure: (socket, protocols) => tls.secure(socket, protocols),
      overGrpc,
    });
  }

  /** Turns grpc-js's status text for a failed connection into the end of an error message. */
  explainUnavailable(details: string): string {
    if (details.startsWith('Channel closed')) {
      return this.#isClosed ? 'the channel is closed' : `no connection within ${this.#limitMs} ms`;
    }
    return details
      .replace(/^No connection established\. (Last error: )?(Error: )?/, '')
      .replace(/ ?\(\d{4}-\d\d-\d\dT[\d:.]+Z\)/, '')
      .replace(/\. Resolution note:.*$/, '')
      .trim();
  }

  /** Closes the connection once its open calls have ended. New calls fail. */
  close(): void {
    this.#isClosed = true;
    this.#connectTimer?.cancel();
    this.#inner.close();
    this.#tls?.abandonHandshakes();
  }

  /**
   * grpc-js has no time limit for connecting, and with lost SYNs an attempt takes two minutes. So
   * after the limit the inner channel is replaced, which also fails the calls that wait for it.
   */
  #watchConnecting(): void {
    if (this.#connectTimer !== undefined) return;
    this.#connectTimer = this.#clock.schedule(this.#limitMs, () => {
      this.#connectTimer = undefined;
      if (this.#inner.getConnectivityState(false) === grpc.connectivityState.READY) return;
      const stuck = this.#inner;
      this.#inner = this.#dial();
      stuck.close();
      this.#tls?.abandonHandshakes();
    });
  }

  get #limitMs(): number {
    return this.#options.connectTimeoutMs ?? connectTimeoutMsDefault;
  }

  #dial(): grpc.Channel {
    const isUnix = this.address.startsWith('unix:');
    const keepalive = this.#options.keepalive ?? this.#options.tls !== undefined;
    const credentials = this.#tls ?? grpc.credentials.createInsecure();
    return new grpc.Channel(this.address, credentials, {
      'grpc.max_receive_message_length': this.#options.messageBytesMax ?? messageBytesMaxDefault,
      'grpc.max_send_message_length': -1,
      'grpc.initial_reconnect_backoff_ms': reconnectFirstMs,
      'grpc.max_reconnect_backoff_ms': reconnectMaxMs,
      ...(keepalive
        ? {
            'grpc.keepalive_time_ms': clientKeepalive.periodMs,
            'grpc.keepalive_timeout_ms':
              this.#options.keepaliveTimeoutMs ?? clientKeepalive.timeoutMs,
          }
        : {}),
      ...(this.#options.windowBytes === undefined
        ? {}
        : { 'grpc-node.flow_control_window': this.#options.windowBytes }),
      ...(isUnix ? { 'grpc.default_authority': 'localhost' } : {}),
      // With a retry buffer, grpc-js would report a message as written before it is.
      'grpc.enable_retries': 0,
      'grpc.per_rpc_retry_buffer_size': 0,
      // Keeps a new inner channel from joining the stuck connection attempt of the old one.
      'grpc.use_local_subchannel_pool': 1,
      'grpc.enable_http_proxy': 0,
      'grpc.service_config_disable_resolution': 1,
      'grpc.enable_channelz': 0,
    });
  }
}

/** Opens a channel. It connects with the first call. */
export function openChannel(options: ChannelOptions, clock: Clock = systemClock): Channel {
  return new Channel(options, clock);
}
