/**
 * The client side of TLS. It reads the key material for every new connection, so a renewed
 * certificate takes effect with the next connection and existing connections stay open.
 */
import type { Socket } from 'node:net';
import { connect, type TLSSocket } from 'node:tls';
import { CallCredentials, ChannelCredentials, type experimental } from '@grpc/grpc-js';
import { clientContext, type Identity } from './tls-context.ts';

export interface ClientTls {
  /**
   * The roots that the server's certificate must chain to. 'unverified' accepts any server. Use it
   * only to fetch the root itself, whose digest the caller then checks.
   */
  readonly rootsPem: string | 'unverified';
  /** The DNS name that the server's certificate must have, independent of the address. */
  readonly serverName: string;
  /** The common name that the server's certificate must have, to reach one particular node. */
  readonly commonName?: string;
  /** The client's certificate. Without it the server sees an anonymous caller. */
  readonly identity?: Identity;
}

/** The error text when the server's certificate does not chain to a trusted root. */
export const foreignRootText =
  'its certificate comes from a root that this node does not trust: it belongs to another swarm, ' +
  'or the root was replaced while this node was away';

/** OpenSSL's error codes for this case. */
const foreignRootCodes: ReadonlySet<string | undefined> = new Set([
  'CERT_SIGNATURE_FAILURE',
  'DEPTH_ZERO_SELF_SIGNED_CERT',
  'SELF_SIGNED_CERT_IN_CHAIN',
  'UNABLE_TO_GET_ISSUER_CERT',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
]);

/** OpenSSL's texts for these errors do not say that a clock is the usual cause. */
const timeTexts: ReadonlyMap<string | undefined, string> = new Map([
  [
    'CERT_NOT_YET_VALID',
    'its certificate is not valid yet: the clock of this machine may be behind',
  ],
  ['CERT_HAS_EXPIRED', 'its certificate has expired, or the clock of this machine is ahead'],
]);

export class TlsCredentials extends ChannelCredentials {
  readonly #loadMaterial: () => ClientTls;
  readonly #handshakes = new Set<Socket>();

  constructor(loadMaterial: () => ClientTls) {
    super();
    this.#loadMaterial = loadMaterial;
  }

  override _isSecure(): boolean {
    return true;
  }

  override _equals(other: ChannelCredentials): boolean {
    return this === other;
  }

  override _createSecureConnector(): experimental.SecureConnector {
    const none = CallCredentials.createEmpty();
    return {
      connect: async (socket) => ({ socket: await this.secure(socket, ['h2']), secure: true }),
      waitForReady: () => Promise.resolve(),
      getCallCredentials: () => none,
      destroy: () => {},
    };
  }

  /** Closes the sockets of unfinished handshakes. grpc-js would wait for them without a limit. */
  abandonHandshakes(): void {
    for (const socket of this.#handshakes) socket.destroy();
  }

  /** `protocols` are offered by ALPN. */
  async secure(socket: Socket, protocols: readonly string[]): Promise<TLSSocket> {
    this.#handshakes.add(socket);
    try {
      return await startTls(socket, this.#loadMaterial(), protocols);
    } finally {
      this.#handshakes.delete(socket);
    }
  }
}

/** Resolves once the server's certificate has been verified. */
function startTls(
  socket: Socket,
  material: ClientTls,
  protocols: readonly string[],
): Promise<TLSSocket> {
  const isVerified = material.rootsPem !== 'unverified';
  return new Promise((resolve, reject) => {
    const secured = connect({
      socket,
      servername: material.serverName,
      ALPNProtocols: [...protocols],
      rejectUnauthorized: isVerified,
      secureContext: clientContext(isVerified ? material.rootsPem : undefined, material.identity),
    });
    // Keep this listener: after the handshake the HTTP/2 session learns of errors through 'close'.
    secured.on('error', (error: NodeJS.ErrnoException) => {
      const text = foreignRootCodes.has(error.code) ? foreignRootText : timeTexts.get(error.code);
      reject(text === undefined ? error : new Error(text));
    });
    secured.once('close', () => reject(new Error('connection closed during the TLS handshake')));
    secured.once('secureConnect', () => {
      // Reading the certificate is costly, so do it only if its name matters.
      const found =
        material.commonName === undefined ? undefined : secured.getPeerCertificate().subject?.CN;
      if (found === material.commonName) {
        resolve(secured);
        return;
      }
      secured.destroy();
      reject(new Error(`the server is ${found}, not ${material.commonName}`));
    });
  });
}
