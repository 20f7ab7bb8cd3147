/**
 * Direct connections between the two nodes of a pass. They use TLS 1.3 with a pre-shared key, which
 * the sender makes for one connection and the leader hands to the receiver. The port is open only
 * while a connection is expected. The receiver connects, because in Node.js only a TLS client can read
 * without a new buffer for each record.
 */
import { once } from 'node:events';
import { type AddressInfo, isIP, type Socket, type SocketConstructorOpts } from 'node:net';
import {
  type ConnectionOptions,
  connect,
  createServer,
  type Server,
  type TLSSocket,
} from 'node:tls';
import type { Clock } from '#lib/clock';
import { explain, hasCode } from '#lib/errors';
import { newId } from '#lib/ids';
import { KeyedMutex } from '#lib/keyed-mutex';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import { ignoreRejection } from '#lib/signal';
import { brokenLink } from '#model/volumes/transfer';
import { Batches, forThisTurn } from './batches.ts';
import { writeTo } from './streams.ts';
import type { AwaitedLink, DirectLink, DirectLinks, LinkOffer } from './types.ts';

/** Swarm's port for gossip, which firewalls between nodes have open, and which Shoal does not use. */
export const directPort = 7946;
/** Enough for one lost packet. A firewall that drops packets costs this time once. */
export const connectDeadlineMs = 2_500;
/** How long a node does not try a silent address again, so that no last pass waits for it. */
export const silentForMs = 10 * 60_000;
const handshakeDeadlineMs = 5_000;
/** Connections that have not shown a key yet. A newer one pushes out the oldest. */
const strangersMax = 64;
const keyBytes = 32;
const recordBytes = 16 * 1024;
const keepAliveMs = 15_000;
/** The hash of the suites must be the one that OpenSSL assumes for a pre-shared key. */
const tlsOptions = {
  minVersion: 'TLSv1.3',
  ciphers: 'TLS_AES_128_GCM_SHA256:TLS_CHACHA20_POLY1305_SHA256',
  allowHalfOpen: true,
} as const;

export interface TlsLinksDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
}

interface Expected {
  readonly key: Uint8Array;
  readonly socket: PromiseWithResolvers<TLSSocket>;
}

export class TlsLinks implements DirectLinks {
  readonly #port: number;
  readonly #deps: TlsLinksDeps;
  /** By the address on which they listen. */
  readonly #listeners = new Map<string, Listener>();
  readonly #opening = new KeyedMutex();
  /** When each address was silent, on the monotonic clock. */
  readonly #silentAtMs = new Map<string, number>();

  constructor({ port = directPort }: { readonly port?: number }, deps: TlsLinksDeps) {
    this.#port = port;
    this.#deps = deps;
  }

  expect(host: string): Promise<AwaitedLink | undefined> {
    const { random, log } = this.#deps;
    return this.#opening.run(host, async () => {
      if (isIP(host) === 0) return undefined;
      try {
        const known = this.#listeners.get(host);
        const listener = known?.isOpen ? known : await Listener.open(host, this.#port);
        this.#listeners.set(host, listener);
        return listener.expect(newId(random), random.bytes(keyBytes));
      } catch (error) {
        log.warn('cannot listen for the data of a volume', { host, err: explain(error) });
        return undefined;
      }
    });
  }

  async connect(
    host: string,
    { port, id, key }: LinkOffer,
    signal: AbortSignal,
  ): Promise<DirectLink | undefined> {
    const { clock, log } = this.#deps;
    const isValid = isIP(host) !== 0 && port > 0 && port < 2 ** 16 && key.length === keyBytes;
    const silentAtMs = this.#silentAtMs.get(host) ?? Number.NEGATIVE_INFINITY;
    if (!isValid || clock.monotonic() - silentAtMs < silentForMs) return undefined;
    const record = new Uint8Array(recordBytes);
    const options: ConnectionOptions & Pick<SocketConstructorOpts, 'onread'> = {
      ...tlsOptions,
      host,
      port,
      // No certificate can stand in for the key.
      ca: [],
      checkServerIdentity: () => undefined,
      pskCallback: () => ({ identity: id, psk: Buffer.from(key) }),
      onread: {
        buffer: record,
        callback: (length) => {
          input.add(length === recordBytes ? record : record.subarray(0, length));
          return true;
        },
      },
    };
    const socket = connect(options);
    const input = new Batches(socket, forThisTurn);
    const timer = clock.schedule(connectDeadlineMs, () => {
      this.#silentAtMs.set(host, clock.monotonic());
      socket.destroy(new Error(`no answer within ${connectDeadlineMs} ms`));
    });
    try {
      await once(socket, 'secureConnect', { signal });
      if (!socket.isSessionReused()) throw new Error('the server does not know the key');
      return linkOf(socket, input);
    } catch (error) {
      socket.destroy();
      signal.throwIfAborted();
      log.info('no direct connection for the data of a volume', {
        host,
        port,
        err: explain(error),
      });
      return undefined;
    } finally {
      timer.cancel();
    }
  }
}

/** A server without a certificate, so that only a key lets a handshake succeed. */
class Listener {
  readonly #server: Server;
  /** By identity. */
  readonly #expected = new Map<string, Expected>();
  readonly #claims = new WeakMap<TLSSocket, string>();
  /** By the address and port of the other end. */
  readonly #strangers = new Map<string, Socket>();

  private constructor() {
    this.#server = createServer({
      ...tlsOptions,
      handshakeTimeout: handshakeDeadlineMs,
      pskCallback: (socket, id) => {
        this.#claims.set(socket, id);
        const key = this.#expected.get(id)?.key;
        return key === undefined ? null : Buffer.from(key);
      },
    });
    this.#server.on('connection', (socket: Socket) => this.#meet(socket));
    this.#server.on('secureConnection', (socket) => this.#admit(socket));
    this.#server.on('tlsClientError', (_, socket) => socket.destroy());
    // A failed `accept` concerns one connection, whose node then uses the leader.
    this.#server.on('error', () => undefined);
  }

  /**
   * Takes any port if this one is taken, as it is by a Docker Engine in a swarm. Listens on all
   * addresses if the machine lacks this one, as it does behind NAT.
   */
  static async open(host: string, port: number): Promise<Listener> {
    const listener = new Listener();
    try {
      await once(listener.#server.listen({ host, port }), 'listening');
      return listener;
    } catch (error) {
      const all = isIP(host) === 6 ? '::' : '0.0.0.0';
      if (host !== all && hasCode(error, 'EADDRNOTAVAIL')) return Listener.open(all, port);
      if (port === 0 || !hasCode(error, 'EADDRINUSE')) throw error;
      return Listener.open(host, 0);
    }
  }

  get isOpen(): boolean {
    return this.#server.listening;
  }

  expect(id: string, key: Uint8Array): AwaitedLink {
    const socket = Promise.withResolvers<TLSSocket>();
    this.#expected.set(id, { key, socket });
    const link = ignoreRejection(
      socket.promise.then((open) => linkOf(open, Batches.of(open, forThisTurn))),
    );
    return {
      offer: { port: (this.#server.address() as AddressInfo).port, id, key },
      link,
      close: () => {
        this.#withdraw(id);
        socket.reject(brokenLink('the offer was withdrawn'));
        ignoreRejection(link.then((open) => open.close()));
      },
    };
  }

  #meet(socket: Socket): void {
    const peer = peerOf(socket);
    const [oldest] = this.#strangers;
    if (oldest !== undefined && this.#strangers.size >= strangersMax) {
      this.#strangers.delete(oldest[0]);
      oldest[1].destroy();
    }
    this.#strangers.set(peer, socket);
    socket.once('close', () => this.#strangers.delete(peer));
  }

  #admit(socket: TLSSocket): void {
    const id = this.#claims.get(socket) ?? '';
    const expected = this.#expected.get(id);
    if (expected === undefined || !socket.isSessionReused()) {
      socket.destroy();
      return;
    }
    this.#strangers.delete(peerOf(socket));
    expected.socket.resolve(socket);
    this.#withdraw(id);
  }

  #withdraw(id: string): void {
    if (!this.#expected.delete(id) || this.#expected.size > 0) return;
    this.#server.close();
    for (const socket of this.#strangers.values()) socket.destroy();
  }
}

function peerOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress} ${remotePort}`;
}

function linkOf(socket: TLSSocket, input: Batches): DirectLink {
  // An error ends the input and fails the writes.
  socket.on('error', () => undefined);
  socket.setNoDelay(true).setKeepAlive(true, keepAliveMs);
  return {
    input,
    write: async (bytes) => {
      if (!(await writeTo(socket, bytes))) throw brokenLink('the other node has closed it');
    },
    end: () => void socket.end(),
    close: () => void socket.destroy(),
  };
}
