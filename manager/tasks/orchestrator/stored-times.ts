/**
 * Gives plans their objects with times on the leader's present clock, so that a plan can compare any
 * of them with `nowMs`. A stored time that a plan reads must be translated here.
 */
import type { Clock } from '#lib/clock';
import { Timeline } from '#manager/model/timeline';
import type { Commit, ReadTx } from '#manager/state/store/types';
import { correctedCreations } from '#model/base/creation-order';
import type { Timestamp } from '#proto/gen/google';
import type { Node, Service, Task } from '#proto/gen/swarm';
import { RunTimes } from './update/run-times.ts';

type WithTime<K extends string> = { readonly [key in K]: Timestamp | undefined };

export class StoredTimes {
  readonly timeline: Timeline;
  readonly runTimes: RunTimes;

  constructor(clock: Clock) {
    this.timeline = new Timeline(clock);
    this.runTimes = new RunTimes(this.timeline);
  }

  /** Notes the times that earlier leaders stored. */
  load(view: ReadTx): void {
    this.runTimes.load(view);
    const nowMs = this.timeline.now();
    for (const service of view.service.all()) {
      this.service(service);
      const tasks = view.task.where('service', service.id);
      for (const [{ meta }, atMs] of correctedCreations(tasks, nowMs)) {
        this.timeline.note(meta?.createdAt, atMs);
      }
      for (const task of tasks) this.task(task);
    }
    for (const node of view.node.all()) this.node(node);
  }

  /** Notes new times at once: the clock may be set before a plan reads them. */
  follow(proposal: Commit): void {
    this.runTimes.follow(proposal);
    for (const { table, kind, object } of proposal.changes) {
      if (kind === 'remove') continue;
      if (table === 'task') this.task(object);
      else if (table === 'service') this.service(object);
      else if (table === 'node') this.node(object);
    }
  }

  /** Returns the same object if its times are right, as `service` and `node` do. */
  task(task: Task): Task {
    const meta = this.#translate(task.meta, 'createdAt');
    const reported = task.status?.appliedAt === undefined ? 'timestamp' : 'appliedAt';
    const status = this.#translate(task.status, reported);
    const departure = this.#translate(this.#translate(task.departure, 'beganAt'), 'handedOverAt');
    const replacement = this.#translate(task.replacement, 'handedOverAt');
    const isRight =
      meta === task.meta &&
      status === task.status &&
      departure === task.departure &&
      replacement === task.replacement;
    return isRight ? task : { ...task, meta, status, departure, replacement };
  }

  service(service: Service): Service {
    const updateStatus = this.#translate(service.updateStatus, 'completedAt');
    const dependenciesMet = this.#translate(service.dependenciesMet, 'at');
    const jobStatus = this.#translate(service.jobStatus, 'lastExecution');
    const release = this.#translate(service.release, 'stepStartedAt');
    const isRight =
      release === service.release &&
      updateStatus === service.updateStatus &&
      dependenciesMet === service.dependenciesMet &&
      jobStatus === service.jobStatus;
    return isRight ? service : { ...service, updateStatus, dependenciesMet, jobStatus, release };
  }

  node(node: Node): Node {
    const status = this.#translate(node.status, 'shutdownAt');
    return status === node.status ? node : { ...node, status };
  }

  #translate<K extends string, T extends WithTime<K>>(part: T | undefined, key: K): T | undefined {
    if (part === undefined) return undefined;
    const time = this.timeline.translate(part[key]);
    return time === part[key] ? part : { ...part, [key]: time };
  }
}
