/**
 * Assigns every pending task to a node, or writes into its status why no node is suitable. Runs on
 * the leader. Proposals wake the loop, which decides about all pending tasks together. The decisions
 * are written in batches, and each transaction checks again that they are still valid.
 * `manager/nodes/dispatcher/dispatcher.ts` sends the ASSIGNED tasks to their nodes.
 */

import type { Clock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import { probes } from '#lib/metrics/probes';
import { usernsLackOf } from '#manager/model/userns-nodes';
import { LeaderLoop, type Planner } from '#manager/state/loop/leader-loop';
import { type MayWait, mayStay, readHomes } from '#manager/state/places/homes';
import { VolumeKeeper } from '#manager/state/places/keeper';
import { claimVolumes } from '#manager/state/places/records';
import type { Commit, ReadTx, Store, WriteTx } from '#manager/state/store/types';
import { unmetConstraint } from '#model/base/constraint';
import { deepEqual } from '#model/base/equal';
import { timestampOfMs } from '#model/base/time';
import { allowedIn, neededBy, policyObjection } from '#model/host-access/policy';
import { occupies } from '#model/node/occupancy';
import { statusFor } from '#model/reasons/task';
import { isRehearsal } from '#model/rebuild/record';
import { getsOwnUserns } from '#model/userns/mode';
import { BlockedVolumes } from '#model/volumes/blocked';
import { replicaHostname } from '#model/volumes/hostnames';
import {
  type Node,
  NodeSpecAvailability,
  NodeStatusState,
  type Task,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import type { Decision } from './decision.ts';
import { blockedName } from './filters/blocked-volume.ts';
import { resourceFilter } from './filters/resource.ts';
import { readFormerNodes } from './former-nodes.ts';
import { isAbandoned, isPending, Mirror } from './mirror.ts';
import { NodeInfo } from './node-info.ts';
import { readOutgoing } from './outgoing.ts';
import { planSchedule } from './plan.ts';
import { Portions } from './portions.ts';
import { HeirWaits } from './volumes/heir-plan.ts';
import { readRecoveryAdvice } from './volumes/recovery.ts';
import { readRemovedWriters } from './volumes/removed-writers.ts';

export interface SchedulerDeps {
  readonly store: Store;
  readonly clock: Clock;
  readonly log: Logger;
}

/** What to write for one pending task. */
type Step = Decision | { readonly kind: 'shut-down'; readonly task: Task };

/** Decides about pending tasks, and counts the assigned ones in the mirror. */
export function decide(
  view: ReadTx,
  mirror: Mirror,
  tasks: Iterable<Task>,
  now: number,
  mayWait?: MayWait,
): Decision[] {
  return planSchedule(
    tasks,
    mirror.nodes,
    now,
    { ...readHomes(view), recoveryAdvice: readRecoveryAdvice(view), mayWait },
    allowedIn(view),
    readFormerNodes(view),
    readOutgoing(view),
    readRemovedWriters(view, mirror.removedServices(view)),
  );
}

export class Scheduler implements Planner {
  readonly #deps: SchedulerDeps;
  readonly #loop: LeaderLoop;
  readonly #keeper: LeaderLoop;
  /** Undefined before the first round and after a failed one. */
  #mirror: Mirror | undefined;
  #portions = new Portions();
  readonly #waits = new HeirWaits();
  #steps: readonly Step[] = [];
  /** Index of the first step that is not written yet. */
  #next = 0;
  readonly isPipelined = true;

  constructor(deps: SchedulerDeps) {
    this.#deps = deps;
    this.#loop = new LeaderLoop(this, deps);
    this.#keeper = new LeaderLoop(new VolumeKeeper(deps), deps);
  }

  start(): void {
    this.#keeper.start();
    this.#loop.start();
  }

  async stop(): Promise<void> {
    await Promise.all([this.#loop.stop(), this.#keeper.stop()]);
  }

  followProposal(proposal: Commit): boolean {
    const mirror = this.#mirror;
    mirror?.follow(proposal, this.#deps.clock.monotonic());
    if (mirror === undefined) return false;
    return (mirror.hasWork && mirror.pending.size > 0) || mirror.abandoned.size > 0;
  }

  /** Plans all pending tasks together, unless that would take too long for one round. */
  collect(): void {
    const { view } = this.#deps.store.proposals;
    const mirror = this.#mirror ?? new Mirror(view);
    this.#mirror = mirror;
    const endTiming = probes.schedulerRound.start(this.#deps.clock);
    const continues = this.#portions.isAmidPass;
    const nowMs = this.#deps.clock.monotonic();
    if (this.#waits.check(nowMs, mirror.pending)) mirror.hasWork = true;
    const decisions =
      (mirror.hasWork && mirror.pending.size > 0) || continues
        ? decide(view, mirror, this.#portions.take(mirror.pending), nowMs, this.#waits.at(nowMs))
        : [];
    if (decisions.length > 0) endTiming?.({});
    // A change during a pass needs another one, for the tasks that have had their turn.
    if (!continues) mirror.hasWork = false;
    const steps: Step[] = decisions.filter(changesTask);
    for (const { kind, task } of steps) if (kind === 'assign') mirror.pending.delete(task.id);
    for (const task of mirror.abandoned.values()) steps.push({ kind: 'shut-down', task });
    mirror.abandoned.clear();
    this.#steps = steps;
    this.#next = 0;
  }

  get hasWork(): boolean {
    return this.#next < this.#steps.length;
  }

  get dueAtMs(): number {
    if (this.#portions.isAmidPass || this.#mirror?.hasWork === true) return 0;
    const { clock } = this.#deps;
    return clock.now() + this.#waits.dueAtMs - clock.monotonic();
  }

  fill(tx: WriteTx, changesMax: number): void {
    const steps = this.#steps.slice(this.#next, this.#next + changesMax);
    this.#next += changesMax;
    const blocked = new BlockedVolumes(tx);
    for (const step of steps) this.#apply(tx, step, blocked);
  }

  /** The mirror counts assignments that were not written, so it has to be loaded again. */
  failed(): void {
    this.#portions = new Portions();
    this.#mirror = undefined;
    this.#steps = [];
  }

  /** Throws `aborted` if the node can no longer take the task. */
  #apply(tx: WriteTx, step: Step, blocked: BlockedVolumes): void {
    const task = tx.task.get(step.task.id);
    if (task === undefined) return;
    if (step.kind === 'shut-down') {
      if (!isAbandoned(task)) return;
      const message = 'shutdown before it was scheduled';
      const status = this.#status(task, {
        state: TaskState.SHUTDOWN,
        message,
        ...statusFor(undefined),
      });
      tx.update('task', { ...task, status });
      return;
    }
    if (!isPending(task)) return;
    if (step.kind === 'explain') {
      tx.update('task', { ...task, status: this.#status(task, statusFor(step.reason)) });
      return;
    }
    const node = tx.node.get(step.nodeId);
    if (node === undefined || !takesTask(tx, task, node)) {
      throw new ShoalError('aborted', `node ${step.nodeId} takes no more tasks`);
    }
    const held = blockedName(task, { node }, blocked);
    if (held !== undefined) throw new ShoalError('aborted', `volume ${held} is in an operation`);
    const unmet = unmetConstraint(task.spec?.placement?.constraints ?? [], node);
    if (unmet !== undefined) {
      throw new ShoalError('aborted', `node ${step.nodeId} no longer meets ${unmet}`);
    }
    requireRoom(tx, task, node);
    const hasOwnUserns = grantUserns(tx, task, node);
    const isIsolated = task.copyId !== '' || isRehearsal(tx);
    tx.update('task', {
      ...task,
      nodeId: step.nodeId,
      assignedGenericResources: step.generic,
      assignedGpus: grantGpus(tx, step.gpus, hasOwnUserns || isIsolated),
      hostAccessAllowed: grantHostAccess(tx, task),
      hasOwnUserns,
      keptHostname: replicaHostname(tx.service.get(task.serviceId), task, node.id),
      isIsolated,
      localVolumes: claimVolumes(tx, task, node),
      status: this.#status(task, {
        state: TaskState.ASSIGNED,
        message: 'scheduler assigned task to node',
        ...statusFor(undefined),
      }),
    });
  }

  #status(task: Task, change: Partial<TaskStatus>): TaskStatus {
    const timestamp = timestampOfMs(this.#deps.clock.now());
    return { ...(task.status ?? TaskStatus.create()), timestamp, ...change };
  }
}

function takesTask(tx: WriteTx, task: Task, node: Node): boolean {
  if (node.status?.state !== NodeStatusState.READY) return false;
  const { DRAIN, PAUSE } = NodeSpecAvailability;
  const availability = node.spec?.availability;
  return (availability !== DRAIN && availability !== PAUSE) || mayStay(tx, task, node);
}

/**
 * Throws `aborted` if the task's reservations no longer fit: since the plan, a task on the node may
 * have taken over a spec with larger ones.
 */
function requireRoom(tx: WriteTx, task: Task, node: Node): void {
  const filter = resourceFilter(task);
  if (filter === undefined) return;
  const info = new NodeInfo(node);
  for (const other of tx.task.where('node', node.id)) {
    if (occupies(other) && other.id !== task.replacement?.oldTaskId) info.set(other);
  }
  if (filter.lacks(info) === undefined) return;
  throw new ShoalError('aborted', `node ${node.id} no longer has room for task ${task.id}`);
}

/** Whether the task gets host access. Throws `aborted` if that was withdrawn since the plan. */
function grantHostAccess(tx: WriteTx, task: Task): boolean {
  const needed = neededBy(task.spec?.container?.labels);
  if (needed.length === 0) return false;
  const objection = policyObjection(needed, allowedIn(tx));
  if (objection !== undefined) throw new ShoalError('aborted', `task ${task.id}: ${objection}`);
  return true;
}

/** The policy does not hold back a task that only reserves GPUs. It may have to run without them. */
function grantGpus(tx: WriteTx, gpus: readonly string[], isConfined: boolean): readonly string[] {
  return gpus.length > 0 && !isConfined && allowedIn(tx).includes('devices') ? gpus : [];
}

/** Whether the task gets its own user namespace. Throws `aborted` if the node would not make it. */
function grantUserns(tx: WriteTx, task: Task, node: Node): boolean {
  if (!getsOwnUserns(task, tx.cluster.all()[0])) return false;
  const lack = usernsLackOf(node, task.spec);
  if (lack !== undefined) throw new ShoalError('aborted', `node ${node.id}: ${lack}`);
  return true;
}

/** False for an explanation that the task already has. */
function changesTask(decision: Decision): boolean {
  if (decision.kind === 'assign') return true;
  const { err, reason } = statusFor(decision.reason);
  return decision.task.status?.err !== err || !deepEqual(decision.task.status.reason, reason);
}
