/** The page's copy of the overview. A message costs time for its own rows, not for the whole cluster. */
import {
  type Kind,
  kinds,
  type ManagersStatus,
  type OverviewMessage,
  type Rows,
  type TaskRow,
} from '../overview.ts';
import { ProblemList } from './problems.ts';
import { compareNames } from './text.ts';

type NamedKind = Exclude<Kind, 'task'>;

const noTasks: readonly TaskRow[] = [];

/** Tasks by a key. A list stays the same object until it changes, so that views can skip it. */
class TaskIndex {
  readonly #groups = new Map<string, { readonly tasks: Set<TaskRow>; list?: readonly TaskRow[] }>();
  readonly #keyOf: (task: TaskRow) => string;

  constructor(keyOf: (task: TaskRow) => string) {
    this.#keyOf = keyOf;
  }

  get(key: string): readonly TaskRow[] {
    const group = this.#groups.get(key);
    if (group === undefined) return noTasks;
    group.list ??= [...group.tasks];
    return group.list;
  }

  replace(previous: TaskRow | undefined, next: TaskRow | null): void {
    if (previous !== undefined) this.#edit(previous, 'delete');
    if (next !== null) this.#edit(next, 'add');
  }

  #edit(task: TaskRow, action: 'add' | 'delete'): void {
    const key = this.#keyOf(task);
    const tasks = this.#groups.get(key)?.tasks ?? new Set();
    tasks[action](task);
    if (tasks.size === 0) this.#groups.delete(key);
    else this.#groups.set(key, { tasks });
  }
}

export function slotOf({ ServiceID, Slot, NodeID }: TaskRow): string {
  return `${ServiceID}.${Slot || NodeID}`;
}

export class Cluster {
  readonly rows: { readonly [K in Kind]: Map<string, Rows[K]> } = {
    node: new Map(),
    service: new Map(),
    network: new Map(),
    secret: new Map(),
    config: new Map(),
    task: new Map(),
  };
  /** The empty key has the tasks without a node. */
  readonly tasksByNode = new TaskIndex((task) => task.NodeID);
  readonly tasksByService = new TaskIndex((task) => task.ServiceID);
  readonly tasksBySlot = new TaskIndex(slotOf);
  managers: ManagersStatus = { Leader: '', Unreachable: [], Problem: '' };
  /** Is not in the overview: the page asks the leader for it. */
  problems = new ProblemList();
  readonly #sorted = new Map<Kind, readonly Rows[NamedKind][]>();

  apply({ Rows = {}, Managers }: OverviewMessage): void {
    if (Managers !== undefined) this.managers = Managers;
    for (const [id, task] of Object.entries(Rows.task ?? {})) {
      for (const index of [this.tasksByNode, this.tasksByService, this.tasksBySlot]) {
        index.replace(this.rows.task.get(id), task);
      }
    }
    for (const kind of kinds) this.#put(kind, Rows[kind] ?? {});
  }

  #put<K extends Kind>(kind: K, changed: Readonly<Record<string, Rows[K] | null>>): void {
    for (const [id, row] of Object.entries(changed)) {
      this.#sorted.delete(kind);
      if (row === null) this.rows[kind].delete(id);
      else this.rows[kind].set(id, row);
    }
  }

  /** Sorted by name. The list stays the same object until it changes. */
  list<K extends NamedKind>(kind: K): readonly Rows[K][] {
    const list =
      this.#sorted.get(kind) ??
      [...this.rows[kind].values()].sort((a, b) => compareNames(a.Name, b.Name));
    this.#sorted.set(kind, list);
    return list as readonly Rows[K][];
  }

  /** The start of the id if the object is gone. */
  nameOf(kind: NamedKind, id: string): string {
    return this.rows[kind].get(id)?.Name ?? id.slice(0, 12);
  }
}
