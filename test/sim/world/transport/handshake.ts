/** What both ends of a TLS handshake decide, from the real certificates and their own clocks. */
import { X509Certificate } from 'node:crypto';
import type { TLSSocket } from 'node:tls';
import { type Caller, callerOf } from '#lib/rpc/caller';
import { type ClientTls, foreignRootText } from '#lib/rpc/channel-tls';
import type { ServerTls } from '#lib/rpc/server';
import { chainProblem } from '#lib/tls/verify';

type Facts = ReturnType<X509Certificate['toLegacyObject']>;

/** Verifies each certificate once: nodes connect far more often than they get new ones. */
export class Handshakes {
  readonly #facts = new Map<string, Facts>();
  readonly #trusted = new Map<string, boolean>();

  isTrusted(certPem: string, rootsPem: string): boolean {
    const key = certPem + rootsPem;
    const isTrusted = this.#trusted.get(key) ?? chainProblem(certPem, rootsPem) === undefined;
    this.#trusted.set(key, isTrusted);
    return isTrusted;
  }

  /** Why the client refuses the server; undefined if it accepts. */
  refusal(client: ClientTls, server: ServerTls, nowMs: number): string | undefined {
    if (client.rootsPem === 'unverified') return undefined;
    if (!this.isTrusted(server.certPem, client.rootsPem)) return foreignRootText;
    const { subject, subjectaltname = '', valid_from, valid_to } = this.#factsOf(server.certPem);
    if (nowMs < Date.parse(valid_from)) return 'its certificate is not valid yet';
    if (nowMs > Date.parse(valid_to)) return 'its certificate has expired';
    if (!subjectaltname.split(', ').includes(`DNS:${client.serverName}`)) {
      return `its certificate is not for ${client.serverName}`;
    }
    const { commonName = subject.CN } = client;
    return commonName === subject.CN ? undefined : `the server is ${subject.CN}, not ${commonName}`;
  }

  /** The client as the server sees it. */
  caller({ identity }: ClientTls, server: ServerTls, remoteAddress: string): Caller {
    const authorized = identity !== undefined && this.isTrusted(identity.certPem, server.rootsPem);
    const socket = {
      remoteAddress,
      authorized,
      authorizationError: authorized ? null : 'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
      getPeerCertificate: () => (identity === undefined ? {} : this.#factsOf(identity.certPem)),
    };
    return callerOf(socket as unknown as TLSSocket);
  }

  #factsOf(certPem: string): Facts {
    const facts = this.#facts.get(certPem) ?? new X509Certificate(certPem).toLegacyObject();
    this.#facts.set(certPem, facts);
    return facts;
  }
}
