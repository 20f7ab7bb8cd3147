/** A resolver that opens its own sockets, in the namespace of this process. */
import { openSocket } from '#lib/linux/sockets';
import { resolverPort } from '../../names.ts';
import { resolverAddress } from '../render-dns.ts';
import { Resolver, type ResolverDeps, type ResolverOptions } from '../resolver.ts';
import { type OpenSockets, socketsBy } from '../sockets/open.ts';

const openOnce = socketsBy((address) => openSocket(undefined, address));
const attemptsMax = 20;

/** Tries port 0 again, because another test may use the free UDP port for TCP. */
export const openHere: OpenSockets = async (address, port) => {
  for (let attempt = 1; ; attempt++) {
    try {
      return await openOnce(address, port);
    } catch (error) {
      if (port !== 0 || attempt === attemptsMax) throw error;
    }
  }
};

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
    const { udp, tcp } = await openHere(this.#address, this.port);
    this.port = udp.address().port;
    this.serveUdp(udp);
    this.serveTcp(tcp);
  }
}
