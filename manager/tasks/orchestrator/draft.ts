/**
 * A plan under construction: the service and its slots as they will be after the steps so far. The
 * parts of a plan (restart, scale, adopt, update) work on it in turn, without contradictions.
 */

import { assert, must } from '#lib/assert';
import { observedState } from '#model/base/task-state';
import { timestampOfMs } from '#model/base/time';
import type { Reason } from '#model/reasons/sentences';
import { statusFor } from '#model/reasons/task';
import { dependenciesOf } from '#model/service/depends-on';
import {
  type Service,
  type Task,
  type TaskDeparture,
  TaskReplacement,
  TaskState,
  TaskStatus,
  TaskVacancy,
} from '#proto/gen/swarm';
import { newTask } from './new-task.ts';
import type { Adoption, Change, Plan, PlanInput, ServicePatch } from './plan.ts';
import {
  compareSlotKeys,
  type Grouping,
  groupSlots,
  type Slot,
  type SlotKey,
  slotKeyOf,
  slotKeyText,
  successorOf,
} from './slot.ts';
import { isOutOfReach } from './task.ts';
import type { SpecDifference } from './update/spec-comparer.ts';
import { isUnderWay } from './update/status.ts';
import { vacancyOf } from './update/vacancy.ts';

export class Draft {
  readonly info: PlanInput;
  readonly #grouping: Grouping;
  readonly #slots: Map<string, Slot>;
  readonly #steps: Change[][] = [];
  readonly #patch: { -readonly [K in keyof ServicePatch]: ServicePatch[K] } = {};
  #service: Service;
  #wakeAtMs = Number.POSITIVE_INFINITY;
  #waitReason: Reason | undefined;
  #spansSlots = false;
  /** Gets the arguments of `replace`. See `update/probation.ts`. */
  probationMsOf: (retired: readonly Task[], old: Task | undefined) => number = () => 0;

  constructor(info: PlanInput, grouping: Grouping) {
    this.info = info;
    this.#service = info.service;
    this.#grouping = grouping;
    this.#slots = groupSlots(info.tasks, grouping);
  }

  get service(): Service {
    return this.#service;
  }

  /** All slots with tasks, in order. Later steps may add more. */
  slots(): Slot[] {
    return [...this.#slots.values()].sort((a, b) => compareSlotKeys(a.key, b.key));
  }

  /** The slot after the steps so far; without tasks if it does not exist. */
  slotAt(key: SlotKey): Slot {
    return this.#slots.get(slotKeyText(key)) ?? { key, tasks: [] };
  }

  /** How the task's spec differs from the service's current spec. */
  differenceOf({ spec }: Task): SpecDifference {
    const { comparer, cluster } = this.info;
    const defaultLog = cluster?.spec?.taskDefaults?.logDriver;
    return comparer.compare(spec, this.#service.spec?.task, defaultLog);
  }

  /** Plans the service again at this time at the latest. */
  wakeAt(ms: number): void {
    this.#wakeAtMs = Math.min(this.#wakeAtMs, ms);
  }

  /** Why the service must not start yet, because of another service; undefined if it may. */
  get waitReason(): Reason | undefined {
    return this.#waitReason;
  }

  /** From now on, new tasks are prepared on their nodes, but not started. */
  deferStarts(reason: Reason | undefined): void {
    this.#waitReason = reason;
  }

  /** Notes a decision that depends on all slots. */
  spanSlots(): void {
    this.#spansSlots = true;
  }

  patchService(patch: ServicePatch): void {
    this.spanSlots();
    Object.assign(this.#patch, patch);
    this.#service = { ...this.#service, ...patch };
  }

  /** Adds a step: the task continues and takes over these parts of the service's current spec. */
  adopt(task: Task, adoption: Adoption): void {
    this.#change(task, adoption);
    this.#steps.push([{ kind: 'adopt', task, adoption }]);
  }

  /** Adds a step, if the task has no node yet and has become the heir of a replica that does not run. */
  passVacancyTo(task: Task): void {
    if (task.vacancy === TaskVacancy.INHERITED || observedState(task) >= TaskState.ASSIGNED) return;
    const vacancy = vacancyOf(this, this.slotAt(slotKeyOf(task, this.#grouping)));
    if (vacancy === TaskVacancy.INHERITED) this.adopt(task, { vacancy });
  }

  /** Adds a step: the status of the task says why it does not start. */
  explain(task: Task, reason: Reason | undefined): void {
    const status = { ...(task.status ?? TaskStatus.create()), ...statusFor(reason) };
    this.#change(task, { status });
    this.#steps.push([{ kind: 'explain', task, reason }]);
  }

  /** Adds a step: the tasks get this desired state. */
  setDesired(tasks: readonly Task[], desired: TaskState): void {
    if (tasks.length > 0) this.#steps.push(this.#desireAll(tasks, desired));
  }

  /** Retires the tasks for good. The reaper deletes them once they have stopped. */
  remove(tasks: readonly Task[]): void {
    const present = tasks.filter(({ desiredState }) => desiredState < TaskState.REMOVE);
    this.setDesired(present, TaskState.REMOVE);
  }

  /**
   * Adds a step: sets `retired` to the desired state `to` and adds a new task. That one is held while
   * `old` is active.
   */
  replace(
    retired: readonly Task[],
    to: TaskState,
    key: SlotKey,
    desired: TaskState,
    old?: Task,
  ): void {
    const vacancy = vacancyOf(this, this.slotAt(key));
    const changes = this.#desireAll(retired, to);
    const first = this.#waitReason === undefined && old === undefined ? desired : TaskState.READY;
    const probationMs = this.probationMsOf(retired, old);
    const task = newTask(this.info, this.#service, key, first, probationMs);
    const replacement = old && TaskReplacement.create({ oldTaskId: old.id });
    changes.push(this.#create(key, { ...task, replacement, vacancy }));
    this.#steps.push(changes);
  }

  /** Adds a step: the slot gets another task, which the scheduler may place on this node only. */
  addOn(nodeId: string, key: SlotKey, desired: TaskState): void {
    const task = newTask(this.info, this.#service, { ...key, nodeId }, desired);
    this.#steps.push([this.#create(key, task)]);
  }

  /** Adds a step: the task has this departure from now on, or none. */
  depart(task: Task, departure: TaskDeparture | undefined): void {
    this.#steps.push([this.#depart(task, departure)]);
  }

  /** Adds a step: the task gets a successor, which the scheduler may place on any node. */
  addSuccessor(old: Task, departure: TaskDeparture, desired: TaskState): void {
    const key = slotKeyOf(old, this.#grouping);
    const task = newTask(this.info, this.#service, key, desired);
    const noted = this.#depart(old, { ...departure, successorId: task.id });
    // If it takes over without a place, the drain is the cause.
    this.#steps.push([noted, this.#create(key, { ...task, vacancy: TaskVacancy.INHERITED })]);
  }

  /** Adds a step: the task is retired, and its successor takes its place. */
  handOver(old: Task): void {
    const departure = must(old.departure, 'a task with a successor has a departure');
    const handedOverAt = timestampOfMs(this.info.nowMs);
    const noted = this.#depart(old, { ...departure, handedOverAt, problem: '', isStuck: false });
    this.#steps.push([noted, this.#desire(old, TaskState.SHUTDOWN)]);
  }

  /** A draft of its own for some of the tasks, which treats them as all tasks of `service`. */
  side(service: Service, belongs: (task: Task) => boolean): Draft {
    const tasks = this.info.tasks.filter(belongs);
    const side = new Draft({ ...this.info, service, tasks }, this.#grouping);
    side.deferStarts(this.#waitReason);
    return side;
  }

  /** Takes over the steps of a side. The slots of this draft do not show their effects. */
  merge(side: Draft): void {
    assert(Object.keys(side.#patch).length === 0, 'a side changes only its tasks');
    for (const step of side.#steps) this.#steps.push(step);
    this.wakeAt(side.#wakeAtMs);
  }

  finish(): Plan {
    const patch = this.#patch;
    const steps: Change[][] =
      Object.keys(patch).length > 0
        ? [[{ kind: 'patch-service', patch }], ...this.#steps]
        : this.#steps;
    const isUpdating = isUnderWay(this.#service) || this.#service.earlierRevision !== undefined;
    const mayWait = this.#waitReason !== undefined || isUpdating;
    const waitsFor = dependenciesOf(this.#service.spec)
      .filter(({ restarts }) => mayWait || restarts)
      .map(({ service }) => service);
    return { steps, wakeAtMs: this.#wakeAtMs, waitsFor, spansSlots: this.#spansSlots };
  }

  #create(key: SlotKey, task: Task): Change {
    this.#slots.set(slotKeyText(key), { key, tasks: [...this.slotAt(key).tasks, task] });
    return { kind: 'create-task', task };
  }

  #depart(task: Task, departure: TaskDeparture | undefined): Change {
    return { kind: 'depart', task: this.#change(task, { departure }), departure };
  }

  /** A task that is retired takes its successor with it. */
  #desireAll(tasks: readonly Task[], desired: TaskState): Change[] {
    const successors = (desired > TaskState.COMPLETE ? tasks : [])
      .flatMap((task) => successorOf(this.slotAt(slotKeyOf(task, this.#grouping)), task) ?? [])
      .filter((successor) => !tasks.includes(successor));
    return [
      ...tasks.map((task) => this.#desire(task, desired)),
      ...successors.map((task) => this.#desire(task, TaskState.REMOVE)),
    ];
  }

  #desire(task: Task, desired: TaskState): Change {
    const known = this.#change(task, { desiredState: desired });
    assert(desired > known.desiredState, 'desired states only go forward');
    const isLost = desired === TaskState.SHUTDOWN && isOutOfReach(known, this.info.nodeOf);
    return { kind: 'set-desired', task: known, desired, isLost };
  }

  /** Returns the task as it was before the change. */
  #change(task: Task, change: Partial<Task>): Task {
    const key = slotKeyOf(task, this.#grouping);
    const slot = this.slotAt(key);
    const known = must(
      slot.tasks.find(({ id }) => id === task.id),
      'only tasks of the service are changed',
    );
    const tasks = slot.tasks.map((other) => (other === known ? { ...known, ...change } : other));
    this.#slots.set(slotKeyText(key), { key, tasks });
    return known;
  }
}
