/** A resolver that opens its own sockets, in the namespace of this process. */
import { openSocket } from '#lib/linux/sockets';
import { resolverPort } from '../../names.ts';
import { resolverAddress } from '../render-dns.ts';
import { Resolver, type ResolverDeps, type ResolverOptions } from '../resolver.ts';
import { type OpenSockets, socketsBy } from '../sockets/open.ts';

export const openHere: OpenSockets = socketsBy((address) => openSocket(undefined, address));

interface ListeningOptions extends ResolverOptions {
  /** By default where containers send their queries. */
  readonly address?: string;
  readonly port?: number;
}

export class ListeningResolver extends Resolver {
  readonly #address: string;
  /** The port that it listens on, once started. */
  port: number;

  constructor(options: ListeningOptions, deps: ResolverDeps) {
    super(options, deps);
    this.#address = options.address ?? resolverAddress;
    this.port = options.port ?? resolverPort;
  }

  /** Throws `unavailable` when the address does not exist or the port is taken. */
  async start(): Promise<void> {
    const open = (): ReturnType<OpenSockets> => openHere(this.#address, this.port);
    // Any free UDP port may be taken for TCP, by a test that runs beside this one.
    const { udp, tcp } = await (this.port === 0 ? open().catch(open).catch(open) : open());
    this.port = udp.address().port;
    this.serveUdp(udp);
    this.serveTcp(tcp);
  }
}
