/** A resolver that answers from a directory. It runs in the daemon or in the resolver's process. */
import type { Clock } from '#lib/clock';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import { parseResolvConf, type ResolvConf } from '../resolv-conf.ts';
import { Resolver } from '../resolver.ts';
import { Directory } from './directory.ts';

/** The node's resolv.conf is read again for a query that comes this long after the last reading. */
const resolvConfAgeMaxMs = 1_000;

export interface NameServerDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  /** Reads the node's own resolv.conf. */
  readResolvConf(): string;
}

export class NameServer {
  readonly directory = new Directory();
  readonly resolver: Resolver;
  readonly #deps: NameServerDeps;
  #resolvConf = parseResolvConf('');
  #readAtMs = Number.NEGATIVE_INFINITY;
  #isResolvConfMissing = false;

  constructor(deps: NameServerDeps) {
    this.#deps = deps;
    this.resolver = new Resolver(
      {},
      {
        ...deps,
        tables: this.directory,
        lookupContainer: (address) => this.directory.client(address),
        nodeServers: () => this.nodeServers(),
        nodeSearch: () => this.#currentResolvConf().search,
      },
    );
  }

  nodeServers(): readonly string[] {
    return this.#currentResolvConf().nameservers;
  }

  /** While the node's file is missing, this is the last known one. */
  #currentResolvConf(): ResolvConf {
    const { clock, log, readResolvConf } = this.#deps;
    if (clock.monotonic() - this.#readAtMs <= resolvConfAgeMaxMs) return this.#resolvConf;
    this.#readAtMs = clock.monotonic();
    try {
      this.#resolvConf = parseResolvConf(readResolvConf());
      this.#isResolvConfMissing = false;
    } catch (error) {
      if (!this.#isResolvConfMissing) {
        log.warn('cannot read the DNS servers of the node', { err: explain(error) });
      }
      this.#isResolvConfMissing = true;
    }
    return this.#resolvConf;
  }
}
