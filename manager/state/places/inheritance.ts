/**
 * Says which task gets the anonymous volumes of a replica: the one that replaces its task with the
 * same container. While a replica has no task, as after a scale to 0, a record remembers them.
 */
import { type ReadTx, slotKey, type WriteTx } from '#manager/state/store/types';
import { isActive, observedState } from '#model/base/task-state';
import { olderManagers } from '#model/checks/levels/managers';
import { supports } from '#model/levels/nodes';
import { StoredKind } from '#model/stored/stored-kind';
import { containerDigest } from '#model/updates/container-identity';
import { asSet } from '#model/updates/lists';
import { anonymousVolumeName, filesMatter, firstTaskIdOf } from '#model/volumes/anonymous';
import { isDisposable } from '#model/volumes/away';
import {
  AnonymousVolumes,
  type Node,
  type NodeVolume,
  type ServiceSpec,
  type Task,
  type TaskSpec,
  TaskState,
} from '#proto/gen/swarm';

/** The key is the service's id, a slash, and the slot or, for a global service, the node's id. */
export const restingVolumes = new StoredKind('shoal.anonymous-volumes', AnonymousVolumes);

type Replica = Pick<Task, 'serviceId' | 'slot' | 'nodeId'>;

function keyOf({ serviceId, slot, nodeId }: Replica): string {
  return `${serviceId}/${slot || nodeId}`;
}

/** The tasks of the replica that no orchestrator has retired. */
function activeTasksOf(view: ReadTx, { serviceId, slot, nodeId }: Replica): Task[] {
  const tasks =
    slot === 0
      ? view.task.where('node', nodeId)
      : view.task.where('slot', slotKey(serviceId, slot));
  return tasks.filter((task) => task.serviceId === serviceId && isActive(task.desiredState));
}

/** Whether a restart on this node gets the volumes. An older leader would forget who has them. */
export function passesVolumesOn(view: ReadTx, node: Node | undefined, spec?: ServiceSpec): boolean {
  if (!supports(node, 'inheritedVolumes') || isDisposable(spec)) return false;
  return olderManagers(view, 'inheritedVolumes').length === 0;
}

function fits(volumes: AnonymousVolumes | undefined, spec: TaskSpec | undefined): boolean {
  return volumes !== undefined && volumes.containerDigest === (spec && containerDigest(spec));
}

/** What the task has to pass on. One that has never started passes on what it was meant to get. */
function legacyOf(view: ReadTx, task: Task): AnonymousVolumes | undefined {
  const { inheritance, nodeId, spec, status } = task;
  const { anonymousPaths = [], writtenPaths = [] } = status?.container ?? {};
  if (spec === undefined || task.jobIteration !== undefined) return undefined;
  const state = observedState(task);
  const hasStarted = state >= TaskState.STARTING && state !== TaskState.REJECTED;
  const isOwn = anonymousPaths.length > 0 && (hasStarted || inheritance?.nodeId === nodeId);
  const node = view.node.get((isOwn ? nodeId : inheritance?.nodeId) ?? '');
  if (!passesVolumesOn(view, node, view.service.get(task.serviceId)?.spec)) return undefined;
  if (!isOwn) return inheritance;
  const earlier = inheritance?.nodeId === nodeId ? inheritance.writtenPaths : [];
  return {
    nodeId,
    firstTaskId: firstTaskIdOf(task),
    writtenPaths: asSet([...earlier, ...writtenPaths]),
    containerDigest: containerDigest(spec),
  };
}

/**
 * Returns the new task with what it inherits. Call it after `retired` have lost their desired state.
 * A task that joins another one, as in a start-first update, inherits nothing.
 */
export function withInheritance(tx: WriteTx, task: Task, retired: readonly Task[]): Task {
  const resting = restingVolumes.get(tx, keyOf(task));
  if (resting !== undefined) restingVolumes.put(tx, keyOf(task), undefined);
  const offered = retired.flatMap((one) => legacyOf(tx, one) ?? []);
  const isAlone = resting !== undefined && activeTasksOf(tx, task).length === 0;
  const spec = tx.service.get(task.serviceId)?.spec;
  if (isAlone && passesVolumesOn(tx, tx.node.get(resting.nodeId), spec)) offered.push(resting);
  const inheritance = offered.find((volumes) => fits(volumes, task.spec));
  return inheritance ? { ...task, inheritance } : task;
}

/** Remembers the volumes of the replicas that these tasks, retired just now, leave without a task. */
export function noteResting(tx: WriteTx, retired: readonly Task[]): void {
  // Of two tasks, the first is the one that an update was about to replace.
  for (const task of retired.toReversed()) {
    const legacy = legacyOf(tx, task);
    if (legacy !== undefined && activeTasksOf(tx, task).length === 0)
      restingVolumes.put(tx, keyOf(task), legacy);
  }
}

/** The tasks whose volumes the replica has on its node, or will get when it runs there again. */
export function awaitedFirstTaskIds(view: ReadTx, replica: Replica): string[] {
  const tasks = activeTasksOf(view, replica);
  // A task that is still to be placed may come here, and one that has ended is still to be replaced.
  if (tasks.length > 0)
    return tasks.map((task) => firstTaskIdOf({ ...task, nodeId: task.nodeId || replica.nodeId }));
  const resting = restingVolumes.get(view, keyOf(replica));
  const spec = view.service.get(replica.serviceId)?.spec?.task;
  return resting && fits(resting, spec) ? [resting.firstTaskId] : [];
}

/** Whether the node keeps the copy for a replica that will get it. */
export function isAwaited(view: ReadTx, node: Node, { name, discarded }: NodeVolume): boolean {
  const spec = view.service.get(discarded?.serviceId ?? '')?.spec;
  if (!discarded?.isKept || spec === undefined || !filesMatter(spec, discarded.path)) return false;
  return awaitedFirstTaskIds(view, { ...discarded, nodeId: node.id }).some(
    (id) => anonymousVolumeName(id, discarded.path) === name,
  );
}

/** The ids of the records whose service or node is gone. */
export function surplusRestingIds(view: ReadTx): string[] {
  return restingVolumes.resources(view).flatMap((resource) => {
    const [serviceId = ''] = resource.id.slice(restingVolumes.idOf('').length).split('/');
    const isOfUse =
      view.service.get(serviceId) && view.node.get(restingVolumes.of(resource).nodeId);
    return isOfUse ? [] : resource.id;
  });
}
