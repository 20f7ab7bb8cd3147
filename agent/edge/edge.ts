/**
 * The edge of this node. It takes keys and settings from the leader's call, and routes and backends
 * from the gateway table. Both are saved, so it serves while no manager is reachable.
 */
import { ShoalError } from '#lib/errors';
import type { CallContext } from '#lib/rpc/types';
import type { NodeConditions } from '#machine/conditions/node-conditions';
import type { EdgeProxy } from '#machine/edge/types';
import type { EdgeNetworks, EdgePaths } from '#machine/network/edge/paths';
import type { NetworkReport, TableSource } from '#machine/network/table-source';
import { routeProblemsMax } from '#model/edge/report-limits';
import type { EdgeReport, EdgeUpdate, TableNode } from '#proto/gen/shoal';
import type { EdgeSupport } from '#proto/gen/swarm';
import { HoldWatch, type HoldWatchDeps } from './hold-watch.ts';
import { type EdgeKeys, noKeys } from './keys.ts';
import { LeaderCall } from './leader-call.ts';
import { hasRoutes } from './plan.ts';
import { ProxyLoop } from './proxy-loop.ts';
import { SavedKeys, type SavedKeysDeps } from './saved-keys.ts';
import { conditionOf, type Outcome, statusOf } from './status.ts';
import type { EdgeFigures, NodeTrafficTotal } from './types.ts';

export interface NodeEdgeDeps
  extends SavedKeysDeps,
    Pick<HoldWatchDeps, 'runtime' | 'readKernelFile'> {
  readonly proxy: EdgeProxy;
  readonly tables: Pick<TableSource, 'tables' | 'onChange' | 'isConnected' | 'reportChanged'>;
  readonly conditions?: Pick<NodeConditions, 'set' | 'expect'>;
  /** The node's row in the gateway table; undefined if no leader has confirmed it for long. */
  recentRow?(): TableNode | undefined;
  /** Whether the node has its session with this manager. */
  isLeader(managerId: string): boolean;
}

const conditionKey = 'edge';

const nothingToReport: NetworkReport = {
  applied: new Map(),
  gatewayAddresses: new Map(),
  silentNodes: [],
  verifications: new Map(),
};

export class NodeEdge implements EdgeFigures {
  readonly #deps: NodeEdgeDeps;
  readonly #saved: SavedKeys;
  /** The call and the update that have brought the keys. */
  readonly #origins = new WeakMap<EdgeKeys, { call: LeaderCall; version: number }>();
  #call: LeaderCall | undefined;
  #loop: ProxyLoop | undefined;
  #holds: HoldWatch | undefined;
  #haproxyVersion = '';
  #unwatch: () => void = () => undefined;

  constructor(options: { readonly dataRoot: string }, deps: NodeEdgeDeps) {
    this.#deps = deps;
    this.#saved = new SavedKeys(options.dataRoot, deps);
  }

  /** Reads the keys of an earlier run. Call this once, before the first session. */
  async load(): Promise<void> {
    this.#deps.conditions?.expect(conditionKey, 'edge');
    await Promise.all([this.#saved.start(), this.lookForProgram()]);
    this.#unwatch = this.#deps.tables.onChange(() => this.#forgetUnusedKeys());
  }

  /** Begins to drive the proxy. Until then, one of an earlier run keeps what it has. */
  start(
    networks: EdgeNetworks & Pick<EdgePaths, 'takenPorts'>,
    tasks: HoldWatchDeps['tasks'],
  ): void {
    this.#loop = new ProxyLoop({
      ...this.#deps,
      networks,
      keys: () => this.#saved.keys,
      failsHealth: () => this.#deps.recentRow?.()?.failsHealth === true,
      onOutcome: (outcome, keys) => this.#report(outcome, keys, networks.takenPorts),
      onTraffic: (entries) => this.#call?.addTraffic(entries),
      onConfirmed: () => this.#deps.tables.reportChanged(),
    });
    this.#loop.start();
    const onChange = (): void => this.#reportHolds();
    this.#holds = new HoldWatch({ ...this.#deps, networks, tasks, onChange });
    this.#holds.start();
  }

  /** The proxy keeps serving. */
  async stop(): Promise<void> {
    this.#unwatch();
    this.#endCall(new ShoalError('cancelled', 'the agent stops'));
    await this.#loop?.stop();
    await this.#holds?.stop();
    await this.#saved.stop();
    this.#deps.conditions?.set(conditionKey, undefined);
  }

  /** For the node's description. */
  get support(): EdgeSupport {
    return { haproxyVersion: this.#haproxyVersion };
  }

  /** Updates `support`: HAProxy may have been installed or removed. */
  async lookForProgram(): Promise<void> {
    this.#haproxyVersion = await this.#deps.proxy.version().catch(() => this.#haproxyVersion);
  }

  get isUp(): boolean | undefined {
    return this.#loop?.isUp;
  }

  get isUnfit(): boolean {
    return this.#loop?.isUnfit ?? false;
  }

  /** Whether the managers refuse this node, or have told it not to serve. */
  get isDismissed(): boolean {
    return this.#saved.keys?.isServing === false;
  }

  totals(): readonly NodeTrafficTotal[] {
    return this.#loop?.traffic.totals() ?? [];
  }

  /** See `ProxyLoop.confirm`. */
  confirm(report: NetworkReport = nothingToReport): NetworkReport {
    const confirmed = this.#loop?.confirm(report) ?? { ...report, applied: new Map() };
    return { ...confirmed, isEdgeUnfit: this.isUnfit };
  }

  /** Call when the session began, ended or moved: a former leader must change nothing any more. */
  sessionChanged(): void {
    this.#endCall(new ShoalError('unavailable', 'the session with the leader has changed'));
  }

  /** Ends the proxy and deletes the keys. That lasts, also over a reboot, until a leader calls. */
  dismiss(): void {
    this.sessionChanged();
    this.#setKeys(noKeys);
  }

  /** Call when the node has a new private key. */
  identityRenewed(): void {
    this.#saved.sealAgain();
  }

  /** The handler of `Agent.ServeEdge`. */
  async *serve(
    updates: AsyncIterable<EdgeUpdate>,
    { peer, signal }: CallContext,
  ): AsyncGenerator<EdgeReport> {
    if (!this.#deps.isLeader(peer.nodeId)) {
      throw new ShoalError('unavailable', 'this node has no session with the calling manager');
    }
    this.#endCall(new ShoalError('aborted', 'the leader has made another call'));
    const call: LeaderCall = new LeaderCall(signal, (keys) => {
      const own = { ...keys };
      this.#origins.set(own, { call, version: call.version });
      this.#setKeys(own);
    });
    this.#call = call;
    this.#reportHolds();
    try {
      yield* call.run(updates);
    } finally {
      if (this.#call === call) this.#call = undefined;
      this.#forgetUnusedKeys();
    }
  }

  #reportHolds(): void {
    if (this.#holds !== undefined) this.#call?.reportHolds(this.#holds.report);
  }

  #endCall(reason: ShoalError): void {
    this.#call?.end(reason);
    this.#call = undefined;
  }

  #setKeys(keys: EdgeKeys | undefined): void {
    this.#saved.set(keys);
    this.#loop?.changed();
  }

  /** The leader calls no node while the swarm has no routes, not even one that was away. */
  #forgetUnusedKeys(): void {
    const { tables } = this.#deps;
    if (this.#saved.keys === undefined || this.#call !== undefined || !tables.isConnected) return;
    const table = tables.tables().find(({ gateway }) => gateway);
    if (table !== undefined && !hasRoutes(table)) this.#setKeys(undefined);
  }

  #report(outcome: Outcome, keys: EdgeKeys | undefined, takenPorts: readonly string[]): void {
    this.#deps.conditions?.set(conditionKey, conditionOf(outcome));
    this.#deps.tables.reportChanged();
    const origin = keys && this.#origins.get(keys);
    const faults = this.#loop?.faults.slice(0, routeProblemsMax) ?? [];
    origin?.call.report({
      ...statusOf(outcome, takenPorts),
      faults,
      appliedVersion: origin.version,
    });
  }
}
