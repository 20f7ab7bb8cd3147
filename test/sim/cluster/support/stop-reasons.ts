/** The reasons that the manual gives for ending the healthy container of a task. */
import { isDeepStrictEqual } from 'node:util';
import type { Commit, ReadTx } from '#manager/state/store/types';
import { waitsForNode } from '#model/reasons/task';
import { isReplica } from '#model/volumes/drain';
import { volumeOperations } from '#model/volumes/operations';
import {
  NodeSpecAvailability,
  NodeStatusState,
  type Service,
  type Task,
  TaskState,
  type VolumeOperation,
  VolumeOperationKind,
  VolumeOperationPhase,
} from '#proto/gen/swarm';
import type { SimCluster } from '../cluster.ts';
import { hasVolumeOf, leavesWithVolumes } from './ledger/operations.ts';
import { perObject } from './per-object.ts';
import { taskIdOf } from './services.ts';

/** The deadlines for listing a node's containers and for registering with that list. */
const registrationMsMax = 6_000;

export interface KnownTask {
  /** Its last stored state. */
  task: Task;
  isDeleted: boolean;
  /** The service as it was when the task was created. */
  readonly service: Service | undefined;
  /** The labels and role of its node when it was placed. */
  place: unknown;
  /** The latest start of its container. */
  startedMs: number | undefined;
  /** Whether that start followed a reboot. */
  isRestarted: boolean;
  /** When its node last returned after the task was given up as lost. */
  returnedMs: number | undefined;
  /** Whether a node had another task of its slot at that time. */
  hadRival: boolean;
  /** A reason that held at some time since the managers gave the task up. */
  reason: string | undefined;
}

function isWanted({ task, isDeleted }: KnownTask): boolean {
  const state = task.status?.state ?? TaskState.NEW;
  return !isDeleted && task.desiredState <= TaskState.COMPLETE && state <= TaskState.RUNNING;
}

/** The slots of a global service or job are its nodes. */
function slotIn(view: ReadTx, { serviceId, nodeId, slot }: Task): string | number {
  const { spec } = view.service.get(serviceId) ?? {};
  return (spec?.global ?? spec?.globalJob) === undefined ? slot : nodeId;
}

function hasRival(view: ReadTx, task: Task): boolean {
  return view.task.where('service', task.serviceId).some((other) => {
    const state = other.status?.state ?? TaskState.NEW;
    const isOnNode = state >= TaskState.ASSIGNED && state <= TaskState.RUNNING;
    return isOnNode && other.id !== task.id && slotIn(view, other) === slotIn(view, task);
  });
}

/** While an update waits for a job, a new task has the earlier spec. */
function serviceOf(view: ReadTx, { serviceId, spec: task }: Task): Service | undefined {
  const service = view.service.get(serviceId);
  if (service?.earlierRevision?.spec === undefined) return service;
  return { ...service, spec: { ...service.earlierRevision.spec, task } };
}

function placeOf(view: ReadTx, nodeId: string): unknown {
  const node = view.node.get(nodeId);
  return node && [node.role, node.spec?.annotations?.labels];
}

/** The parts of a spec whose change may replace a container. */
const containerPartsOf = perObject(({ spec }: Service): object => {
  const container = { ...spec?.task?.container, stopGracePeriod: undefined };
  const labels = Object.entries(spec?.annotations?.labels ?? {});
  const settings = labels.filter(([name]) => name.startsWith('shoal.'));
  return [{ ...spec?.task, container, restart: undefined }, spec?.endpoint, settings];
});

/** `isUpdated(first)(later)`: whether the two versions of a service have different containers. */
const isUpdated = perObject((first: Service) =>
  perObject(
    (later: Service) => !isDeepStrictEqual(containerPartsOf(first), containerPartsOf(later)),
  ),
);

export class StopReasons {
  readonly #cluster: SimCluster;
  readonly #tasks = new Map<string, KnownTask>();
  /** The tasks that the managers have given up, and for whose end there is no reason yet. */
  readonly #open = new Set<KnownTask>();

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
    cluster.on('commit', (commit, view) => this.#onCommit(commit, view));
    cluster.on('container', (_host, { kind }, request) => {
      const known = this.#tasks.get(taskIdOf(request));
      if (known === undefined) return;
      if (kind === 'start') {
        known.isRestarted = known.startedMs !== undefined;
        known.startedMs = cluster.nowMs;
      }
      if (kind === 'exit') this.#open.delete(known);
    });
  }

  /** Why the task's container may end now; undefined if it may not. */
  reasonFor(taskId: string): string | undefined {
    const known = this.#tasks.get(taskId);
    if (known === undefined || isWanted(known)) return undefined;
    return known.reason ?? this.#reasonOf(known, this.#cluster.view);
  }

  #onCommit({ changes }: Commit, view: ReadTx): void {
    for (const { table, kind, object } of changes) {
      if (table !== 'task') continue;
      const known = this.#tasks.get(object.id) ?? {
        ...{ task: object, isDeleted: false, service: serviceOf(view, object) },
        ...{ place: undefined, startedMs: undefined, returnedMs: undefined, reason: undefined },
        ...{ isRestarted: false, hadRival: false },
      };
      this.#tasks.set(object.id, known);
      const wasWanted = isWanted(known);
      if (known.task.isLost && !object.isLost) {
        known.returnedMs = this.#cluster.nowMs;
        known.hadRival = hasRival(view, object);
      }
      known.task = object;
      known.isDeleted = kind === 'remove';
      known.place ??= placeOf(view, object.nodeId);
      // The labels of the node may change back before an evicted task is retired.
      if (object.eviction !== '') known.reason ??= nodeReason(known, view);
      if (wasWanted) known.reason ??= handBackReason(object, view) ?? restReason(object, view);
      if (wasWanted && !isWanted(known) && known.reason === undefined) this.#open.add(known);
      if (wasWanted || !isWanted(known)) continue;
      this.#cluster.count('tasks kept by a node that returned');
      this.#open.delete(known);
      known.reason = undefined;
      known.returnedMs = undefined;
    }
    for (const known of this.#open) {
      known.reason = this.#reasonOf(known, view);
      const isOver = known.task.nodeId === '' || known.task.status?.state === TaskState.FAILED;
      if (known.reason !== undefined || isOver) this.#open.delete(known);
    }
  }

  #reasonOf(known: KnownTask, view: ReadTx): string | undefined {
    const asked =
      nodeReason(known, view) ?? serviceReason(known, view) ?? recoveryReason(known.task, view);
    return asked ?? this.#slotReason(known, view) ?? returnReason(known);
  }

  #slotReason(known: KnownTask, view: ReadTx): string | undefined {
    const { task } = known;
    const { spec } = view.service.get(task.serviceId) ?? {};
    const slotOf = (each: Task): string | number => slotIn(view, each);
    const others = view.task.where('service', task.serviceId).filter(({ id }) => id !== task.id);
    const hasTakenOver = (other: Task): boolean => {
      const isYounger = (other.meta?.createdVersion ?? 0) > (task.meta?.createdVersion ?? 0);
      const isKept = other.desiredState <= TaskState.COMPLETE;
      return this.#tasks.get(other.id)?.startedMs !== undefined && (isYounger || isKept);
    };
    if (others.some((other) => slotOf(other) === slotOf(task) && hasTakenOver(other))) {
      return 'another task of its slot has started';
    }
    const wasToReplace = ({ departure, status }: Task): boolean =>
      departure?.successorId === task.id && (status?.state ?? TaskState.NEW) > TaskState.RUNNING;
    if (others.some(wasToReplace) && task.desiredState === TaskState.REMOVE) {
      return 'the task that it was to replace has ended for good';
    }
    // A lost node may report late that the work of a job's slot is done.
    const hasCompleted = (other: Task): boolean =>
      other.status?.state === TaskState.COMPLETE &&
      task.jobIteration !== undefined &&
      other.jobIteration?.index === task.jobIteration.index;
    if (others.some((other) => slotOf(other) === slotOf(task) && hasCompleted(other))) {
      return 'another task of its slot has completed';
    }
    // A scheduled job is scaled within its run. Its slots count from 0.
    const completions = spec?.replicatedJob?.totalCompletions ?? Number.POSITIVE_INFINITY;
    if (task.slot >= completions) return 'its service was scaled down';
    const kept = others.filter(({ desiredState }) => desiredState < TaskState.REMOVE).map(slotOf);
    const slots = new Set(kept.filter((slot) => slot !== slotOf(task)));
    const replicas = spec?.replicated?.replicas ?? Number.POSITIVE_INFINITY;
    return slots.size >= replicas ? 'its service was scaled down' : undefined;
  }
}

/**
 * A container may start between the moment at which a returning node lists its tasks and the
 * leader's answer. That start is undone only if a node has another task of the slot, if the task
 * belongs to a job, or if it is a start after a reboot, which may have begun after the list.
 */
function returnReason(known: KnownTask): string | undefined {
  const { task, startedMs, returnedMs, hadRival, isRestarted } = known;
  if (startedMs === undefined || returnedMs === undefined) return undefined;
  if (!hadRival && !isRestarted && task.jobIteration === undefined) return undefined;
  const isLate = startedMs > returnedMs - registrationMsMax;
  return isLate ? 'it started only as its node returned' : undefined;
}

/**
 * The managers take a task from a Ready node that says it cannot start it. If the node recovers
 * before it learns of that, it starts the container and stops it later.
 */
function handBackReason(task: Task, view: ReadTx): string | undefined {
  if (task.desiredState !== TaskState.REMOVE || !waitsForNode(task)) return undefined;
  const isReady = view.node.get(task.nodeId)?.status?.state === NodeStatusState.READY;
  return isReady ? 'its node had said that it could not start it' : undefined;
}

/** Only an operation that is stopping the users of the task's volumes may mark it. */
function restReason(task: Task, view: ReadTx): string | undefined {
  const operation =
    task.stoppedFor === '' ? undefined : volumeOperations.get(view, task.stoppedFor);
  if (operation?.phase !== VolumeOperationPhase.STOPPING) return undefined;
  const { kind, quiesce, fromNodeId, toNodeId } = operation;
  const stopsTasks = kind !== VolumeOperationKind.BACKUP || quiesce === 'stop';
  const isUser = [fromNodeId, toNodeId].includes(task.nodeId) && hasVolumeOf(operation, task);
  return stopsTasks && isUser ? 'its volumes must rest' : undefined;
}

function recoveryReason(task: Task, view: ReadTx): string | undefined {
  const { COMMITTED, SUCCEEDED } = VolumeOperationPhase;
  const isRecovery = (operation: VolumeOperation): boolean =>
    operation.isRecovery &&
    (operation.phase === COMMITTED || operation.phase === SUCCEEDED) &&
    operation.fromNodeId === task.nodeId &&
    hasVolumeOf(operation, task);
  return volumeOperations.all(view).some(isRecovery) ? 'its volumes were recovered' : undefined;
}

function nodeReason({ task, place }: KnownTask, view: ReadTx): string | undefined {
  const node = view.node.get(task.nodeId);
  if (node === undefined) return 'its node was removed';
  const isDrained = node.spec?.availability === NodeSpecAvailability.DRAIN;
  const isMoved = isDrained && isReplica(task) && leavesWithVolumes(view, task, node);
  if (isDrained && !isMoved) return 'its node was drained';
  const placement = view.service.get(task.serviceId)?.spec?.task?.placement;
  const hasConstraints = (placement?.constraints.length ?? 0) > 0;
  const hasChanged = hasConstraints && !isDeepStrictEqual(place, placeOf(view, task.nodeId));
  return hasChanged ? 'the labels or the role of its node have changed' : undefined;
}

/** What a spec asks of a node's capacity. */
function demandsOf(spec: Task['spec']): readonly number[] {
  const { nanoCpus = 0, memoryBytes = 0 } = spec?.resources?.reservations ?? {};
  return [nanoCpus, memoryBytes, spec?.placement?.maxReplicas ?? 0];
}

function serviceReason({ task, service: first }: KnownTask, view: ReadTx): string | undefined {
  const service = view.service.get(task.serviceId);
  if (service === undefined || first === undefined || service.pendingDelete) {
    return 'its service was removed';
  }
  if (service.runsInDocker) return 'its service has returned to Docker';
  if (isUpdated(first)(service)) return 'its service was updated';
  // The share of a step needs fewer canaries after the user has lowered the replicas.
  // A canary that scaling has added has a later version than the release.
  const isCanary =
    (task.specVersion?.index ?? 0) >= (service.release?.canarySpecVersion?.index ?? Infinity);
  const hasFewer =
    (service.spec?.replicated?.replicas ?? 0) < (first.spec?.replicated?.replicas ?? 0);
  if (service.release?.isSideBySide && isCanary && hasFewer) return 'its release was scaled down';
  // A task takes over a spec that its node satisfies. By the time the user returns to the first
  // spec, other tasks may have taken its capacity.
  const isMoved = !isDeepStrictEqual(demandsOf(task.spec), demandsOf(service.spec?.task));
  if (isMoved) return 'its service was updated';
  const isOtherRun = task.jobIteration?.index !== service.jobStatus?.jobIteration?.index;
  if (isOtherRun) return 'its job has begun another run';
  const dependencies = service.spec?.annotations?.labels['shoal.depends-on'] ?? '';
  return dependencies.includes(':restart') ? 'it follows the updates of a service' : undefined;
}
