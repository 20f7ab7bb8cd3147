/**
 * What the scheduler knows about one node: the node object, the tasks that occupy it, and totals
 * over them, so that filters need not iterate over tasks.
 */

import { addCount } from '#lib/collections';
import { isActive } from '#model/node/occupancy';
import {
  type GenericResource,
  type Node,
  PortConfigPublishMode,
  type Resources,
  type Task,
} from '#proto/gen/swarm';
import { SwarmFacts } from './swarm-facts.ts';

/** A node with `failuresMax` failures within `failureWindowMs` comes last. SwarmKit's values. */
export const failureWindowMs = 5 * 60_000;
export const failuresMax = 5;

export function reservationsOf(task: Task): Resources | undefined {
  return task.spec?.resources?.reservations;
}

/** The ports that the task binds on its node, as `protocol/port`. */
export function hostPortsOf(task: Task): string[] {
  const ports = task.endpoint?.ports ?? [];
  return ports
    .filter((port) => port.publishMode === PortConfigPublishMode.HOST && port.publishedPort !== 0)
    .map((port) => `${port.protocol}/${port.publishedPort}`);
}

/** Amounts by kind. Each named resource counts as one. */
export function genericAmounts(resources: readonly GenericResource[]): Map<string, number> {
  const amounts = new Map<string, number>();
  for (const { discreteResourceSpec, namedResourceSpec } of resources) {
    const kind = discreteResourceSpec?.kind ?? namedResourceSpec?.kind;
    if (kind === undefined) continue;
    amounts.set(kind, (amounts.get(kind) ?? 0) + (discreteResourceSpec?.value ?? 1));
  }
  return amounts;
}

export class NodeInfo {
  readonly id: string;
  node: Node;
  readonly swarm: SwarmFacts;
  /** Active tasks of all services. Serves as the node's load. */
  activeCount = 0;
  reservedNanoCpus = 0;
  reservedMemoryBytes = 0;
  readonly reservedGeneric = new Map<string, number>();
  readonly #tasks = new Map<string, Task>();
  /** Ids of active tasks that `activeCount` and `activeOf` leave out. */
  readonly #outgoing = new Set<string>();
  readonly #replicasByService = new Map<string, number>();
  readonly #activeByService = new Map<string, number>();
  readonly #hostPorts = new Map<string, number>();
  /** Failure times by service revision, newest last. */
  readonly #failures = new Map<string, number[]>();

  constructor(node: Node, swarm = new SwarmFacts()) {
    this.swarm = swarm;
    this.id = node.id;
    this.node = node;
  }

  activeOf(serviceId: string): number {
    return this.#activeByService.get(serviceId) ?? 0;
  }

  /** Like `activeOf`, but with the outgoing tasks. */
  replicasOf(serviceId: string): number {
    return this.#replicasByService.get(serviceId) ?? 0;
  }

  usesHostPort(port: string): boolean {
    return this.#hostPorts.has(port);
  }

  task(id: string): Task | undefined {
    return this.#tasks.get(id);
  }

  tasks(): Iterable<Task> {
    return this.#tasks.values();
  }

  /** Adds or replaces a task. An outgoing task keeps its room, but does not count for spreading. */
  set(task: Task, isOutgoing = false): void {
    this.delete(task.id);
    if (isOutgoing) this.#outgoing.add(task.id);
    this.#tasks.set(task.id, task);
    this.#count(task, 1);
  }

  delete(taskId: string): void {
    const task = this.#tasks.get(taskId);
    if (task === undefined) return;
    this.#tasks.delete(taskId);
    this.#count(task, -1);
    this.#outgoing.delete(taskId);
  }

  #count(task: Task, sign: 1 | -1): void {
    if (isActive(task)) addCount(this.#replicasByService, task.serviceId, sign);
    if (isActive(task) && !this.#outgoing.has(task.id)) {
      this.activeCount += sign;
      addCount(this.#activeByService, task.serviceId, sign);
    }
    for (const port of hostPortsOf(task)) addCount(this.#hostPorts, port, sign);
    const reservations = reservationsOf(task);
    if (reservations === undefined) return;
    this.reservedNanoCpus += sign * reservations.nanoCpus;
    this.reservedMemoryBytes += sign * reservations.memoryBytes;
    const generic =
      task.assignedGenericResources.length > 0
        ? task.assignedGenericResources
        : reservations.generic;
    for (const [kind, amount] of genericAmounts(generic)) {
      addCount(this.reservedGeneric, kind, sign * amount);
    }
  }

  recordFailure(revision: string, now: number): void {
    const times = this.#failures.get(revision) ?? [];
    times.push(now);
    this.#failures.set(revision, times.slice(-failuresMax * 2));
  }

  /** Failures of this service revision on the node within the window before `now`. */
  recentFailures(revision: string, now: number): number {
    const times = this.#failures.get(revision);
    if (times === undefined) return 0;
    const recent = times.filter((time) => time > now - failureWindowMs);
    if (recent.length === 0) this.#failures.delete(revision);
    else this.#failures.set(revision, recent);
    return recent.length;
  }
}
