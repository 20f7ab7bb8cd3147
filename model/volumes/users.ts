/** Finds the tasks that use the volumes of a node. */

import { type Mount, MountType, type Node, type Task, TaskState } from '#proto/gen/swarm';
import { isTerminal, observedState } from '../base/task-state.ts';
import { isDataPath } from './data-mounts.ts';
import { namedVolumeMounts } from './mounts.ts';
import { type Host, namesOn } from './names.ts';
import { normalSource } from './normal-path.ts';

export interface TasksView {
  readonly node: { get(id: string): Node | undefined };
  readonly task: { where(index: 'node', nodeId: string): readonly Task[] };
}

/** The named volumes that the task mounts, or would mount, on the node. */
export function mountedNames(task: Task, node: Host | undefined): readonly string[] {
  const sources = namedVolumeMounts(task.spec).map(({ source }) => source);
  return namesOn(task, sources, node);
}

/** The tasks that are assigned to the node with one of the volumes, and have not ended. */
export function volumeUsers(view: TasksView, nodeId: string, names: readonly string[]): Task[] {
  const node = view.node.get(nodeId);
  return view.task.where('node', nodeId).filter((task) => {
    const state = observedState(task);
    if (state < TaskState.ASSIGNED || isTerminal(state)) return false;
    return mountedNames(task, node).some((name) => names.includes(name));
  });
}

export interface Storage {
  /** The name of a volume, or a path. */
  readonly name: string;
  readonly mount: Mount;
}

/** The named volumes of any driver, and the paths of the node, that the task mounts. */
export function storageOf(task: Task, node: Node | undefined): Storage[] {
  const mounts = (task.spec?.container?.mounts ?? []).filter(({ type, source }) =>
    type === MountType.BIND ? isDataPath(source) : type === MountType.VOLUME && source !== '',
  );
  const sources = mounts.map(({ source }) => source);
  const names = namesOn(task, sources, node);
  return mounts.map((mount, at) => ({ name: normalSource(names[at] ?? mount.source), mount }));
}
