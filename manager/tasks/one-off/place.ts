/** Chooses the replica whose volumes `service run` uses, and the node on which it runs. Pure. */

import { ShoalError } from '#lib/errors';
import { volumeHomesOf } from '#manager/state/places/homes';
import type { ReadTx } from '#manager/state/store/types';
import { unmetConstraint } from '#model/base/constraint';
import { compareCreation } from '#model/base/creation-order';
import { isRunning } from '#model/base/task-state';
import { runsShoald } from '#model/levels/nodes';
import { isGlobal, serviceModeOf } from '#model/service/defaults';
import { sourceKey } from '#model/volumes/mounts';
import { lastingSources } from '#model/volumes/names';
import {
  MountType,
  type Node,
  NodeSpecAvailability,
  NodeStatusState,
  type Service,
  type Task,
  TaskVolumes,
} from '#proto/gen/swarm';

/** An empty `nodeId` leaves the choice to the scheduler. */
export type Place = Pick<Task, 'slot' | 'nodeId' | 'localVolumes'>;

/**
 * `replica` is a slot or, for a global service, the id or name of a node. Empty means the first
 * slot, also while that is down, so that a command never gets the data of another replica by chance.
 */
function modelOf(view: ReadTx, service: Service, replica: string): Task | undefined {
  const namesOf = ({ slot, nodeId }: Task): readonly (string | undefined)[] =>
    isGlobal(service) ? [nodeId, view.node.get(nodeId)?.description?.hostname] : [String(slot)];
  const [model] = view.task
    .where('service', service.id)
    .filter((task) => task.nodeId !== '' && (replica === '' || namesOf(task).includes(replica)))
    .sort(
      (a, b) =>
        a.slot - b.slot || Number(isRunning(b)) - Number(isRunning(a)) || compareCreation(b, a),
    );
  if (model !== undefined || replica === '') return model;
  const name = service.spec?.annotations?.name;
  const advice = `"shoal service ps ${name}" lists its tasks`;
  throw new ShoalError('not_found', `${name}.${replica} has no task on any node: ${advice}`);
}

/** The node that has the replica's data. The task must not create those volumes again. */
function placeWithData(view: ReadTx, replica: Task): Place {
  const homes = volumeHomesOf(view, replica);
  const home = homes[0]?.home;
  const name = replica.serviceAnnotations?.name;
  if (home === undefined || view.node.get(home.nodeId) === undefined) {
    const problem = home
      ? `volume ${home.name} of ${name} is on node ${home.hostname}, which has left the swarm`
      : `${name} has not run yet, so no node has its volumes`;
    throw new ShoalError('failed_precondition', `${problem}: use --volumes none`);
  }
  const expected = homes
    .filter((one) => one.home.nodeId === home.nodeId)
    .map((one) => sourceKey(one.source));
  const localVolumes = TaskVolumes.create({ expected });
  return { slot: replica.slot, nodeId: home.nodeId, localVolumes };
}

/** A running replica's node has the image. It may have no second generic resource, such as a GPU. */
function fitsBeside(replica: Task, node: Node, { spec }: Task): boolean {
  return (
    isRunning(replica) &&
    node.status?.state === NodeStatusState.READY &&
    node.spec?.availability === NodeSpecAvailability.ACTIVE &&
    runsShoald(node) &&
    (spec?.resources?.reservations?.generic.length ?? 0) === 0 &&
    unmetConstraint(spec?.placement?.constraints ?? [], node) === undefined
  );
}

/**
 * A task with volumes or bind mounts goes to the node of the replica's data, and one that names a
 * node goes there. Others only prefer the replica's node. Errors: not_found, failed_precondition.
 */
export function placeOfRun(view: ReadTx, service: Service, replica: string, task: Task): Place {
  const model = modelOf(view, service, replica);
  const firstSlot = serviceModeOf(service.spec) === 'replicated' ? 1 : 0;
  const { slot = firstSlot, nodeId = '' } = model ?? {};
  if (lastingSources(task).length > 0) {
    return placeWithData(view, { ...task, serviceId: service.id, slot, nodeId });
  }
  const node = view.node.get(nodeId);
  const isBound =
    (replica !== '' && isGlobal(service)) ||
    task.spec?.container?.mounts.some(({ type }) => type === MountType.BIND);
  const staysThere = model && node && (isBound || fitsBeside(model, node, task));
  return { slot, nodeId: staysThere ? nodeId : '', localVolumes: undefined };
}
