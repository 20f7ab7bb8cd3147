/**
 * What ordering a certificate needs of the network. Each method rejects with `unavailable` and a
 * message that names the peer, or with the reason of its signal.
 */
import type { Web, WebResponse } from '#lib/http/web';

export interface DnsServer {
  readonly host: string;
  readonly port: number;
}

export interface AcmeNetwork extends Web {
  /** Empty if the name does not exist or has no address. */
  addressesOf(host: string, signal: AbortSignal): Promise<readonly string[]>;
  /** Gets `url` from `address` as an authority does: without a proxy, with any certificate. */
  getFrom(address: string, url: string, signal: AbortSignal): Promise<WebResponse>;
  /** Sends one DNS message over TCP and returns the answer. */
  exchange(server: DnsServer, message: Buffer, signal: AbortSignal): Promise<Buffer>;
  /** The target of the name's CNAME record. Undefined if it has none, or that is not known. */
  aliasOf(name: string, signal: AbortSignal): Promise<string | undefined>;
  /** The name's TXT records at each authoritative server of its zone that answers. */
  textsOf(name: string, signal: AbortSignal): Promise<readonly (readonly string[])[]>;
}
