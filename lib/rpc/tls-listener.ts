/**
 * The server side of TLS. It requests and verifies a client certificate but keeps the connection
 * open even if that fails, so that the caller gets the reason as the error of its call. New key
 * material applies to new connections.
 */
import { constants } from 'node:crypto';
import { once } from 'node:events';
import {
  type AddressInfo,
  createServer as createTcpServer,
  type Socket,
  type Server as TcpServer,
} from 'node:net';
import { createServer, type DetailedPeerCertificate, type Server, type TLSSocket } from 'node:tls';
import { ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import { pemOf } from '#lib/tls/pem';
import { chainProblem } from '#lib/tls/verify';
import { directProtocol } from './direct/frames.ts';
import { algorithms } from './tls-context.ts';

export interface ServerTls {
  /** The roots that clients' certificates must chain to. */
  readonly rootsPem: string;
  /** The certificate, followed by intermediates if there are any. */
  readonly certPem: string;
  readonly keyPem: string;
}

export interface TlsListenerOptions {
  /** As in Go, both `0.0.0.0` and `::` stand for all addresses of both families. */
  readonly host: string;
  /** 0 picks a free port. */
  readonly port: number;
}

const everyAddress = ['0.0.0.0', '::'];
/** Closes connections of clients that do not complete the handshake. */
const handshakeTimeoutMs = 10_000;
/** One manager may hold the sessions of all agents. More connections are an attack or a mistake. */
const connectionsMax = 20_000;
/**
 * Connections that may wait to be accepted. Node.js takes one in each turn of its event loop, so
 * this queue admits returning nodes as fast as the leader serves them. It holds some seconds of
 * work: in a longer one, clients would give up before their handshake.
 */
const backlog = 512;
/** Up to this many connections, speed matters more than the 48 KiB that each of them could save. */
const fastConnectionsMax = 128;

export class TlsListener {
  readonly #tcp: TcpServer = createTcpServer();
  /** Does not listen: it gets the connections of `#tcp`. */
  readonly #server: Server;
  readonly #sockets = new Set<TLSSocket>();
  /** All connections, including those in the TLS handshake. */
  readonly #connections = new Set<Socket>();
  #rootsPem: string;

  constructor(
    tls: ServerTls,
    log: Logger,
    onConnection: (socket: TLSSocket) => void,
    { handshakeTimeout = handshakeTimeoutMs, fastMax = fastConnectionsMax } = {},
  ) {
    this.#rootsPem = tls.rootsPem;
    this.#server = createServer({
      ...contextOf(tls),
      requestCert: true,
      rejectUnauthorized: false,
      ALPNProtocols: [directProtocol, 'h2'],
      handshakeTimeout,
    });
    this.#tcp.maxConnections = connectionsMax;
    this.#tcp.on('connection', (connection: Socket) => {
      this.#connections.add(connection);
      connection.on('close', () => this.#connections.delete(connection));
      const secure = (): boolean => this.#server.emit('connection', connection);
      if (this.#connections.size <= fastMax) secure();
      else afterFirstBytes(connection, handshakeTimeout, secure);
    });
    this.#server.on('tlsClientError', (error, socket) => {
      log.debug('TLS handshake failed', { peer: socket.remoteAddress, err: error });
      // Node.js does not close the connection when the handshake times out.
      socket.destroy();
    });
    this.#server.on('secureConnection', (socket) => {
      this.#sockets.add(socket);
      socket.on('close', () => this.#sockets.delete(socket));
      socket.on('error', (error) => {
        log.debug('connection broke', { peer: socket.remoteAddress, err: error });
      });
      socket.setNoDelay(true);
      onConnection(socket);
    });
  }

  /** Resolves with the port. Rejects with `unavailable` if the address cannot be bound. */
  async listen({ host, port }: TlsListenerOptions): Promise<number> {
    // Without a host, Node.js listens on both families, or on IPv4 if the kernel has no IPv6.
    const options = { port, backlog, ...(!everyAddress.includes(host) && { host }) };
    await once(this.#tcp.listen(options), 'listening').catch((cause: Error) => {
      const message = `cannot listen on ${host}:${port}: ${cause.message}`;
      throw new ShoalError('unavailable', message, { cause });
    });
    return (this.#tcp.address() as AddressInfo).port;
  }

  /** Closes connections of peers whose certificates do not chain to the new roots. */
  update(tls: ServerTls): void {
    this.#server.setSecureContext(contextOf(tls));
    if (tls.rootsPem === this.#rootsPem) return;
    this.#rootsPem = tls.rootsPem;
    for (const socket of this.#sockets) {
      const chainPem = peerChainOf(socket);
      if (chainPem !== '' && chainProblem(chainPem, tls.rootsPem) !== undefined) socket.destroy();
    }
  }

  /** Accepts no more connections. Resolves once the last one has closed. */
  close(): Promise<void> {
    return new Promise((resolve) => this.#tcp.close(() => resolve()));
  }

  destroyConnections(): void {
    for (const connection of this.#connections) connection.destroy();
  }
}

/**
 * A TLS socket of Node.js keeps its first input buffer for good. That has 64 KiB, unless the socket
 * begins with bytes that were read before: then it has 1 KiB, and later ones have 16 KiB.
 */
function afterFirstBytes(connection: Socket, timeoutMs: number, proceed: () => void): void {
  const close = (): Socket => connection.destroy();
  connection.setTimeout(timeoutMs, close);
  connection.on('error', close);
  connection.once('readable', () => {
    connection.setTimeout(0, close);
    if (connection.readableLength === 0) close();
    else proceed();
  });
}

/** Returns the peer's certificates as PEM, leaf first; empty for a peer without a certificate. */
function peerChainOf(socket: TLSSocket): string {
  const ders = new Set<Buffer>();
  let next: DetailedPeerCertificate | undefined = socket.getPeerCertificate(true);
  while (next?.raw !== undefined && !ders.has(next.raw)) {
    ders.add(next.raw);
    next = next.issuerCertificate;
  }
  return [...ders].map((der) => pemOf('CERTIFICATE', der)).join('');
}

function contextOf(tls: ServerTls) {
  return {
    ca: tls.rootsPem,
    cert: tls.certPem,
    key: tls.keyPem,
    ...algorithms(),
    honorCipherOrder: true,
    // A resumed session would reuse the result of an earlier certificate verification.
    secureOptions: constants.SSL_OP_NO_TICKET,
  };
}
