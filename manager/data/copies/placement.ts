/** Finds a node for each restored volume of a copy, and checks that its tasks fit into the swarm. */

import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { humanSize } from '#lib/text/human';
import { lacksRestic } from '#manager/data/backups/restore/parts';
import { volumesText } from '#manager/data/volumes/nodes';
import { nextTaskOf, type ServiceVolume } from '#manager/state/places/inventory';
import type { ReadTx } from '#manager/state/store/types';
import { NodeInfo } from '#manager/tasks/scheduler/node-info';
import { Pipeline } from '#manager/tasks/scheduler/pipeline';
import { SwarmFacts } from '#manager/tasks/scheduler/swarm-facts';
import { stackOf } from '#model/access/roles';
import { type Copying, nameInCopy } from '#model/copies/names';
import { hostnameOf } from '#model/node/basics';
import { occupies } from '#model/node/occupancy';
import { desiredReplicas } from '#model/scaling/replicas';
import { namesOn } from '#model/volumes/names';
import { openOperations } from '#model/volumes/operations';
import {
  type RebuildVolume,
  ReplicaVolumes,
  Service,
  type Task,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import { measuredNodesMax } from './limits.ts';
import type { CopiedService } from './objects.ts';
import { claimsOf } from './volumes.ts';

/** How many nodes an error names. */
const reasonsMax = 3;

/** Resolves with the bytes that the node can take, or with the reason why that is not known. */
export type RoomOf = (nodeId: string) => Promise<number | string>;

const keyOf = ({ serviceId, slot }: Task): string => `${serviceId}.${slot}`;

export class Placement {
  readonly #copy: Copying;
  readonly #services: readonly CopiedService[];
  readonly #claims: readonly ServiceVolume[];
  readonly #roomOf: RoomOf;
  readonly #infos: readonly NodeInfo[];
  /** These are by the id of the node. */
  readonly #rooms = new Map<string, ReturnType<RoomOf>>();
  readonly #promisedBytes = new Map<string, number>();
  readonly #sourceTasks = new Map<string, number>();
  readonly #placed = new Set<string>();

  /** Reads all that it needs of the view at once. */
  constructor(view: ReadTx, copy: Copying, services: readonly CopiedService[], roomOf: RoomOf) {
    this.#copy = copy;
    this.#services = services;
    this.#claims = claimsOf(view, services);
    this.#roomOf = roomOf;
    const swarm = SwarmFacts.of(view);
    this.#infos = view.node.all().map((node) => {
      const info = new NodeInfo(node, swarm);
      const tasks = view.task.where('node', node.id).filter(occupies);
      for (const task of tasks) info.set(task);
      const ofSource = tasks.filter((task) => stackOf(task.serviceAnnotations) === copy.source);
      this.#sourceTasks.set(node.id, ofSource.length);
      return info;
    });
    for (const { toNodeId, volumes, copyId } of openOperations(view))
      if (copyId !== '') this.#promise(toNodeId, volumes);
  }

  /** Returns the volumes with their nodes and names. Throws `resource_exhausted` if anything fits nowhere. */
  async place(volumes: readonly RebuildVolume[]): Promise<RebuildVolume[]> {
    const placed = volumes.filter(({ backup }) => backup === undefined);
    const due = volumes.filter(({ backup }) => backup !== undefined);
    for (const group of Map.groupBy(due, ({ group }) => group).values())
      placed.push(...(await this.#placeGroup(group)));
    for (const service of this.#services) this.#placeReplicas(service);
    return placed;
  }

  #taskOf({ id, spec }: CopiedService, replica: string): Task {
    const task = nextTaskOf(Service.create({ id, spec }), ReplicaVolumes.create({ replica }));
    const status = TaskStatus.create({ state: TaskState.ASSIGNED });
    return {
      ...task,
      id: keyOf(task),
      copyId: this.#copy.id,
      desiredState: TaskState.RUNNING,
      status,
    };
  }

  #taskFor({ service, record }: ServiceVolume): Task {
    const copied = this.#services.find(({ source }) => source.id === service.id);
    return this.#taskOf(must(copied, 'only copied services have claims'), record.replica);
  }

  #promise(nodeId: string, volumes: readonly Pick<RebuildVolume, 'backup'>[]): void {
    this.#promisedBytes.set(nodeId, (this.#promisedBytes.get(nodeId) ?? 0) + bytesOf(volumes));
  }

  /** Nodes without the source's data come first, then those with the fewest of its tasks. */
  #ranked(): NodeInfo[] {
    const hasData = ({ id }: NodeInfo): number =>
      Number(this.#claims.some(({ nodeId }) => nodeId === id));
    const ofSource = ({ id }: NodeInfo): number => this.#sourceTasks.get(id) ?? 0;
    return this.#infos.toSorted(
      (a, b) =>
        hasData(a) - hasData(b) || ofSource(a) - ofSource(b) || a.activeCount - b.activeCount,
    );
  }

  async #placeGroup(group: readonly RebuildVolume[]): Promise<RebuildVolume[]> {
    const claimsFor = (volume: RebuildVolume): ServiceVolume[] =>
      this.#claims.filter(({ name, nodeId }) => name === volume.name && nodeId === volume.nodeId);
    const all = group.flatMap(claimsFor).map((claim) => this.#taskFor(claim));
    const tasks = [...new Map(all.map((task) => [task.id, task])).values()];
    const reasons: string[] = [];
    for (const info of this.#ranked()) {
      if (group.some(({ isTied, nodeId }) => isTied && nodeId !== info.id)) continue;
      const reason =
        lacksRestic(info.node) ?? lackOf(info, tasks) ?? (await this.#shortage(info, group));
      if (reason !== undefined) {
        for (const { id } of tasks) info.delete(id);
        reasons.push(`node ${hostnameOf(info.node)}: ${reason}`);
        continue;
      }
      this.#promise(info.id, group);
      for (const { id } of tasks) this.#placed.add(id);
      return group.map((volume) => {
        const claim = must(claimsFor(volume)[0], 'each volume with a backup has a claim');
        const source = nameInCopy(this.#copy, claim.mount.source);
        const [toName = source] = namesOn(this.#taskFor(claim), [source], info.node);
        return { ...volume, toNodeId: info.id, toName };
      });
    }
    const shown = [...reasons.slice(0, reasonsMax), ...(reasons.length > reasonsMax ? ['…'] : [])];
    const what = volumesText(group.map(({ name }) => name));
    throw new ShoalError(
      'resource_exhausted',
      `no node can take ${what}: ${shown.join('; ') || 'its node has left the swarm'}`,
    );
  }

  async #shortage({ id }: NodeInfo, group: readonly RebuildVolume[]): Promise<string | undefined> {
    if (!this.#rooms.has(id) && this.#rooms.size >= measuredNodesMax) return 'it was not asked';
    const room = await this.#rooms.getOrInsertComputed(id, this.#roomOf);
    if (typeof room === 'string') return `its free space is not known (${room})`;
    const leftBytes = Math.max(0, room - (this.#promisedBytes.get(id) ?? 0));
    if (bytesOf(group) <= leftBytes) return undefined;
    return `it has room for ${humanSize(leftBytes)}, and the backup has ${humanSize(bytesOf(group))}`;
  }

  /** The scheduler chooses again later. This only shows that it can. */
  #placeReplicas(service: CopiedService): void {
    const count = service.spec.replicated ? desiredReplicas(Service.create(service)) : 0;
    for (let slot = 1; slot <= count; slot++) {
      const task = this.#taskOf(service, String(slot));
      if (this.#placed.has(task.id)) continue;
      const pipeline = new Pipeline(task);
      const info = this.#infos.find((one) => pipeline.passes(one));
      if (info === undefined) {
        const name = `${service.spec.annotations?.name}.${slot}`;
        const message = `no node can run task ${name}: ${pipeline.explain().detail}`;
        throw new ShoalError('resource_exhausted', message);
      }
      info.set({ ...task, nodeId: info.id });
    }
  }
}

function bytesOf(volumes: readonly Pick<RebuildVolume, 'backup'>[]): number {
  return volumes.reduce((sum, { backup }) => sum + (backup?.sizeBytes ?? 0), 0);
}

/** Why the node cannot run all of the tasks. Counts those in it that it can. */
function lackOf(info: NodeInfo, tasks: readonly Task[]): string | undefined {
  for (const task of tasks) {
    const lack = new Pipeline(task).objection(info, task);
    if (lack !== undefined) return lack;
    info.set({ ...task, nodeId: info.id });
  }
  return undefined;
}
