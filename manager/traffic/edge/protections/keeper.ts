/**
 * Follows the gateway table and the nodes' confirmations of it. It stores the ledger, because a node
 * that is away cannot tell a new leader what its proxy enforces.
 */
import { ReconcileLoop } from '#lib/reconcile-loop';
import { slices } from '#lib/slices';
import type { LeaderLoopDeps } from '#manager/state/loop/leader-loop';
import type { ReadTx } from '#manager/state/store/types';
import { deepEqual } from '#model/base/equal';
import { StoredKind } from '#model/stored/stored-kind';
import { ConfirmedProtections, ProtectedService } from '#proto/gen/shoal';
import { idlePeriodMs } from '../limits.ts';
import {
  type GatewayRows,
  type Ledger,
  missedSince,
  newestSerial,
  withConfirmations,
  withTable,
} from './ledger.ts';

const protectedServices = new StoredKind('shoal.protected-service', ProtectedService);
const confirmations = new StoredKind('shoal.confirmed-protections', ConfirmedProtections);
const confirmationsKey = 'swarm';

/** The confirmations of this period share one write. */
const confirmPeriodMs = 1_000;
/** A record is hardly larger than the labels of its service, and a log entry holds 1.5 MiB. */
const servicesPerTransaction = 10;

export interface GatewayTable extends GatewayRows {
  readonly version: number;
}

export interface ProtectionKeeperDeps extends LeaderLoopDeps {
  /** The version of the gateway table that the node has reported to this leader; else 0. */
  appliedBy(nodeId: string): number;
}

/** A node whose proxy may lack protections. */
export interface Lag {
  readonly nodeId: string;
  readonly serviceIds: ReadonlySet<string>;
  /** How long this leader has waited for the node's next confirmation. */
  readonly stalledMs: number;
}

interface Stall {
  readonly serial: number;
  /** On the monotonic clock. */
  readonly sinceMs: number;
}

function storedLedger(view: ReadTx): Ledger {
  return {
    services: new Map(protectedServices.all(view).map((one) => [one.serviceId, one])),
    nodes: new Map(Object.entries(confirmations.get(view, confirmationsKey)?.serials ?? {})),
  };
}

export class ProtectionKeeper extends ReconcileLoop {
  readonly #deps: ProtectionKeeperDeps;
  #ledger: Ledger;
  /** Undefined after a write that has failed, because it may have been committed. */
  #saved: Ledger | undefined;
  /** Serials continue the stored ones, because a restored swarm may have lower versions. */
  readonly #firstSerial: number;
  #firstVersion: number | undefined;
  /** Undefined until the swarm has had a route. */
  #table: GatewayTable | undefined;
  /** By the id of each node that lags. */
  #stalls: ReadonlyMap<string, Stall> = new Map();

  constructor(deps: ProtectionKeeperDeps) {
    super({ ...deps, round: () => this.#round() });
    this.#deps = deps;
    this.#ledger = storedLedger(deps.store.view);
    this.#firstSerial = 1 + Math.max(newestSerial(this.#ledger), ...this.#ledger.nodes.values());
  }

  /** Call with each new version of the gateway table. */
  follow(table: GatewayTable): void {
    this.#firstVersion ??= table.version;
    const isStored = confirmations.get(this.#deps.store.view, confirmationsKey) !== undefined;
    const isUnused = this.#table === undefined && !isStored;
    if (isUnused && [...table.services.values()].every(({ routes }) => routes.length === 0)) return;
    this.#table = table;
    this.#ledger = withTable(this.#ledger, table, this.#serialOf(table.version));
    this.wake();
  }

  lags(): Lag[] {
    const before = this.#stalls.size;
    this.#confirm();
    // The next leader should know what a command has been told.
    if (this.#stalls.size < before) this.wake();
    const nowMs = this.#deps.clock.monotonic();
    return [...this.#stalls].map(([nodeId, { serial, sinceMs }]) => ({
      nodeId,
      serviceIds: missedSince(this.#ledger, serial),
      stalledMs: nowMs - sinceMs,
    }));
  }

  /** 0 for the version of another leader. */
  #serialOf(version: number): number {
    const [first = 0, last = 0] = [this.#firstVersion, this.#table?.version];
    return version < first || version > last ? 0 : this.#firstSerial + version - first;
  }

  #confirm(): void {
    const { appliedBy, clock } = this.#deps;
    const table = this.#table;
    if (table === undefined) return;
    this.#ledger = withConfirmations(this.#ledger, (id) => ({
      serial: this.#serialOf(appliedBy(id)),
      isDismissed: !table.nodes.get(id)?.isEdge && appliedBy(id) === table.version,
    }));
    const newest = newestSerial(this.#ledger);
    const stalls = new Map<string, Stall>();
    for (const [id, serial] of this.#ledger.nodes) {
      if (serial >= newest) continue;
      const known = this.#stalls.get(id);
      stalls.set(id, known?.serial === serial ? known : { serial, sinceMs: clock.monotonic() });
    }
    this.#stalls = stalls;
  }

  async #round(): Promise<number> {
    this.#confirm();
    if (this.#table !== undefined) await this.#save(this.#ledger);
    return this.#deps.clock.now() + (this.#stalls.size > 0 ? confirmPeriodMs : idlePeriodMs);
  }

  /** The nodes come first. A new leader finds an unsaved narrowing again, but not who missed it. */
  async #save(ledger: Ledger): Promise<void> {
    const { store } = this.#deps;
    const { nodes, services } = ledger;
    const saved = this.#saved ?? storedLedger(store.view);
    this.#saved = undefined;
    if (changedKeys(saved.nodes, nodes).length > 0) {
      const serials = Object.fromEntries(nodes);
      await store.update((tx) => confirmations.put(tx, confirmationsKey, { serials }));
    }
    for await (const ids of slices(changedKeys(saved.services, services), servicesPerTransaction)) {
      await store.update((tx) => {
        for (const id of ids) protectedServices.put(tx, id, services.get(id));
      });
    }
    this.#saved = ledger;
  }
}

function changedKeys<T>(before: ReadonlyMap<string, T>, after: ReadonlyMap<string, T>): string[] {
  const keys = new Set([...before.keys(), ...after.keys()]);
  return [...keys].filter((key) => !deepEqual(before.get(key), after.get(key)));
}
