/** What the scheduler reads in the store about the data of replicas. */
import type { ReadTx } from '#manager/store/types';
import { ReplicaVolumes, type Task, TaskState } from '#proto/gen/swarm';
import { observedState } from '#proto/model/task-state';
import { mayLeaveVolumes } from '#proto/model/volumes/away';
import { mayHaveData } from './places.ts';
import { allRecords, currentRecord, replicaOf, tasksOf } from './records.ts';

/** A replica that has data in a volume. */
export interface Holder {
  readonly nodeId: string;
  readonly serviceName: string;
  /** Whether the replica has a task that runs or should run. */
  isWanted(): boolean;
}

export interface Homes {
  /** Has no places if the replica never had a task on a node. */
  recordOf(task: Task): ReplicaVolumes;
  /** The replicas of all services, also of removed ones, with data in a volume of this name. */
  holdersOf(name: string): readonly Holder[];
  /** Whether the task may run without its volumes while their node is away. */
  mayMove(task: Task): boolean;
}

export const noHomes: Homes = {
  recordOf: () => ReplicaVolumes.create(),
  holdersOf: () => [],
  mayMove: () => false,
};

/** Valid as long as the view. */
export function readHomes(view: ReadTx): Homes {
  let holders: ReadonlyMap<string, readonly Holder[]> | undefined;
  return {
    recordOf: (task) => {
      const key = replicaOf(view, task);
      if (key === undefined) return ReplicaVolumes.create();
      return currentRecord(view, key, tasksOf(view, key, task.serviceId));
    },
    holdersOf: (name) => {
      holders ??= readHolders(view);
      return holders.get(name) ?? [];
    },
    mayMove: (task) =>
      mayLeaveVolumes(task, view.service.get(task.serviceId)?.spec?.annotations?.labels),
  };
}

function readHolders(view: ReadTx): ReadonlyMap<string, readonly Holder[]> {
  const byName = new Map<string, Holder[]>();
  for (const record of allRecords(view)) {
    const { serviceName } = record;
    const isWanted = (): boolean =>
      view.service
        .where('name', serviceName)
        .flatMap(({ id }) => tasksOf(view, record, id))
        .some(
          (task) =>
            task.desiredState <= TaskState.COMPLETE && observedState(task) <= TaskState.RUNNING,
        );
    for (const place of record.places) {
      if (!mayHaveData(place, (id) => view.node.get(id))) continue;
      const holders = byName.get(place.name) ?? [];
      holders.push({ nodeId: place.nodeId, serviceName, isWanted });
      byName.set(place.name, holders);
    }
  }
  return byName;
}
