/** Manages all overlay networks of this node. Each network applies its changed tables by itself. */

import type { Clock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { settleAll } from '#lib/signal';
import type { NetworkTable } from '#proto/gen/shoal';
import { overlayNamespace, shortId, shortIdOfLink } from '../names.ts';
import { wholeRemoval } from '../sandbox/desired.ts';
import { type KernelDeps, removeOnce } from '../sandbox/reconciler.ts';
import { type ContainerLink, type NetworkTablesView, waitForTables } from '../table-source.ts';
import type { StampOf } from '../verify/kernel-watch.ts';
import type { NodeWireguard } from '../wireguard/wireguard.ts';
import { type OverlayEndpoint, type OverlayOptions, ownNode } from './desired.ts';
import { OverlayNetwork, ownership } from './overlay.ts';

/** A table arrives with the task's assignment or just after it, unless the managers are down. */
const tableWaitMs = 5_000;

export interface OverlaysOptions extends OverlayOptions {
  readonly namespacePrefix: string;
  readonly hasConntrack: boolean;
}

export interface OverlaysDeps extends KernelDeps {
  readonly tables: NetworkTablesView;
  readonly clock: Clock;
  silentNodes(): ReadonlySet<string>;
  readonly wireguard: Pick<NodeWireguard, 'ready'>;
}

/** A container that is to join a network. */
export interface OverlayRequest extends OverlayEndpoint {
  readonly networkId: string;
  readonly networkName: string;
}

export class Overlays {
  readonly #options: OverlaysOptions;
  readonly #deps: OverlaysDeps;
  readonly #networks = new Map<string, OverlayNetwork>();
  /** Short ids of the containers that have all their networks. */
  readonly #joined = new Set<string>();
  /** Names of the namespaces of an earlier run. */
  #foundNamespaces: ReadonlySet<string> = new Set();
  /** Those of them that no network has taken over, and whose removal has not begun. */
  #unclaimed = new Set<string>();
  /** Short ids of earlier containers that may still attach; undefined while all of them may. */
  #awaited: Set<string> | undefined;
  /** Networks that earlier containers were connected to by hand and may connect to again. */
  readonly #awaitedLinks = new Map<string, ContainerLink>();
  /** Short ids of detached containers, recorded only while `#awaited` is undefined. */
  readonly #detached = new Set<string>();

  constructor(options: OverlaysOptions, deps: OverlaysDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /** Finds the namespaces of an earlier run. `applied` is wrong until this has succeeded. */
  async recover(): Promise<void> {
    const { namespacePrefix } = this.#options;
    this.#foundNamespaces = await this.#deps.kernel.listNamespaces(`${namespacePrefix}n-`);
    this.#unclaimed = new Set(this.#foundNamespaces);
  }

  /** Updates the namespaces of an earlier run whose network has a table. */
  async start(): Promise<void> {
    this.changed('all');
    await this.applyChanges();
  }

  /** Takes over the found namespaces. A table may arrive after the start if its file was lost. */
  #adoptFound(): void {
    for (const { networkId } of this.#overlayTables()) {
      if (this.#unclaimed.delete(overlayNamespace(this.#options.namespacePrefix, networkId)))
        this.#networkFor(networkId);
    }
  }

  /**
   * Removes the leftovers of an earlier run, except for these containers. `links` are networks that
   * they are connected to beside those that they attach with.
   */
  async retain(
    containerIds: readonly string[],
    links: readonly ContainerLink[] = [],
  ): Promise<void> {
    for (const link of links) {
      const isThere = this.#networks.get(link.networkId)?.has(link.containerId) === true;
      if (!isThere) this.#awaitedLinks.set(keyOfLink(link), link);
    }
    // A container may have left since the caller listed it.
    const isOpen = (id: string): boolean => !this.#joined.has(id) && !this.#detached.has(id);
    this.#awaited = new Set(containerIds.map(shortId).filter(isOpen));
    this.#detached.clear();
    await this.#removeUnused();
  }

  /** Removes all networks, also those that could not be created. Rejects if one of them stays. */
  async clear(): Promise<void> {
    const { namespacePrefix } = this.#options;
    await Promise.all([...this.#networks.values()].map(({ reconciler }) => reconciler.settled()));
    this.#networks.clear();
    this.#foundNamespaces = new Set();
    this.#unclaimed.clear();
    const names = await this.#deps.kernel.listNamespaces(overlayNamespace(namespacePrefix, ''));
    await settleAll([...names].map((name) => this.#removeNamespace(name)));
  }

  /** Call when the container has all its networks. */
  async joined(containerId: string): Promise<void> {
    this.#joined.add(shortId(containerId));
    if (this.#awaited?.delete(shortId(containerId)) && this.#awaited.size === 0)
      await this.#removeUnused();
  }

  /** Call when the container is connected to this network or will not ask for it any more. */
  async linkSettled(link: ContainerLink): Promise<void> {
    if (this.#awaitedLinks.delete(keyOfLink(link)) && !this.#awaitsContainers())
      await this.#removeUnused();
  }

  async #removeUnused(): Promise<void> {
    for (const name of this.#awaitsContainers() ? [] : this.#foundNamespaces) {
      // Check each time: a container may have joined meanwhile.
      if (!this.#isUsed(name)) await this.#removeNamespace(name);
    }
    this.changed('all');
    await this.applyChanges();
  }

  /** Whether a network of this run uses the namespace or will use it. */
  #isUsed(name: string): boolean {
    const awaited = [...this.#awaitedLinks.values()].map(({ networkId }) => networkId);
    const ids = [...this.#networks.keys(), ...awaited];
    return ids.some((id) => overlayNamespace(this.#options.namespacePrefix, id) === name);
  }

  #awaitsContainers(): boolean {
    return this.#awaited === undefined || this.#awaited.size > 0;
  }

  #awaitsLinks(networkId: string): boolean {
    return [...this.#awaitedLinks.values()].some((link) => link.networkId === networkId);
  }

  #mayAttachAgain(networkId: string, linkName: string): boolean {
    const id = shortIdOfLink(linkName) ?? '';
    if (this.#awaitedLinks.has(keyOfLink({ containerId: id, networkId }))) return true;
    return this.#awaited === undefined ? !this.#detached.has(id) : this.#awaited.has(id);
  }

  /**
   * Gives the container its interface on one network. Idempotent. Throws `failed_precondition` for
   * an encrypted network on a node that cannot encrypt, `unavailable` while the network's table is
   * missing.
   */
  async attach(request: OverlayRequest): Promise<void> {
    const table = await this.#waitForTable(request);
    if (table.encrypted) await this.#deps.wireguard.ready(table);
    await this.#networkFor(request.networkId).attach(request);
  }

  async detach(containerId: string): Promise<void> {
    const id = shortId(containerId);
    const isAwaited =
      !this.#joined.has(id) &&
      (this.#awaited === undefined ? !this.#detached.has(id) : this.#awaited.has(id));
    const links = [...this.#awaitedLinks.values()].filter(
      (link) => shortId(link.containerId) === id,
    );
    this.#joined.delete(id);
    const isLast = this.#awaited?.delete(id) === true && this.#awaited.size === 0;
    if (this.#awaited === undefined) this.#detached.add(id);
    const networks = [...this.#networks.values()];
    // It is unknown which networks an earlier container is on, so update all of them.
    const concerned = networks.filter((network) => isAwaited || network.has(containerId));
    await Promise.all(
      concerned.map((network) =>
        network.has(containerId) ? network.detach(containerId) : network.reconciler.change(),
      ),
    );
    for (const link of links) await this.linkSettled(link);
    if (isLast) await this.#removeUnused();
  }

  /** Removes the container's interface on one network. Idempotent. */
  async disconnect({ containerId, networkId }: ContainerLink): Promise<void> {
    const network = this.#networks.get(networkId);
    if (network?.has(containerId) === true) await network.detach(containerId);
  }

  /** Includes containers that have yet to attach after a restart, so that callers detach them. */
  has(containerId: string): boolean {
    if (this.#awaited?.has(shortId(containerId)) === true) return true;
    return [...this.#networks.values()].some((network) => network.has(containerId));
  }

  /** The container's interfaces on the other overlays, also those that the kernel lacks now. */
  devicesOf(containerId: string, exceptId: string): string[] {
    return [...this.#networks].flatMap(([id, network]) =>
      id === exceptId ? [] : (network.deviceOf(containerId) ?? []),
    );
  }

  /** Whether the namespace is that of a network with containers on this node. */
  hasContainersIn(namespace: string): boolean {
    const { namespacePrefix } = this.#options;
    return [...this.#networks].some(
      ([id, network]) =>
        network.endpointCount > 0 && overlayNamespace(namespacePrefix, id) === namespace,
    );
  }

  /** Marks networks as changed, for the next `applyChanges`. */
  changed(networkIds: readonly string[] | 'all'): void {
    if (this.#unclaimed.size > 0) this.#adoptFound();
    for (const [id, network] of this.#networks) {
      if (networkIds === 'all' || networkIds.includes(id)) network.reconciler.isDirty = true;
    }
  }

  /** Updates all changed networks in the kernel. Rejects when one of them failed. */
  async applyChanges(): Promise<void> {
    const dirty = [...this.#networks.values()].filter(({ reconciler }) => reconciler.isDirty);
    const results = await Promise.allSettled(dirty.map(({ reconciler }) => reconciler.change()));
    this.#dropIdle();
    const failed = results.find((result) => result.status === 'rejected');
    if (failed !== undefined) throw failed.reason;
  }

  /** Checks and repairs all networks. Resolves to what was wrong, by network id. */
  async verify(stampOf?: StampOf): Promise<ReadonlyMap<string, string>> {
    const found = new Map<string, string>();
    for (const [id, network] of [...this.#networks]) {
      found.set(id, await network.verify(stampOf));
    }
    return found;
  }

  /** The table version that the kernel has, for each network with a table here. */
  applied(): ReadonlyMap<string, number> {
    return new Map(
      this.#overlayTables().flatMap(({ networkId, version }) => {
        // Networks without containers here, and LANs, need nothing from the kernel.
        const network = this.#networks.get(networkId);
        const applied = network === undefined ? version : network.appliedVersion;
        return applied === undefined ? [] : [[networkId, applied] as const];
      }),
    );
  }

  #overlayTables(): NetworkTable[] {
    return this.#deps.tables.tables().filter(({ gateway }) => !gateway);
  }

  #networkFor(networkId: string): OverlayNetwork {
    const known = this.#networks.get(networkId);
    if (known !== undefined) return known;
    const sandbox = overlayNamespace(this.#options.namespacePrefix, networkId);
    const network = new OverlayNetwork(
      { ...this.#options, networkId, sandbox },
      {
        table: () => this.#deps.tables.table(networkId),
        silentNodes: () => this.#deps.silentNodes(),
        awaitsContainers: () =>
          (this.#awaitsContainers() || this.#awaitsLinks(networkId)) &&
          this.#foundNamespaces.has(sandbox),
        keepLink: (name) => this.#mayAttachAgain(networkId, name),
      },
      this.#foundNamespaces.has(sandbox),
      this.#deps,
    );
    this.#networks.set(networkId, network);
    return network;
  }

  #dropIdle(): void {
    for (const [id, network] of this.#networks) {
      const isIdle =
        network.endpointCount === 0 && !network.hasSandbox && !network.reconciler.isDirty;
      if (isIdle) this.#networks.delete(id);
    }
  }

  #removeNamespace(name: string): Promise<void> {
    this.#unclaimed.delete(name);
    return removeOnce({ ...this.#options, name, ownership }, this.#deps, [wholeRemoval(name)]);
  }

  async #waitForTable({ networkId, networkName }: OverlayRequest): Promise<NetworkTable> {
    const { tables } = this.#deps;
    const usable = (): NetworkTable | undefined => {
      const table = tables.table(networkId);
      return table !== undefined && ownNode(table, this.#options.nodeId) !== undefined
        ? table
        : undefined;
    };
    await waitForTables(this.#deps, tableWaitMs, () => usable() !== undefined);
    const table = usable();
    if (table !== undefined) return table;
    const message =
      `network ${networkName} is not known on this node yet: ` +
      `no manager has sent its table with this node in it for ${tableWaitMs / 1000} s`;
    throw new ShoalError('unavailable', message);
  }
}

function keyOfLink({ containerId, networkId }: ContainerLink): string {
  return `${networkId} ${shortId(containerId)}`;
}
