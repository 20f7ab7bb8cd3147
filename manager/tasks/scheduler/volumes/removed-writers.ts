/**
 * Holds a task while one of a removed service still writes to its files, as after a renaming. The
 * reaper keeps such a task in the store until its node has reported its end.
 */
import { isBoundTo } from '#manager/state/places/places';
import { type ReadTx, slotKey } from '#manager/state/store/types';
import { compareCreation } from '#model/base/creation-order';
import { hostnameOf, isDown } from '#model/node/basics';
import { occupies } from '#model/node/occupancy';
import { isLocalData } from '#model/volumes/local-data';
import { type Storage, storageOf } from '#model/volumes/users';
import type { Node, Task } from '#proto/gen/swarm';
import type { Decision } from '../decision.ts';
import { waiting } from './volume-plan.ts';

/** Returns undefined if the task need not wait. */
export type RemovedWriters = (task: Task) => Decision | undefined;

/** Valid as long as the view. */
export function readRemovedWriters(view: ReadTx, serviceIds: Iterable<string>): RemovedWriters {
  let writers: readonly Writer[] | undefined;
  return (task) => {
    if (task.serviceId === '' || !task.spec?.container?.mounts.length) return undefined;
    writers ??= writersAmong(view, serviceIds);
    return waitForWriters(view, task, writers);
  };
}

interface Writer extends Storage {
  readonly task: Task;
  readonly node: Node;
}

function writtenBy(task: Task, node: Node): Storage[] {
  return storageOf(task, node).filter(({ mount }) => !mount.readonly);
}

/** A node that is down reports no end, and the rules for absent nodes protect its own volumes. */
function writersAmong(view: ReadTx, serviceIds: Iterable<string>): Writer[] {
  return [...serviceIds]
    .flatMap((id) => view.task.where('service', id).filter(occupies))
    .flatMap((task) => {
      const node = view.node.get(task.nodeId);
      if (node === undefined || isDown(node)) return [];
      return writtenBy(task, node).map((storage) => ({ ...storage, task, node }));
    });
}

function meets(task: Task, { node, name, mount }: Writer): boolean {
  const isElsewhere = task.nodeId !== '' && task.nodeId !== node.id;
  if (isElsewhere && isLocalData(mount) && isBoundTo(node, name)) return false;
  return writtenBy(task, node).some((storage) => storage.name === name);
}

/** A replica that had the files while the other service existed can share them, or has its own. */
function hasRunBeside(view: ReadTx, task: Task, { node, name }: Writer): boolean {
  const last = view.task
    .where('slot', slotKey(task.serviceId, task.slot))
    .filter((other) => other.id !== task.id && other.nodeId !== '')
    .filter((other) => task.nodeId === '' || other.nodeId === task.nodeId)
    .filter((other) => other.status?.container !== undefined)
    .sort(compareCreation)
    .at(-1);
  return last !== undefined && writtenBy(last, node).some((storage) => storage.name === name);
}

function waitForWriters(
  view: ReadTx,
  task: Task,
  writers: readonly Writer[],
): Decision | undefined {
  const writer = writers.find((one) => meets(task, one) && !hasRunBeside(view, task, one));
  if (writer === undefined) return undefined;
  const { name, node } = writer;
  const service = writer.task.serviceAnnotations?.name;
  const obstacle = `where the task that the removed service ${service} ran is still being stopped`;
  const place = { name, nodeId: node.id, hostname: hostnameOf(node) };
  return waiting(task, place, { code: 'volume-in-use', obstacle });
}
