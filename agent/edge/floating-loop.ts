/** Keeps the machine's floating addresses as the gateway table asks, and observes who holds them. */
import type { Clock } from '#lib/clock';
import { explain, messageOf } from '#lib/errors';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { printable } from '#lib/text/printable';
import { type FloatingDesired, type FloatingHost, noAddresses } from '#machine/floating/types';
import type { TableSource } from '#machine/network/table-source';
import { deepEqual } from '#model/base/equal';
import { findNode } from '#model/network/table-rows';
import type { NetworkTable, TableFloating } from '#proto/gen/shoal';
import type { FloatingReport } from '#proto/gen/swarm';
import type { NodeEdge } from './edge.ts';
import { planFloating, vrrpNodesOf } from './floating-plan.ts';
import { FormerPeers, type FormerPeersDeps } from './former-peers.ts';
import { hasRoutes } from './plan.ts';

const lookMs = 1_000;
const idleMs = 10 * 60_000;
const retryMs = 5_000;
/** After a boot, the saved table may name former peers or addresses. A leader gets this long. */
const freshTableMs = 10_000;
/** Two holders find each other within this time after a partition. */
const isolatedMs = 5_000;
/** A proxy that has crashed runs again within this time. */
const unfitMs = 3_000;
/** The first route starts all proxies. The address must not follow the one that is ready first. */
const proxyStartMs = 10_000;
/**
 * A node that stands aside takes part again after this time without a leader, because the holder
 * may fail meanwhile. The time is longer than an election.
 */
const asideMs = 15_000;

const never = Number.NEGATIVE_INFINITY;

export interface FloatingLoopOptions {
  readonly nodeId: string;
  readonly dataRoot: string;
}

export interface FloatingLoopDeps extends FormerPeersDeps {
  readonly clock: Clock;
  readonly floating: FloatingHost;
  readonly tables: Pick<TableSource, 'tables' | 'onChange' | 'isConnected' | 'reportChanged'>;
  readonly edge: Pick<NodeEdge, 'isDismissed' | 'isUnfit'>;
  isSilent(nodeId: string): boolean;
  onReport(): void;
}

/** Without `desired`, the machine keeps what it has. */
interface Step {
  readonly desired?: FloatingDesired;
  readonly report?: FloatingReport;
}

/** After `stop`, the machine keeps its addresses. */
export class FloatingLoop extends ReconcileLoop {
  readonly #nodeId: string;
  readonly #deps: FloatingLoopDeps;
  readonly #formerPeers: FormerPeers;
  #report: FloatingReport | undefined;
  #failure: { readonly message: string; readonly atMs: number } | undefined;
  /** Whether the machine is known to have no floating address. */
  #isCleared = false;
  /** These five are times of the monotonic clock. */
  readonly #beganAtMs: number;
  #fitAtMs: number;
  #isolatedAtMs = never;
  #routelessAtMs = never;
  #connectedAtMs: number;
  #hearsVrrp = false;

  constructor({ nodeId, dataRoot }: FloatingLoopOptions, deps: FloatingLoopDeps) {
    super({ ...deps, round: () => this.#round(), subscribe: (wake) => this.#subscribe(wake) });
    this.#nodeId = nodeId;
    this.#deps = deps;
    this.#formerPeers = new FormerPeers(dataRoot, deps);
    this.#beganAtMs = deps.clock.monotonic();
    this.#fitAtMs = this.#beganAtMs;
    this.#connectedAtMs = this.#beganAtMs;
  }

  /** Undefined if the swarm has no floating address for this node. */
  get report(): FloatingReport | undefined {
    return this.#report;
  }

  /** Whether the node stands aside, and could take part again. */
  get hearsVrrp(): boolean {
    return this.#hearsVrrp;
  }

  /** Call this before the first session: the peers drop a node that reports nothing. */
  async load(): Promise<void> {
    await this.#formerPeers.load();
    this.#report = (await this.#plan().catch((): Step => ({}))).report;
  }

  override async stop(): Promise<void> {
    await super.stop();
    await this.#formerPeers.stop();
  }

  /** Most changes concern tasks, and leave the array of nodes as it is. */
  #subscribe(wake: () => void): () => void {
    let seen: NetworkTable['nodes'] | undefined;
    return this.#deps.tables.onChange(() => {
      const nodes = this.#table()?.nodes;
      if (nodes !== seen && this.#row() !== undefined) wake();
      seen = nodes;
    });
  }

  #table(): NetworkTable | undefined {
    return this.#deps.tables.tables().find(({ gateway }) => gateway);
  }

  #row(): TableFloating | undefined {
    const table = this.#table();
    return table && findNode(table, this.#nodeId)?.floating;
  }

  async #plan(): Promise<Step> {
    const { clock, floating, tables, edge, isSilent } = this.#deps;
    const [nodeId, table, row] = [this.#nodeId, this.#table(), this.#row()];
    if (edge.isDismissed) return { desired: noAddresses };
    if (table === undefined && !tables.isConnected) return {};
    if (table === undefined || row === undefined) return { desired: noAddresses };
    const facts = await floating.read();
    const nowMs = clock.monotonic();
    const peers = vrrpNodesOf(table).filter((node) => node.nodeId !== nodeId);
    // A single silent peer may as well be off.
    const isAlone = peers.length > 1 && peers.every((peer) => isSilent(peer.nodeId));
    if (isAlone && !tables.isConnected) this.#isolatedAtMs = nowMs;
    if (!edge.isUnfit) this.#fitAtMs = nowMs;
    const isIsolated = nowMs - this.#isolatedAtMs < isolatedMs;
    if (tables.isConnected) this.#connectedAtMs = nowMs;
    const standsAside = row.standsAside && nowMs - this.#connectedAtMs < asideMs;
    if (!hasRoutes(table)) this.#routelessAtMs = nowMs;
    const plan = planFloating({
      ...facts,
      nodeId,
      table,
      row: { ...row, standsAside },
      isIsolated,
      expectsProxy: nowMs - this.#routelessAtMs >= proxyStartMs,
    });
    const report = { ...plan.report, isUnfit: nowMs - this.#fitAtMs >= unfitMs };
    const mayAct = facts.isActive || tables.isConnected || nowMs - this.#beganAtMs >= freshTableMs;
    return mayAct || plan.desired.vrrp === undefined ? { ...plan, report } : { report };
  }

  async #apply(desired: FloatingDesired): Promise<void> {
    const { clock, floating, log } = this.#deps;
    if (clock.monotonic() - (this.#failure?.atMs ?? never) < retryMs) return;
    this.#isCleared = false;
    try {
      await floating.apply(desired);
      this.#failure = undefined;
      this.#isCleared = desired === noAddresses;
    } catch (error) {
      const message = printable(messageOf(error));
      if (message !== this.#failure?.message) {
        log.error('cannot set up the floating addresses', { reason: message });
      }
      this.#failure = { message, atMs: clock.monotonic() };
    }
  }

  #setReport(report: FloatingReport | undefined): void {
    if (deepEqual(report, this.#report)) return;
    const { isHolding = false } = report ?? {};
    if (isHolding !== (this.#report?.isHolding ?? false)) {
      this.#deps.log.info(
        `this node ${isHolding ? 'holds' : 'has given up'} the floating addresses`,
      );
    }
    this.#report = report;
    this.#deps.onReport();
  }

  async #listen(): Promise<void> {
    const { floating, tables } = this.#deps;
    const row = this.#row();
    const hears = row?.standsAside === true && (await floating.hearsVrrp(row.source, row.routerId));
    if (hears === this.#hearsVrrp) return;
    this.#hearsVrrp = hears;
    tables.reportChanged();
  }

  /** Whatever fails here, the node must keep running its tasks. */
  async #round(): Promise<number> {
    const { clock, log } = this.#deps;
    const startMs = clock.monotonic();
    try {
      const { desired, report } = await this.#plan();
      if (desired !== undefined) await this.#apply(desired);
      const failed = this.#failure && { canHold: false, problem: this.#failure.message };
      this.#setReport(report && { ...report, ...failed });
      const [address, vrrp] = [report?.addresses[0], desired?.vrrp];
      if (address && vrrp && !failed) await this.#formerPeers.follow(address, vrrp);
      await this.#listen();
    } catch (error) {
      log.warn('cannot read the addresses of this machine', { reason: explain(error) });
    }
    const isOff = this.#isCleared && this.#report === undefined && this.#row() === undefined;
    // A node that stands aside listens without a pause, because doctor looks for its socket.
    const spentMs = this.#row()?.standsAside ? clock.monotonic() - startMs : 0;
    return clock.now() + (isOff ? idleMs : lookMs - spentMs);
  }
}
