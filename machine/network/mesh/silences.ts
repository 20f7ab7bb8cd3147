/**
 * Looks after the connections with nodes that are silent, or were a moment ago. It acts 1, 2, 4, …
 * seconds after each change, because packets get lost and a rebooted node needs time for its networks.
 */
import type { Clock, Timer } from '#lib/clock';
import { explain, isShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import {
  EndpointRole,
  EndpointState,
  type NetworkTable,
  type TableEndpoint,
} from '#proto/gen/shoal';
import type { Kernel } from '../kernel/kernel.ts';
import type { ConnectionsOperation } from '../kernel/operations.ts';
import { type NamespaceOptions, overlayNamespace, sandboxName } from '../names.ts';
import { isGone, readyByService } from '../rows/backends.ts';
import { inOnlyOne } from '../rows/slices.ts';
import type { NetworkTablesView } from '../table-source.ts';

const firstLookMs = 1_000;
/**
 * How long connections wait for a node that is down and silent. Some tasks are never replaced, such
 * as those of global services, and their peers must not hang for ever.
 */
export const patienceMs = 64_000;

export interface SilencesOptions extends NamespaceOptions {
  readonly nodeId: string;
  readonly hasConntrack: boolean;
}

export interface SilencesDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly kernel: Pick<Kernel, 'apply' | 'listNamespaces'>;
  readonly tables: Pick<NetworkTablesView, 'tables'>;
}

/** What a sandbox must do for `nodeIds`, which fell silent or returned `ageMs` ago. Pure. */
export function planConnections(
  { endpoints }: NetworkTable,
  silentNodes: ReadonlySet<string>,
  nodeIds: ReadonlySet<string>,
  ageMs: number,
): ConnectionsOperation[] {
  const ready = readyByService(endpoints, silentNodes);
  const kindOf = (endpoint: TableEndpoint): ConnectionsOperation['kind'] | undefined => {
    // The other side may have ended a connection meanwhile, or lost it in a reboot.
    if (!silentNodes.has(endpoint.nodeId)) return 'check-connections';
    const isPrimary = endpoint.role === EndpointRole.ROLE_PRIMARY;
    // The row of a primary does not drain when its node is down.
    const mayBeDown = isPrimary || endpoint.state === EndpointState.ENDPOINT_DRAINING;
    const isOverdue = ageMs >= patienceMs && mayBeDown;
    if (isOverdue || isGone(endpoint, silentNodes)) return 'end-connections';
    // An attempt to reach a primary is then refused. Its growing pauses would outlast the election.
    return isPrimary || ready.has(endpoint.serviceId) ? 'rebalance-flows' : undefined;
  };
  const concerned = endpoints.filter(({ nodeId }) => nodeIds.has(nodeId));
  return (['end-connections', 'rebalance-flows', 'check-connections'] as const).flatMap((kind) => {
    const addresses = concerned.flatMap((each) => (kindOf(each) === kind ? each.addresses : []));
    return addresses.length === 0 ? [] : [{ kind, addresses }];
  });
}

/**
 * What a sandbox must do when its own node is back. The nodes at which clients came in may have
 * reset them meanwhile, and could not tell the tasks here. Pure.
 */
function planReturn({ gateway, endpoints }: NetworkTable, nodeId: string): ConnectionsOperation[] {
  const own = gateway ? endpoints.filter((each) => each.nodeId === nodeId) : [];
  const addresses = own.flatMap((each) => each.addresses);
  return addresses.length === 0 ? [] : [{ kind: 'check-relayed', addresses }];
}

export class Silences {
  readonly #options: SilencesOptions;
  readonly #deps: SilencesDeps;
  /** The next look at each group of nodes whose last change was at the same moment. */
  readonly #looks = new Map<Set<string>, Timer>();
  #silent: ReadonlySet<string> = new Set();
  #isConnected = false;

  constructor(options: SilencesOptions, deps: SilencesDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /** Call when other nodes are silent than before. */
  follow(silent: ReadonlySet<string>): void {
    const changed = inOnlyOne(this.#silent, silent);
    this.#silent = silent;
    this.#begin(changed);
  }

  /** A node that hears from the leader again may have been silent for the others. */
  setConnected(isConnected: boolean): void {
    if (isConnected && !this.#isConnected) this.#begin([this.#options.nodeId]);
    this.#isConnected = isConnected;
  }

  #begin(changed: readonly string[]): void {
    for (const group of this.#looks.keys()) for (const id of changed) group.delete(id);
    if (this.#options.hasConntrack) this.#schedule(new Set(changed), 0);
  }

  stop(): void {
    for (const timer of this.#looks.values()) timer.cancel();
    this.#looks.clear();
  }

  #schedule(group: Set<string>, ageMs: number): void {
    for (const id of group) if (ageMs >= patienceMs && !this.#silent.has(id)) group.delete(id);
    this.#looks.delete(group);
    if (group.size === 0) return;
    const pauseMs = Math.min(Math.max(ageMs, firstLookMs), patienceMs);
    const timer = this.#deps.clock.schedule(pauseMs, async () => {
      for (const table of this.#deps.tables.tables())
        await this.#look(table, group, ageMs + pauseMs);
      if (this.#looks.has(group)) this.#schedule(group, ageMs + pauseMs);
    });
    this.#looks.set(group, timer);
  }

  /** A failure is logged and left to the next look. */
  async #look(table: NetworkTable, group: ReadonlySet<string>, ageMs: number): Promise<void> {
    const { kernel, log } = this.#deps;
    const { nodeId, namespacePrefix: prefix } = this.#options;
    const sandbox = table.gateway ? sandboxName(prefix) : overlayNamespace(prefix, table.networkId);
    try {
      if (!(await kernel.listNamespaces(sandbox)).has(sandbox)) return;
      const operations = group.has(nodeId)
        ? planReturn(table, nodeId)
        : planConnections(table, this.#silent, group, ageMs);
      await kernel.apply(sandbox, operations);
    } catch (error) {
      if (!isShoalError(error)) throw error;
      const fields = { network: table.name, err: explain(error) };
      log.warn('connections with a node that was silent may hang', fields);
    }
  }
}
