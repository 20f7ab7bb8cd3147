/**
 * All nodes in order of load, with one bucket per number of active tasks. The search for the least
 * loaded suitable node only visits the nodes that it skips, not the whole cluster.
 */

import { SetMap } from '#lib/collections';
import { occupies } from '#model/node/occupancy';
import type { Node, Task } from '#proto/gen/swarm';
import { NodeInfo } from './node-info.ts';
import { SwarmFacts } from './swarm-facts.ts';
import { VolumeIndex } from './volumes/volume-index.ts';

export class NodeSet {
  readonly swarm = new SwarmFacts();
  readonly #infos = new Map<string, NodeInfo>();
  readonly #buckets: Set<NodeInfo>[] = [];
  /** Nodes by service, for services with active tasks on the node. */
  readonly #byService = new SetMap<string, NodeInfo>();
  readonly #volumes = new VolumeIndex();
  readonly #nodeOfTask = new Map<string, string>();
  /** Tasks whose node is not in the set. They are counted when it is added. */
  readonly #tasksOfUnknownNodes = new Map<string, Task>();

  get size(): number {
    return this.#infos.size;
  }

  get(nodeId: string): NodeInfo | undefined {
    return this.#infos.get(nodeId);
  }

  /** Undefined unless the task occupies a known node. */
  task(taskId: string): Task | undefined {
    return this.#infos.get(this.#nodeOfTask.get(taskId) ?? '')?.task(taskId);
  }

  all(): Iterable<NodeInfo> {
    return this.#infos.values();
  }

  /** The nodes on which the service has active tasks. */
  withService(serviceId: string): Iterable<NodeInfo> {
    return this.#byService.get(serviceId);
  }

  /** The nodes that have a node-bound volume of this name. */
  withVolume(name: string): Iterable<NodeInfo> {
    return this.#volumes.nodesWith(name);
  }

  /** All nodes, least loaded first. Nodes whose load changes during the iteration may be missed. */
  *byLoad(): Generator<NodeInfo> {
    for (let load = 0; load < this.#buckets.length; load++) {
      const bucket = this.#buckets[load];
      if (bucket !== undefined) yield* bucket;
    }
  }

  setNode(node: Node): void {
    this.swarm.setNode(node);
    const known = this.#infos.get(node.id);
    if (known !== undefined) {
      this.#volumes.update(known, known.node, node);
      known.node = node;
      return;
    }
    const info = new NodeInfo(node, this.swarm);
    this.#infos.set(node.id, info);
    this.#volumes.update(info, undefined, node);
    this.#bucket(0).add(info);
    for (const task of this.#tasksOfUnknownNodes.values())
      if (task.nodeId === node.id) this.setTask(task);
  }

  deleteNode(nodeId: string): void {
    const info = this.#infos.get(nodeId);
    if (info === undefined) return;
    for (const task of [...info.tasks()]) this.deleteTask(task.id);
    this.#infos.delete(nodeId);
    this.swarm.deleteNode(nodeId);
    this.#volumes.update(info, info.node, undefined);
    this.#bucket(info.activeCount).delete(info);
  }

  /** Counts the task in its node, or removes it if it does not occupy one. */
  setTask(task: Task, isOutgoing = false): void {
    if (!occupies(task)) {
      this.deleteTask(task.id);
      return;
    }
    const before = this.#nodeOfTask.get(task.id);
    if (before !== undefined && before !== task.nodeId) this.deleteTask(task.id);
    const info = this.#infos.get(task.nodeId);
    if (info === undefined) {
      this.#tasksOfUnknownNodes.set(task.id, task);
      return;
    }
    this.#tasksOfUnknownNodes.delete(task.id);
    this.#nodeOfTask.set(task.id, task.nodeId);
    const previous = info.task(task.id);
    this.#change(info, () => info.set(task, isOutgoing), [task.serviceId, previous?.serviceId]);
  }

  deleteTask(taskId: string): void {
    this.#tasksOfUnknownNodes.delete(taskId);
    const nodeId = this.#nodeOfTask.get(taskId);
    if (nodeId === undefined) return;
    this.#nodeOfTask.delete(taskId);
    const info = this.#infos.get(nodeId);
    const task = info?.task(taskId);
    if (info === undefined || task === undefined) return;
    this.#change(info, () => info.delete(taskId), [task.serviceId]);
  }

  #change(info: NodeInfo, apply: () => void, services: (string | undefined)[]): void {
    const before = info.activeCount;
    apply();
    if (info.activeCount !== before) {
      this.#bucket(before).delete(info);
      this.#bucket(info.activeCount).add(info);
    }
    for (const serviceId of services) {
      if (serviceId !== undefined) this.#index(serviceId, info);
    }
  }

  #index(serviceId: string, info: NodeInfo): void {
    if (info.activeOf(serviceId) > 0) this.#byService.add(serviceId, info);
    else this.#byService.delete(serviceId, info);
  }

  #bucket(load: number): Set<NodeInfo> {
    let bucket = this.#buckets[load];
    if (bucket === undefined) {
      bucket = new Set();
      this.#buckets[load] = bucket;
    }
    return bucket;
  }
}
