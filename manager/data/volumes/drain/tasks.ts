/** Sorts the tasks that a drained node still has. Pure. */

import type { ReadTx } from '#manager/state/store/types';
import { drainMsOf } from '#manager/tasks/orchestrator/task';
import { isActive } from '#model/base/task-state';
import { stopGraceMs } from '#model/service/defaults';
import {
  awaitsMove,
  drainMoves,
  isOnNode,
  isReplica,
  outlastsReplicas,
  volumesInDrain,
} from '#model/volumes/drain';
import { awaitedFoldersOf } from '#model/volumes/folders';
import { namesOn } from '#model/volumes/names';
import { LeavingTask, type Node, type NodeDrain } from '#proto/gen/swarm';

export function tasksInDrain(view: ReadTx, node: Node): Omit<NodeDrain, 'volumes' | 'warnings'> {
  // A task without a container only attaches a stand-alone container to a network.
  const left = view.task
    .where('node', node.id)
    .filter((task) => task.spec?.container !== undefined && isOnNode(task));
  const leavingTasks: LeavingTask[] = [];
  let tasksKept = 0;
  for (const task of left) {
    const { serviceId, slot, departure, desiredState } = task;
    const service = view.service.get(serviceId);
    if (service === undefined) continue;
    const isWanted = isActive(desiredState);
    const hasVolumes = awaitsMove(task, service, node);
    const [folder = ''] = namesOn(task, awaitedFoldersOf(task, service.spec), node);
    // Its volumes stay with the folder, so it stops like a replica that has only the folder.
    const isTied = hasVolumes && folder !== '' && drainMoves(node, service);
    if (isReplica(task) && (!hasVolumes || isTied)) {
      const tie = {
        problem: `its data is in folder ${folder}, which does not move`,
        isStuck: true,
      };
      const { problem = '', isStuck = false } = (isWanted && (isTied ? tie : departure)) || {};
      const serviceName = service.spec?.annotations?.name ?? '';
      leavingTasks.push(
        LeavingTask.create({
          serviceId,
          serviceName,
          slot,
          problem,
          isStuck,
          isStopping: !isWanted,
          folder,
          stopMsMax: Math.ceil(drainMsOf(task, service) + stopGraceMs(task.spec)),
        }),
      );
    } else if (isWanted && volumesInDrain(node, service) === 'keep') {
      if (hasVolumes || outlastsReplicas(task, service, node, left)) tasksKept++;
    }
  }
  return { tasksLeft: left.length, tasksKept, leavingTasks };
}
