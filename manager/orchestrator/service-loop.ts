/**
 * The orchestrator of one service mode. For each affected service it makes a plan and writes it in
 * the same transaction. Steps that do not fit are checked again and written in the next ones.
 */

import type { Clock } from '#lib/clock';
import { newId } from '#lib/ids';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import { LeaderLoop, type Planner } from '#manager/loop/leader-loop';
import type { Commit, Store, WriteTx } from '#manager/store/types';
import type { Timestamp } from '#proto/gen/google';
import type { Node, Service, Task } from '#proto/gen/swarm';
import { isUpdateOpen } from '#proto/model/scaling/open-update';
import { isRebalancing } from '#proto/model/scaling/rebalance';
import { desiredReplicas } from '#proto/model/scaling/replicas';
import { type ServiceMode, serviceModeOf } from '#proto/model/spec-defaults';
import { applyStep } from './apply.ts';
import { Dependents } from './depends-on/dependents.ts';
import { planGlobal } from './global/plan.ts';
import { planHeldService } from './held-service.ts';
import { planGlobalJob } from './jobs/global-job.ts';
import { planReplicatedJob } from './jobs/replicated-job.ts';
import { tasksPerRoundMax } from './limits.ts';
import type { Plan, PlanInput } from './plan.ts';
import { affectedServices, changedNodes } from './relevance.ts';
import { planReplicated } from './replicated/plan.ts';
import { ServiceQueue } from './service-queue.ts';
import { StoredTimes } from './stored-times.ts';
import { specVersionOf } from './task.ts';
import { RunTimes } from './update/run-times.ts';
import { SpecComparer } from './update/spec-comparer.ts';

interface ModeRules {
  readonly plan: (info: PlanInput) => Plan;
  /** Which services to plan when a node changes. */
  readonly nodesAffect: 'services-on-it' | 'all-services';
}

const modeRules: Readonly<Record<ServiceMode, ModeRules>> = {
  replicated: { plan: planReplicated, nodesAffect: 'services-on-it' },
  global: { plan: planGlobal, nodesAffect: 'all-services' },
  'replicated-job': { plan: planReplicatedJob, nodesAffect: 'services-on-it' },
  'global-job': { plan: planGlobalJob, nodesAffect: 'all-services' },
};

export interface OrchestratorDeps {
  readonly store: Store;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
}

/** A plan whose remaining steps did not fit into the last transaction. */
interface PendingPlan {
  readonly serviceId: string;
  readonly specVersion: number;
  /** The autoscaler changes this number without a new revision. */
  readonly replicas: number;
  /** Of a job. */
  readonly iteration: number | undefined;
  readonly isHeld: boolean;
  readonly plan: Plan;
  readonly next: number;
}

function isCurrent(pending: PendingPlan, service: Service): boolean {
  const { specVersion, replicas, iteration, isHeld } = pending;
  if (service.isHeld !== isHeld) return false;
  const isSameSpec =
    specVersionOf(service) === specVersion && desiredReplicas(service) === replicas;
  return isSameSpec && service.jobStatus?.jobIteration?.index === iteration;
}

export class ServiceLoop implements Planner {
  readonly #mode: ServiceMode;
  readonly #deps: OrchestratorDeps;
  readonly #loop: LeaderLoop;
  readonly #queue = new ServiceQueue();
  readonly #dependents = new Dependents();
  readonly #times: StoredTimes;
  readonly #runTimes: RunTimes;
  readonly #comparer = new SpecComparer();
  #pending: PendingPlan | undefined;
  /** The services of the last transaction. If it fails, they are planned again. */
  #taken: string[] = [];
  /** Number of tasks that this round may still check. */
  #tasksLeft = tasksPerRoundMax;
  #leadsSince: Timestamp | undefined;

  /** The loops of one leader share `times`, so that each stored time is noted once. */
  constructor(mode: ServiceMode, deps: OrchestratorDeps, times = new StoredTimes(deps.clock)) {
    this.#times = times;
    this.#runTimes = new RunTimes(times.timeline);
    this.#mode = mode;
    this.#deps = deps;
    this.#loop = new LeaderLoop(this, { ...deps, log: deps.log.child({ orchestrator: mode }) });
  }

  start(): void {
    const { store } = this.#deps;
    this.#leadsSince = this.#times.timeline.mark();
    this.#runTimes.load(store.view);
    this.#loop.start();
  }

  async stop(): Promise<void> {
    await this.#loop.stop();
  }

  follow(commit: Commit): boolean {
    this.#runTimes.follow(commit);
    const { view } = this.#deps.store;
    const isUpdating = (serviceId: string): boolean => {
      const service = view.service.get(serviceId);
      return service !== undefined && (isUpdateOpen(service) || isRebalancing(service));
    };
    for (const id of affectedServices(commit, view, isUpdating)) this.#queue.add(id);
    for (const serviceId of this.#dependents.affectedBy(commit)) this.#queue.add(serviceId);
    for (const node of changedNodes(commit)) {
      if (modeRules[this.#mode].nodesAffect === 'all-services') this.#addAll();
      else for (const task of view.task.where('node', node.id)) this.#queue.add(task.serviceId);
    }
    return !this.#queue.isEmpty;
  }

  #addAll(): void {
    for (const service of this.#deps.store.view.service.all()) this.#queue.add(service.id);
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
      if (service?.spec === undefined || service.pendingDelete) continue;
      if (serviceModeOf(service.spec) !== this.#mode) continue;
      const info = this.#info(tx, service);
      this.#tasksLeft -= info.tasks.length + 1;
      const plan = service.isHeld ? planHeldService(info) : modeRules[this.#mode].plan(info);
      this.#queue.setDeadline(serviceId, plan.wakeAtMs);
      this.#dependents.set(serviceId, plan.waitsFor);
      room -= this.#write(
        tx,
        {
          serviceId,
          specVersion: specVersionOf(service),
          replicas: desiredReplicas(service),
          iteration: service.jobStatus?.jobIteration?.index,
          isHeld: service.isHeld,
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
    if (hasSkipped) this.#queue.add(pending.serviceId);
    return written;
  }

  #dropPending({ serviceId }: PendingPlan): void {
    this.#pending = undefined;
    this.#queue.add(serviceId);
  }

  #info(tx: WriteTx, service: Service): PlanInput {
    const { random } = this.#deps;
    const times = this.#times;
    const nowMs = times.timeline.now();
    const nodeOf = (nodeId: string): Node | undefined => {
      const node = tx.node.get(nodeId);
      return node && times.node(node);
    };
    const named = (name: string): Service | undefined => {
      const [other] = tx.service.where('name', name.toLowerCase());
      return other && times.service(other);
    };
    const tasksOf = (serviceId: string): readonly Task[] =>
      tx.task.where('service', serviceId).map((task) => times.task(task));
    return {
      service: times.service(service),
      tasks: tasksOf(service.id),
      nodeOf,
      others: { named, tasksOf, nodeOf },
      tasksOn: (nodeId) => tx.task.where('node', nodeId),
      nodes: () => tx.node.all(),
      cluster: tx.cluster.all()[0],
      nowMs,
      leadsSinceMs: times.timeline.msOf(this.#leadsSince),
      newId: () => newId(random),
      runTimes: this.#runTimes,
      comparer: this.#comparer,
    };
  }
}
