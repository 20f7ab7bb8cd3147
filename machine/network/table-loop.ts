/**
 * The loop that writes the managers' tables to the kernel: overlays, their encryption and the mesh.
 * It also reacts to nodes that stop answering through the tunnel.
 */
import { ReconcileLoop } from '#lib/reconcile-loop';
import { settleAll } from '#lib/signal';
import type { ContainerNetworksDeps } from './attachment/networks-deps.ts';
import { TablePace } from './attachment/table-pace.ts';
import type { EdgePaths } from './edge/paths.ts';
import type { NodeMesh } from './mesh/mesh.ts';
import type { NodeProbes } from './mesh/node-probes.ts';
import type { Overlays } from './overlay/overlays.ts';
import type { NodeWireguard } from './wireguard/wireguard.ts';

/** The loop also wakes on changes; only processes that use published ports need this period. */
const reconcilePeriodMs = 30_000;

export interface TableLoopDeps
  extends Pick<ContainerNetworksDeps, 'clock' | 'random' | 'log' | 'tables'> {
  readonly edge: EdgePaths;
  readonly mesh: NodeMesh;
  readonly overlays: Overlays;
  readonly probes: NodeProbes;
  readonly wireguard: NodeWireguard;
}

export class TableLoop extends ReconcileLoop {
  readonly #deps: TableLoopDeps;
  readonly #pace: TablePace;

  constructor(deps: TableLoopDeps) {
    super({ ...deps, round: (signal) => this.#reconcile(signal) });
    this.#deps = deps;
    this.#pace = new TablePace(deps.clock);
  }

  tablesChanged(networkIds: readonly string[]): void {
    this.#deps.probes.setConnected(this.#deps.tables.isConnected);
    if (networkIds.length === 0) return;
    this.#deps.overlays.changed(networkIds);
    for (const id of networkIds) this.#pace.changed(id, this.#deps.tables.table(id));
    const gateway = this.#deps.mesh.table;
    if (gateway !== undefined && networkIds.includes(gateway.networkId))
      this.#deps.mesh.reconciler.isDirty = true;
    this.#deps.probes.setTables(this.#deps.tables.tables());
    this.wake();
  }

  silentNodesChanged(): void {
    const nodes = [...this.#deps.probes.silent];
    if (nodes.length === 0) this.#deps.log.info('all nodes answer through the tunnel again');
    else this.#deps.log.warn('nodes that do not answer through the tunnel', { nodes });
    this.#deps.overlays.changed('all');
    this.#deps.mesh.reconciler.isDirty = true;
    this.#pace.hurry();
    this.#deps.edge.changed();
    this.wake();
    this.#deps.tables.reportChanged();
  }

  async #reconcile(signal: AbortSignal): Promise<number> {
    try {
      await this.#pace.run(() => this.#deps.edge.follow(() => this.#writeChanges()), signal);
    } finally {
      this.#deps.tables.reportChanged();
    }
    return this.#deps.clock.now() + (this.#deps.mesh.eagerPeriodMs ?? reconcilePeriodMs);
  }

  async #writeChanges(): Promise<void> {
    const tables = this.#deps.tables.tables();
    const isMeshDue = (await this.#deps.mesh.hasOtherListeners()) || this.#deps.mesh.isOutdated;
    // Wait for both even if one fails.
    await settleAll([
      this.#reconcileOverlays(),
      ...(isMeshDue ? [this.#deps.mesh.reconciler.change()] : []),
    ]).finally(() => this.#deps.probes.setWritten(tables));
  }

  /** Set up WireGuard before the encrypted tunnels that use it, and remove it after them. */
  async #reconcileOverlays(): Promise<void> {
    const isNeeded = this.#deps.wireguard.isNeeded;
    const before = isNeeded ? this.#deps.wireguard.change() : Promise.resolve();
    // If WireGuard fails, unencrypted networks still work, and encrypted ones send nothing.
    await Promise.allSettled([before]);
    await this.#deps.overlays.applyChanges();
    await (isNeeded ? before : this.#deps.wireguard.change());
  }
}
