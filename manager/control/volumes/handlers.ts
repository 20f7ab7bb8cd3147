/** Moves volumes and their replicas, shows and cancels operations, and shows how far a drain is. */

import { requireNode } from '#manager/data/backups/places';
import { beginMove } from '#manager/data/volumes/begin';
import { leavingVolumes } from '#manager/data/volumes/drain/plan';
import { tasksInDrain } from '#manager/data/volumes/drain/tasks';
import { drainWarnings } from '#manager/data/volumes/guard';
import { resolveMove } from '#manager/data/volumes/move-request';
import { abandonVolume, useFolder, useVolume } from '#manager/data/volumes/places';
import { cancelOperation } from '#manager/data/volumes/transitions';
import type { ReadTx } from '#manager/state/store/types';
import { isFolder } from '#manager/tasks/scheduler/volumes/volume-plan';
import { msOfTimestamp } from '#model/base/time';
import { volumeOperations } from '#model/volumes/operations';
import type { NodeDrain, VolumeOperation } from '#proto/gen/swarm';
import { requireId, requireObject, requireStored } from '../request.ts';
import type { ControlDeps, ControlHandlers } from '../types.ts';
import { statusOf } from './status.ts';

type Methods =
  | `${'move' | 'use' | 'abandon'}Volume`
  | `${'get' | 'cancel'}VolumeOperation`
  | 'listVolumeOperations'
  | 'getNodeDrain';

export function volumeHandlers(deps: ControlDeps): Required<Pick<ControlHandlers, Methods>> {
  const { store, clock, random } = deps;
  return {
    moveVolume: async (request) => {
      const operation = await store.update((tx) =>
        beginMove(tx, resolveMove(tx, request), { nowMs: clock.now(), random }),
      );
      return statusOf(deps, operation);
    },
    useVolume: (request) =>
      store.update((tx) =>
        (isFolder(request.name) ? useFolder : useVolume)(
          tx,
          request,
          requireNode(tx, requireId('node', request.node)),
        ),
      ),
    abandonVolume: (request) => store.update((tx) => abandonVolume(tx, request)),
    getVolumeOperation: async ({ id }) => statusOf(deps, requireOperation(store.view, id)),
    listVolumeOperations: async () => ({
      operations: [...volumeOperations.all(store.view)]
        .sort((a, b) => msOfTimestamp(a.createdAt) - msOfTimestamp(b.createdAt))
        .map((operation) => statusOf(deps, operation)),
    }),
    cancelVolumeOperation: async ({ id }) => {
      const operation = await store.update((tx) =>
        cancelOperation(tx, requireOperation(tx, id), clock.now()),
      );
      return statusOf(deps, operation);
    },
    getNodeDrain: async ({ nodeId }) => drainOf(deps, nodeId),
  };
}

function requireOperation(view: ReadTx, id: string): VolumeOperation {
  const what = 'volume operation';
  return requireObject(what, id, volumeOperations.get(view, requireId(what, id)));
}

function drainOf(deps: ControlDeps, nodeId: string): NodeDrain {
  const { view } = deps.store;
  const node = requireStored(view, 'node', nodeId);
  const volumes = [...leavingVolumes(view, node, deps.clock.now())].map(
    ({ name, isNeeded, refusal = '', move }) => ({
      ...{ name, isNeeded, refusal },
      move: move && statusOf(deps, move),
    }),
  );
  return { ...tasksInDrain(view, node), volumes, warnings: drainWarnings(view, node) };
}
