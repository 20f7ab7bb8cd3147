/**
 * The leader's side of the edge. While the swarm has routes, it keeps one call open to each node,
 * which carries keys and challenges there and brings problems and traffic back.
 */

import { explain, ShoalError } from '#lib/errors';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { abortable } from '#lib/signal';
import type { TrafficSource, TrafficTotal } from '#manager/model/traffic';
import type { LeaderLoopDeps } from '#manager/state/loop/leader-loop';
import type { Change, ReadTx } from '#manager/state/store/types';
import { isTerminal, observedState } from '#model/base/task-state';
import { hostCertificates, routeAuthorities } from '#model/edge/certificates';
import { servesRoutes } from '#model/edge/edge-settings';
import { hasRoutes, isRoutedService, routesOf } from '#model/edge/routes';
import { runsShoald } from '#model/levels/nodes';
import { hostnameOf } from '#model/node/basics';
import type { EdgeUpdate } from '#proto/gen/shoal';
import {
  type ExpiredHold,
  type Node,
  NodeStatusState,
  type Service,
  type Task,
} from '#proto/gen/swarm';
import type { ChallengeBoard } from './challenges.ts';
import { HoldReports } from './hold-reports.ts';
import { idlePeriodMs, publishDeadlineMs, recentMs, reconnectMs, retryMs } from './limits.ts';
import { type EdgeAgent, type NodeEdgeStatus, NodeLink } from './node-link.ts';
import type { Lag } from './protections/keeper.ts';
import { type Answer, type Publication, publicationOf } from './publication.ts';
import { servingNodes } from './readiness.ts';
import type { Period } from './route-history.ts';
import type { EdgeObservations } from './route-status.ts';
import { TrafficTotals } from './traffic.ts';
import {
  type EdgeState,
  servingStateOf,
  stateFor,
  updatesBetween,
  withConnections,
} from './updates.ts';

export interface LeaderEdgeDeps extends LeaderLoopDeps, Pick<EdgeObservations, 'lags'> {
  /** Undefined while the node takes no calls. Call `nodeListens` when it begins to. */
  agentOf(nodeId: string): EdgeAgent | undefined;
  /** The number that the task has in the gateway table. */
  revisionOfTask(view: ReadTx, service: Service, task: Task): number;
}

const sweepPeriodMs = recentMs / 4;

export class LeaderEdge
  extends ReconcileLoop
  implements ChallengeBoard, TrafficSource, EdgeObservations
{
  readonly #deps: LeaderEdgeDeps;
  readonly #traffic: TrafficTotals;
  readonly #holds: HoldReports;
  readonly #links = new Map<string, NodeLink>();
  /** By node id: when to call a node again whose call has broken, on the monotonic clock. */
  readonly #retries = new Map<string, number>();
  /** The callers of `whenPublished`. */
  readonly #waiters = new Set<() => void>();
  readonly #stopped = new AbortController();
  readonly #startedAtMs: number;
  /** Undefined after a change of the store, until the next round. */
  #serving: EdgeState | undefined;
  /** By the state that was sent: most nodes need the same updates to reach `#serving`. */
  readonly #updates = new Map<EdgeState | undefined, readonly EdgeUpdate[]>();
  #isNeeded = false;
  #sweptAtMs: number;

  constructor(deps: LeaderEdgeDeps) {
    super({
      clock: deps.clock,
      log: deps.log,
      round: async () => this.#round(),
      subscribe: () => deps.store.watch(({ changes }) => this.#follow(changes)),
    });
    this.#deps = deps;
    this.#traffic = new TrafficTotals(deps);
    this.#holds = new HoldReports(deps);
    this.#startedAtMs = deps.clock.monotonic();
    this.#sweptAtMs = this.#startedAtMs;
  }

  override async stop(): Promise<void> {
    this.#stopped.abort(new ShoalError('unavailable', 'this manager no longer leads'));
    await super.stop();
    const links = [...this.#links.values()];
    for (const link of links) link.close();
    await Promise.all(links.map(({ ended }) => ended));
  }

  /** The node has a new session, so it has ended the call of its former one. */
  nodeListens(nodeId: string): void {
    if (!this.#isNeeded) return;
    this.#retries.delete(nodeId);
    this.wake();
  }

  async whenPublished(token: string, signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    const result = Promise.withResolvers<void>();
    const look = (isLate = false): void => {
      const publication = this.#publicationOf(token);
      if (publication.kind === 'published') result.resolve();
      else if (publication.kind === 'failed' || isLate) {
        result.reject(new ShoalError('unavailable', publication.reason));
      }
    };
    const timers = [
      clock.schedule(reconnectMs, () => look()),
      clock.schedule(publishDeadlineMs, () => look(true)),
    ];
    const stop = (): void => result.reject(this.#stopped.signal.reason);
    this.#waiters.add(look);
    this.#stopped.signal.addEventListener('abort', stop);
    try {
      this.#stopped.signal.throwIfAborted();
      look();
      await abortable(result.promise, signal);
    } finally {
      this.#waiters.delete(look);
      this.#stopped.signal.removeEventListener('abort', stop);
      for (const timer of timers) timer.cancel();
    }
  }

  totalsOf(serviceId: string): readonly TrafficTotal[] {
    return this.#traffic.totalsOf(serviceId);
  }

  recentOf(serviceId: string): ReturnType<TrafficSource['recentOf']> {
    return this.#traffic.recentOf(serviceId);
  }

  troubledServices(): readonly string[] {
    return this.#traffic.troubledServices();
  }

  historyOf(serviceId: string, route: string): readonly Period[] {
    return this.#traffic.historyOf(serviceId, route);
  }

  expiredHoldOf(serviceId: string): ExpiredHold | undefined {
    return this.#holds.expiredHoldOf(serviceId);
  }

  /** A node that is down or has no HAProxy is not expected to report requests. */
  silentNodes(): readonly string[] {
    return this.#servingNodes()
      .filter((node) => hasProgram(node) && this.statusOf(node.id) === undefined)
      .map(hostnameOf);
  }

  statusOf(nodeId: string): NodeEdgeStatus | undefined {
    return this.#links.get(nodeId)?.status;
  }

  lags(): readonly Lag[] {
    return this.#deps.lags();
  }

  #follow(changes: readonly Change[]): void {
    const changesState = changes.some(isAboutState);
    if (changesState) this.#serving = undefined;
    if (changesState || (this.#isNeeded && changes.some(({ table }) => table === 'node'))) {
      this.wake();
    }
  }

  #passConnections(): void {
    this.#updates.clear();
    this.#serving &&= withConnections(this.#serving, this.#holds.ownConnections);
    this.wake();
  }

  #round(): number {
    const { store, clock } = this.#deps;
    const { view } = store;
    const nowMs = clock.monotonic();
    if (this.#serving === undefined) this.#updates.clear();
    const serving =
      this.#serving ?? withConnections(servingStateOf(view), this.#holds.ownConnections);
    this.#serving = serving;
    // The dashboard's host may have a challenge in a swarm without routes.
    this.#isNeeded = serving.challenges.size > 0 || view.service.all().some(isRoutedService);
    const nodes = this.#isNeeded ? view.node.all().filter(takesCall) : [];
    const ids = new Set(nodes.map(({ id }) => id));
    // A node deletes its keys when it has neither a call nor a route.
    for (const [id, link] of this.#links) if (!ids.has(id)) link.close();
    for (const [id, atMs] of this.#retries) if (atMs <= nowMs) this.#retries.delete(id);
    const [cluster] = view.cluster.all();
    for (const node of nodes) this.#serve(node, stateFor(node, cluster, serving));
    this.#tellWaiters();
    if (nowMs - this.#sweptAtMs >= sweepPeriodMs) this.#sweep(nowMs);
    const periodMs = this.#isNeeded || !this.#traffic.isEmpty ? sweepPeriodMs : idlePeriodMs;
    return clock.now() + (this.#retries.size > 0 ? retryMs : periodMs);
  }

  #serve({ id }: Node, state: EdgeState): void {
    const known = this.#links.get(id);
    known?.want(state);
    if (known !== undefined || this.#retries.has(id)) return;
    const { agentOf, store, clock, log } = this.#deps;
    const agent = agentOf(id);
    if (agent === undefined) return;
    const link = new NodeLink(state, {
      agent,
      updatesBetween: (sent, wanted) => this.#updatesBetween(sent, wanted),
      onReport: (report) => {
        const node = store.view.node.get(id);
        if (node !== undefined && servesRoutes(node, store.view.cluster.all()[0])) {
          this.#traffic.add(store.view, id, report.traffic);
        }
        if (this.#holds.add(store.view, id, report)) this.#passConnections();
        this.#tellWaiters();
      },
    });
    this.#links.set(id, link);
    const retryAtMs = clock.monotonic() + retryMs;
    void link.ended.then((reason) => {
      log.debug('the call to the edge of a node has ended', { node: id, reason: explain(reason) });
      this.#links.delete(id);
      if (this.#holds.forget(id)) this.#passConnections();
      this.#retries.set(id, retryAtMs);
      this.wake();
    });
  }

  #updatesBetween(sent: EdgeState | undefined, wanted: EdgeState): readonly EdgeUpdate[] {
    if (wanted !== this.#serving) return updatesBetween(sent, wanted);
    return this.#updates.getOrInsertComputed(sent, () => updatesBetween(sent, wanted));
  }

  #sweep(nowMs: number): void {
    const { store, revisionOfTask } = this.#deps;
    const { view } = store;
    this.#sweptAtMs = nowMs;
    this.#holds.sweep(view);
    this.#traffic.sweep((serviceId, route, revision) => {
      const service = view.service.get(serviceId);
      if (service === undefined) return false;
      if (!routesOf(service.spec).some(({ key }) => key === route)) return false;
      const tasks = view.task.where('service', serviceId);
      const running = tasks.filter((task) => !isTerminal(observedState(task)));
      return (
        revision === 0 || running.some((task) => revisionOfTask(view, service, task) === revision)
      );
    });
  }

  #servingNodes(): Node[] {
    return servingNodes(this.#deps.store.view).filter(takesCall);
  }

  #tellWaiters(): void {
    for (const look of this.#waiters) look();
  }

  #publicationOf(token: string): Publication {
    return publicationOf(
      this.#servingNodes().map((node) => ({
        hostname: hostnameOf(node),
        answer: this.#answerOf(node, token),
      })),
    );
  }

  #answerOf({ id }: Node, token: string): Answer {
    const { clock, agentOf } = this.#deps;
    const link = this.#links.get(id);
    if (link === undefined) {
      const isNewLeader = clock.monotonic() - this.#startedAtMs < reconnectMs;
      if (isNewLeader || agentOf(id) !== undefined) return { kind: 'pending' };
      return { kind: 'unable', reason: 'it is not connected to the leader' };
    }
    if (link.status === undefined || !link.hasSeen(token)) return { kind: 'pending' };
    const { isFailing, problem } = link.status;
    return isFailing ? { kind: 'unable', reason: problem } : { kind: 'answers' };
  }
}

function takesCall(node: Node): boolean {
  return runsShoald(node) && node.status?.state !== NodeStatusState.DOWN;
}

function hasProgram({ description }: Node): boolean {
  return description?.edge?.haproxyVersion !== '';
}

/** Whether the change may alter what `servingStateOf` returns. */
function isAboutState(change: Change): boolean {
  if (change.table === 'resource') {
    return [hostCertificates, routeAuthorities].some(({ kind }) => kind === change.object.kind);
  }
  if (change.table !== 'service') return change.table === 'cluster';
  return hasRoutes(change.object.spec) || hasRoutes(change.previous?.spec);
}
