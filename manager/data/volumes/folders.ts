/** Lists the replicas that wait for a node because they have data in its folders. Pure. */
import { printable } from '#lib/text/printable';
import { type Folder, folderOf, replicaFolders } from '#manager/state/places/folders';
import { nextTaskOf } from '#manager/state/places/inventory';
import type { ReadTx } from '#manager/state/store/types';
import { withCopy, withoutData } from '#manager/tasks/scheduler/volumes/volume-plan';
import { mayLeaveVolumes } from '#model/volumes/away';
import type { Node, Service, Task } from '#proto/gen/swarm';

export interface TiedReplica {
  readonly service: Service;
  /** The next task of the replica. */
  readonly task: Task;
  readonly place: Folder;
  /** Whether a label lets it start without the folder. */
  readonly mayLeave: boolean;
}

/** The replicas need not run, and their nodes may be gone. */
export function tiedReplicas(view: ReadTx): TiedReplica[] {
  return replicaFolders.all(view).flatMap((record) =>
    view.service.where('name', record.serviceName).flatMap((service) => {
      const task = nextTaskOf(service, record);
      const place = folderOf(view, task);
      const mayLeave = mayLeaveVolumes(task, service.spec?.annotations?.labels);
      return place?.hasData === true ? { service, task, place, mayLeave } : [];
    }),
  );
}

export function folderRemovalWarnings(view: ReadTx, { id }: Node): string[] {
  const all = tiedReplicas(view)
    .filter(({ place }) => place.nodeId === id)
    .map(({ service, place: { name, hostname }, mayLeave }) => {
      const fate = mayLeave
        ? 'which continues without it'
        : `which waits for it; ${withCopy(name, hostname)}; ${withoutData(name, hostname)}`;
      const subject = `folder ${name} on node ${hostname}`;
      return printable(
        `${subject} has data of service ${service.spec?.annotations?.name}, ${fate}`,
        2_000,
      );
    });
  return [...new Set(all)];
}
