/**
 * Lets the orchestrators, the allocator and the scheduler act on a copy of the state in which one
 * node is down. Nothing leaves the copy, and no rule of theirs is repeated here.
 */
import type { Clock } from '#lib/clock';
import { seededRandom } from '#lib/random';
import { checkRecovery, recoveryGroups } from '#manager/data/backups/recovery/plan';
import { setDown } from '#manager/nodes/dispatcher/node-writes';
import { handOver } from '#manager/state/places/hand-over';
import { claimVolumes } from '#manager/state/places/records';
import { scratchCopy } from '#manager/state/store/store';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { AddressAllocator } from '#manager/tasks/allocator/address/address-allocator';
import { AddressIndex } from '#manager/tasks/allocator/address/address-index';
import { Releases } from '#manager/tasks/allocator/releases';
import { allocatedTask, type TaskContext } from '#manager/tasks/allocator/task';
import { applyStep } from '#manager/tasks/orchestrator/apply';
import { ServicePlanner } from '#manager/tasks/orchestrator/service-planner';
import { StoredTimes } from '#manager/tasks/orchestrator/stored-times';
import { isPending, Mirror } from '#manager/tasks/scheduler/mirror';
import { decide } from '#manager/tasks/scheduler/scheduler';
import { refusalOf } from '#model/base/validate';
import { statusFor } from '#model/reasons/task';
import { withRun } from '#model/schedule/status';
import { serviceModeOf } from '#model/service/defaults';
import { recoveryPolicyOf } from '#model/volumes/away';
import { type Service, type Task, TaskState, TaskStatus } from '#proto/gen/swarm';

export interface Recovery {
  readonly afterMs: number;
  /** Why it would not begin. */
  readonly refusal: string | undefined;
}

/** For the ids of new tasks. The simulator and the tests use small seeds. */
const idSeed = 0x5ca1ab1e;

function stoppedClock(nowMs: number): Clock {
  return { now: () => nowMs, monotonic: () => 0, schedule: () => ({ cancel: () => {} }) };
}

export class Rehearsal {
  /** By the name of a volume of the lost node. */
  readonly recoveries = new Map<string, Recovery>();
  readonly #tx: WriteTx;
  readonly #nodeId: string;
  readonly #nowMs: number;
  readonly #random = seededRandom(idSeed);
  readonly #times: StoredTimes;
  readonly #mirror: Mirror;
  readonly #allocation: TaskContext;

  constructor(view: ReadTx, nodeId: string, nowMs: number) {
    const tx = scratchCopy(view, nowMs);
    setDown(tx, nodeId);
    this.#tx = tx;
    this.#nodeId = nodeId;
    this.#nowMs = nowMs;
    this.#times = new StoredTimes(stoppedClock(nowMs));
    this.#mirror = new Mirror(tx);
    const allocator = new AddressAllocator(
      AddressIndex.of([tx]),
      new Releases(() => nowMs),
      () => new Set(),
    );
    this.#allocation = { view: tx, allocator, nowMs, reasonOf: () => undefined };
  }

  get view(): ReadTx {
    return this.#tx;
  }

  /** Replaces the lost tasks of the services, in this order. Then recovers what they wait for. */
  replaceTasks(services: readonly Service[]): void {
    for (const service of services) this.#orchestrate(service);
    this.#schedule(services);
    if (services.every(({ spec }) => recoveryPolicyOf(spec) === undefined)) return;
    for (const group of recoveryGroups(this.#tx, this.#nodeId)) {
      const { names, afterMs } = group;
      const [refusal] = refusalOf(() => {
        const toNodeId = checkRecovery(this.#tx, group, this.#nowMs).id;
        handOver(this.#tx, { names, fromNodeId: this.#nodeId, toNodeId });
        this.#schedule(services);
      });
      for (const name of names) this.recoveries.set(name, { afterMs, refusal: refusal?.message });
    }
  }

  /** The first tasks of a scheduled job's next run. They take no room from other jobs. */
  nextRunOf(job: Service): readonly Task[] {
    this.#removeTasks(job);
    this.replaceTasks([this.#tx.update('service', withRun(job, this.#nowMs))]);
    return this.#removeTasks(job);
  }

  /** Whether a one-off task would get a node. */
  places(run: Task): boolean {
    const task = allocatedTask(run, this.#allocation) ?? run;
    return isPending(task) && decide(this.#tx, this.#mirror, [task], 0)[0]?.kind === 'assign';
  }

  #removeTasks({ id }: Service): readonly Task[] {
    const tasks = this.#tx.task.where('service', id);
    for (const task of tasks) {
      this.#tx.remove('task', task.id);
      this.#mirror.nodes.deleteTask(task.id);
    }
    return tasks;
  }

  #orchestrate(service: Service): void {
    const tx = this.#tx;
    const planner = new ServicePlanner(serviceModeOf(service.spec), this.#random, this.#times);
    for (const step of planner.planFromScratch(tx, service).plan.steps)
      applyStep(tx, service.id, step);
    for (const task of tx.task.where('service', service.id)) {
      const allocated = allocatedTask(task, this.#allocation);
      this.#mirror.nodes.setTask(allocated ? tx.update('task', allocated) : task);
    }
  }

  #schedule(services: readonly Service[]): void {
    const tx = this.#tx;
    const pending = services.flatMap(({ id }) => tx.task.where('service', id).filter(isPending));
    for (const decision of decide(tx, this.#mirror, pending, 0)) {
      const { task } = decision;
      if (decision.kind === 'explain') {
        const status = TaskStatus.create({
          state: TaskState.PENDING,
          ...statusFor(decision.reason),
        });
        tx.update('task', { ...task, status });
        continue;
      }
      const node = tx.node.get(decision.nodeId);
      const localVolumes = node && claimVolumes(tx, task, node);
      const status = TaskStatus.create({ state: TaskState.ASSIGNED });
      tx.update('task', { ...task, nodeId: decision.nodeId, localVolumes, status });
    }
  }
}
