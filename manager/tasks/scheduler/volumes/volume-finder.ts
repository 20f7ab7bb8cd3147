/**
 * Finds a node with the volumes of a replica that is tied to none: a replica of a new service, one
 * whose data an older version has placed, or one whose data was restored on another node. A volume
 * that all replicas mount has its own data on each node, so each of these nodes gets one replica.
 */

import type { Holder, Homes } from '#manager/state/places/homes';
import { msOfTimestamp } from '#model/base/time';
import { staysTogether } from '#model/volumes/local-data';
import { lastingSources, namesOn } from '#model/volumes/names';
import type { Task } from '#proto/gen/swarm';
import type { Group } from '../candidates.ts';
import { constraintFilter } from '../filters/constraint.ts';
import { failuresMax, hostPortsOf, type NodeInfo } from '../node-info.ts';
import type { NodeSet } from '../node-set.ts';
import type { Pipeline } from '../pipeline.ts';
import { volumeOn } from './volume-index.ts';

export interface VolumeFinderInput {
  readonly group: Group;
  readonly pipeline: Pipeline;
  readonly nodes: NodeSet;
  readonly homes: Homes;
}

export interface Seeker {
  readonly task: Task;
  /** Whether the replica had data of its own. It then leaves that of the others alone. */
  readonly hasPast: boolean;
  /** Whether the task waits for that node if it cannot run there now. */
  waitsFor(nodeId: string): boolean;
}

/** A node with some of the volumes. It may be unable to run the task now. */
export interface Found {
  readonly info: NodeInfo;
  /** The first of these volumes. */
  readonly name: string;
}

interface Candidate extends Found {
  readonly count: number;
  readonly createdMs: number;
  /** The replicas of the task's service, and of other services, that use the volumes there. */
  readonly siblings: readonly Holder[];
  readonly strangers: readonly Holder[];
}

export class VolumeFinder {
  readonly #input: VolumeFinderInput;
  /** By names of volumes: nodes that have them and were not given out yet, the best one last. */
  readonly #queues = new Map<string, Candidate[]>();

  constructor(input: VolumeFinderInput) {
    this.#input = input;
  }

  find(seeker: Seeker): Found | undefined {
    const { task } = seeker;
    const sources = lastingSources(task);
    const names = namesOn(task, sources);
    const ofNextSlot = namesOn({ ...task, slot: task.slot + 1 }, sources);
    const isTogether = staysTogether(this.#input.homes.specOf(task));
    const own = names.filter((name, index) => isTogether || name !== ofNextSlot[index]);
    const found = this.#ranked(task, own).findLast(({ info }) => this.#suits(seeker, info));
    if (found !== undefined) return found;
    const shared = names.filter((name, index) => name === ofNextSlot[index]);
    const key = shared.join('\n');
    const queue =
      this.#queues.get(key) ?? this.#ranked(task, shared).filter((one) => this.#isFree(one));
    this.#queues.set(key, queue);
    const fits = ({ info, siblings }: Candidate): boolean =>
      !(seeker.hasPast && siblings.length > 0) &&
      info.activeOf(task.serviceId) === 0 &&
      this.#suits(seeker, info);
    // After a renaming, each replica gets the data that its slot had.
    const inherited = queue.findLastIndex(
      (one) => one.strangers.some((it) => it.formerReplica === String(task.slot)) && fits(one),
    );
    const best = queue.findLastIndex(fits);
    const isInUse =
      queue[best]?.siblings.length || queue[best]?.strangers.some((it) => it.isWanted());
    const index = inherited === -1 || isInUse ? best : inherited;
    return index === -1 ? undefined : queue.splice(index, 1)[0];
  }

  /** Whether no other replica of the service has the node's volumes, or waits for them. */
  #isFree({ info, siblings }: Candidate): boolean {
    return (
      info.activeOf(this.#input.group.serviceId) === 0 && !siblings.some((one) => one.isWanted())
    );
  }

  #suits(seeker: Seeker, info: NodeInfo): boolean {
    const { group, pipeline } = this.#input;
    if (seeker.waitsFor(info.id)) return true;
    return info.recentFailures(group.revision, group.now) < failuresMax && pipeline.allows(info);
  }

  /** The nodes that have some of the volumes and meet the constraints, the best one last. */
  #ranked(task: Task, names: readonly string[]): Candidate[] {
    if (names.length === 0) return [];
    const constraints = constraintFilter(task);
    const all = this.#candidates(task, names).filter(
      ({ info }) => constraints?.lacks(info) === undefined,
    );
    // If other services use the name on several nodes, as a global one does, any of these will do.
    const { pipeline } = this.#input;
    const isBorrowed = (one: Candidate): boolean =>
      one.strangers.length > 0 && one.siblings.length === 0;
    const hasChoice = all.some((one) => isBorrowed(one) && pipeline.allows(one.info));
    // Services that publish the same host port are meant to have a node and a volume each.
    const isRival = (one: Candidate): boolean =>
      isBorrowed(one) &&
      hostPortsOf(task).some((port) => one.info.usesHostPort(port)) &&
      one.strangers.some((stranger) => stranger.isWanted());
    return all
      .filter((one) => !isRival(one))
      .filter((one) => !(hasChoice && isBorrowed(one)) || pipeline.allows(one.info))
      .sort(
        (a, b) =>
          Math.sign(a.siblings.length) - Math.sign(b.siblings.length) ||
          a.count - b.count ||
          Math.sign(a.strangers.length) - Math.sign(b.strangers.length) ||
          // If the service has moved before, its newest data is where a volume was created last.
          a.createdMs - b.createdMs,
      );
  }

  /** The records know volumes that a node's report leaves out, and the other way round. */
  #candidates(task: Task, names: readonly string[]): Candidate[] {
    const { nodes, homes } = this.#input;
    const byNode = new Map<NodeInfo, { names: Set<string>; holders: Holder[] }>();
    const add = (info: NodeInfo | undefined, name: string, holder?: Holder): void => {
      if (info === undefined || homes.blocked?.isOutdated(info.node, name) === true) return;
      const entry = byNode.get(info) ?? { names: new Set<string>(), holders: [] };
      entry.names.add(name);
      if (holder !== undefined) entry.holders.push(holder);
      byNode.set(info, entry);
    };
    const isMember = (id: string): boolean => nodes.get(id) !== undefined;
    for (const name of names) {
      for (const info of nodes.withVolume(name)) add(info, name);
      for (const id of homes.blocked?.unreportedOwners(name, isMember) ?? [])
        add(nodes.get(id), name);
      for (const holder of homes.holdersOf(name)) add(nodes.get(holder.nodeId), name, holder);
    }
    const ownName = task.serviceAnnotations?.name.toLowerCase();
    return [...byNode].map(([info, { names: found, holders }]) => ({
      info,
      name: [...found][0] ?? '',
      count: found.size,
      createdMs: Math.max(
        ...[...found].map((name) => msOfTimestamp(volumeOn(info, name)?.createdAt)),
      ),
      siblings: holders.filter(({ serviceName }) => serviceName === ownName),
      strangers: holders.filter(({ serviceName }) => serviceName !== ownName),
    }));
  }
}
