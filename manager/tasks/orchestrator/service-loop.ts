/**
 * The orchestrator of one service mode. For each affected service it makes a plan and writes it in
 * the same transaction. Steps that do not fit are checked again and written in the next ones.
 */

import { isUpdateOpen } from '#manager/model/open-update';
import { LeaderLoop, type Planner, type RandomLoopDeps } from '#manager/state/loop/leader-loop';
import type { Change, Commit, WriteTx } from '#manager/state/store/types';
import { waitsForNode } from '#model/reasons/task';
import { isRebalancing } from '#model/scaling/rebalance';
import { desiredReplicas } from '#model/scaling/replicas';
import { type ServiceMode, serviceModeOf } from '#model/service/defaults';
import type { Service } from '#proto/gen/swarm';
import { applyStep } from './apply.ts';
import { Dependents } from './depends-on/dependents.ts';
import { tasksPerRoundMax } from './limits.ts';
import type { Plan } from './plan.ts';
import { nodeChangeOf, taskMatters } from './relevance.ts';
import { ServicePlanner } from './service-planner.ts';
import { ServiceQueue } from './service-queue.ts';
import { StoredTimes } from './stored-times.ts';
import { specVersionOf } from './task.ts';

/** A plan whose remaining steps did not fit into the last transaction. */
interface PendingPlan {
  readonly serviceId: string;
  readonly specVersion: number;
  /** The autoscaler changes this number without a new revision. */
  readonly replicas: number;
  /** Of a job. */
  readonly iteration: number | undefined;
  readonly runsInDocker: boolean;
  readonly plan: Plan;
  readonly next: number;
}

function isCurrent(pending: PendingPlan, service: Service): boolean {
  const { specVersion, replicas, iteration, runsInDocker } = pending;
  if (service.runsInDocker !== runsInDocker) return false;
  const isSameSpec =
    specVersionOf(service) === specVersion && desiredReplicas(service) === replicas;
  return isSameSpec && service.jobStatus?.jobIteration?.index === iteration;
}

export class ServiceLoop implements Planner {
  readonly #mode: ServiceMode;
  readonly #deps: RandomLoopDeps;
  readonly #loop: LeaderLoop;
  readonly #queue = new ServiceQueue();
  readonly #dependents = new Dependents();
  readonly #times: StoredTimes;
  readonly #planner: ServicePlanner;
  /** The ids of the services of this mode. */
  readonly #own = new Set<string>();
  #pending: PendingPlan | undefined;
  /** The services of the last transaction. If it fails, they are planned again. */
  #taken: string[] = [];
  /** Number of tasks that this round may still check. */
  #tasksLeft = tasksPerRoundMax;

  /** The loops of one leader share `times`, so that each stored time is noted once. */
  constructor(mode: ServiceMode, deps: RandomLoopDeps, times = new StoredTimes(deps.clock)) {
    this.#times = times;
    this.#planner = new ServicePlanner(mode, deps.random, times);
    this.#mode = mode;
    this.#deps = deps;
    this.#loop = new LeaderLoop(this, { ...deps, log: deps.log.child({ orchestrator: mode }) });
  }

  start(): void {
    this.#loop.start();
  }

  async stop(): Promise<void> {
    await this.#loop.stop();
  }

  followProposal(proposal: Commit): boolean {
    for (const change of proposal.changes) {
      if (change.table === 'service') this.#followService(change);
      else if (change.table === 'task') this.#followTask(change);
      else if (change.table === 'node') this.#followNode(change);
    }
    for (const serviceId of this.#dependents.affectedBy(proposal)) this.#queue.add(serviceId);
    return !this.#queue.isEmpty;
  }

  #followService({ kind, object: service }: Change & { table: 'service' }): void {
    const isOwn = kind !== 'remove' && serviceModeOf(service.spec) === this.#mode;
    if (isOwn) this.#own.add(service.id);
    else if (!this.#own.delete(service.id)) return;
    if (kind !== 'create' || !this.#hasNoSlots(service)) this.#replan(service.id);
  }

  #hasNoSlots(service: Service): boolean {
    if (this.#mode !== 'replicated' || desiredReplicas(service) > 0) return false;
    return this.#deps.store.proposals.view.task.where('service', service.id).length === 0;
  }

  #followTask(change: Change & { table: 'task' }): void {
    const { serviceId } = change.object;
    if (!this.#own.has(serviceId)) return;
    this.#planner.touchTask(change.object);
    const { view } = this.#deps.store.proposals;
    if (taskMatters(change, view, () => this.#isUpdating(serviceId))) this.#queue.add(serviceId);
  }

  #followNode(change: Change & { table: 'node' }): void {
    if (this.#own.size === 0) return;
    const kind = nodeChangeOf(change);
    if (kind === 'none') return;
    const nodeId = change.object.id;
    for (const task of this.#deps.store.proposals.view.task.where('node', nodeId)) {
      if (!this.#own.has(task.serviceId)) continue;
      // A session only decides whether a report counts: that a task waits, or that it still runs.
      if (kind === 'session' && !waitsForNode(task) && !this.#isUpdating(task.serviceId)) continue;
      this.#planner.touchTask(task);
      this.#queue.add(task.serviceId);
    }
    if (kind === 'session') return;
    for (const serviceId of this.#planner.watchingNodes) this.#queue.add(serviceId);
    if (!this.#planner.isByNode) return;
    for (const serviceId of this.#own) {
      this.#planner.touchNode(serviceId, nodeId);
      this.#queue.add(serviceId);
    }
  }

  #isUpdating(serviceId: string): boolean {
    const service = this.#deps.store.proposals.view.service.get(serviceId);
    return service !== undefined && (isUpdateOpen(service) || isRebalancing(service));
  }

  /** Plans the service again with all of its slots. */
  #replan(serviceId: string): void {
    this.#planner.forget(serviceId);
    this.#queue.add(serviceId);
  }

  #addAll(): void {
    this.#planner.forgetAll();
    this.#own.clear();
    for (const { id, spec } of this.#deps.store.proposals.view.service.all()) {
      if (serviceModeOf(spec) !== this.#mode) continue;
      this.#own.add(id);
      this.#queue.add(id);
    }
  }

  collect(nowMs: number, isFull: boolean): void {
    this.#queue.addOverdue(nowMs);
    if (isFull) this.#addAll();
    this.#tasksLeft = tasksPerRoundMax;
  }

  get hasWork(): boolean {
    return this.#tasksLeft > 0 && this.#isUnfinished;
  }

  /** Transactions without changes return at once, so a long round ends to let other work run. */
  get dueAtMs(): number {
    return this.#isUnfinished ? 0 : this.#queue.nextDeadlineMs;
  }

  get #isUnfinished(): boolean {
    return this.#pending !== undefined || !this.#queue.isEmpty;
  }

  failed(): void {
    this.#pending = undefined;
    this.#planner.forgetAll();
    for (const serviceId of this.#taken) this.#queue.add(serviceId);
  }

  fill(tx: WriteTx, changesMax: number): void {
    // A round lasts as long as commits keep coming, and must not hold up a deadline.
    this.#queue.addOverdue(this.#times.timeline.now());
    let room = changesMax;
    this.#taken = [];
    if (this.#pending !== undefined) {
      this.#taken.push(this.#pending.serviceId);
      const service = tx.service.get(this.#pending.serviceId);
      const isValid = service !== undefined && isCurrent(this.#pending, service);
      if (isValid) room -= this.#write(tx, this.#pending, room);
      else this.#dropPending(this.#pending);
    }
    while (room > 0 && this.#tasksLeft > 0 && this.#pending === undefined) {
      const serviceId = this.#queue.take();
      if (serviceId === undefined) return;
      this.#taken.push(serviceId);
      this.#dependents.set(serviceId, []);
      const service = tx.service.get(serviceId);
      const isOwn = service?.spec !== undefined && serviceModeOf(service.spec) === this.#mode;
      if (!isOwn || service.pendingDelete) {
        this.#planner.forget(serviceId);
        continue;
      }
      const { plan, cost } = this.#planner.plan(tx, service);
      this.#tasksLeft -= cost + 1;
      this.#queue.setDeadline(serviceId, plan.wakeAtMs);
      this.#dependents.set(serviceId, plan.waitsFor);
      room -= this.#write(
        tx,
        {
          serviceId,
          specVersion: specVersionOf(service),
          replicas: desiredReplicas(service),
          iteration: service.jobStatus?.jobIteration?.index,
          runsInDocker: service.runsInDocker,
          plan,
          next: 0,
        },
        room,
      );
    }
  }

  /** Writes as many steps as fit and keeps the rest. Returns the number of changes written. */
  #write(tx: WriteTx, pending: PendingPlan, room: number): number {
    const { steps } = pending.plan;
    let written = 0;
    let next = pending.next;
    let hasSkipped = false;
    for (let step = steps[next]; step !== undefined; step = steps[++next]) {
      // A step that is larger than a transaction is written alone.
      if (written > 0 && written + step.length > room) break;
      if (applyStep(tx, pending.serviceId, step)) written += step.length;
      else hasSkipped = true;
    }
    this.#pending = next < steps.length ? { ...pending, next } : undefined;
    if (hasSkipped) this.#replan(pending.serviceId);
    return written;
  }

  #dropPending({ serviceId }: PendingPlan): void {
    this.#pending = undefined;
    this.#replan(serviceId);
  }
}
