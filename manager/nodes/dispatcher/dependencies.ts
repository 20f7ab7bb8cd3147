/**
 * The secrets and configs that one node has, and those that its tasks need. A node gets an object
 * with the first task that needs it, and loses it with the last one.
 */
import type { ReadTx } from '#manager/state/store/types';
import { deepEqual } from '#model/base/equal';
import { isTerminal, observedState } from '#model/base/task-state';
import {
  Assignment,
  AssignmentChange,
  AssignmentChangeAssignmentAction,
  Config,
  Secret,
  type Task,
} from '#proto/gen/swarm';
import { dependencyBytesPerMessageMax } from './limits.ts';

/** A new kind of dependency needs an entry here, and one in the agent's dependency store. */
const kinds = {
  secret: {
    idsOf: (task: Task) => (task.spec?.container?.secrets ?? []).map(({ secretId }) => secretId),
    assign: (view: ReadTx, id: string) => {
      const secret = view.secret.get(id);
      return secret && { assignment: Assignment.create({ secret }), size: sizeOf(secret) };
    },
    remove: (id: string) => Assignment.create({ secret: Secret.create({ id }) }),
  },
  config: {
    idsOf: (task: Task) => (task.spec?.container?.configs ?? []).map(({ configId }) => configId),
    assign: (view: ReadTx, id: string) => {
      const config = view.config.get(id);
      return config && { assignment: Assignment.create({ config }), size: sizeOf(config) };
    },
    remove: (id: string) => Assignment.create({ config: Config.create({ id }) }),
  },
} as const;

type Kind = keyof typeof kinds;
const kindNames = Object.keys(kinds) as readonly Kind[];

interface Dependency {
  readonly kind: Kind;
  readonly id: string;
}

function sizeOf({ spec }: Secret | Config): number {
  return spec?.data.length ?? 0;
}

function dependenciesOf(task: Task): Dependency[] {
  return kindNames.flatMap((kind) => kinds[kind].idsOf(task).map((id) => ({ kind, id })));
}

export class NodeDependencies {
  /** By task id: the dependencies of tasks that may still start a container. */
  readonly #needed = new Map<string, readonly Dependency[]>();
  /**
   * What the node may have, by kind and id. It keeps what its tasks need from an earlier session,
   * even an object that has been deleted since and cannot be sent again.
   */
  readonly #held = new Map<string, Dependency>();
  /** The keys of `#held` that this session has sent. */
  readonly #sent = new Set<string>();
  #hasChanges = false;

  get hasChanges(): boolean {
    return this.#hasChanges;
  }

  /** Forgets what the node has, before a complete set of assignments. */
  reset(tasks: readonly Task[]): void {
    this.#needed.clear();
    this.#held.clear();
    this.#sent.clear();
    for (const task of tasks) this.update(task.id, task);
  }

  /** Records a task's new state, undefined if it is gone. Returns whether the node must be told. */
  update(taskId: string, task: Task | undefined): boolean {
    const isOver = task === undefined || isTerminal(observedState(task));
    const next = isOver ? [] : dependenciesOf(task);
    const isChanged = !deepEqual(next, this.#needed.get(taskId) ?? []);
    if (next.length === 0) this.#needed.delete(taskId);
    else this.#needed.set(taskId, next);
    if (isChanged) this.#hasChanges = true;
    return isChanged;
  }

  /**
   * Returns the changes that bring the node to what its tasks need. New objects belong before the
   * tasks, removals behind them. Objects that exceed the size of a message are left for the next.
   */
  takeChanges(view: ReadTx): { updates: AssignmentChange[]; removals: AssignmentChange[] } {
    if (!this.#hasChanges) return { updates: [], removals: [] };
    this.#hasChanges = false;
    const needed = new Map(
      [...this.#needed.values()].flat().map((each) => [`${each.kind} ${each.id}`, each]),
    );
    for (const [key, dependency] of needed) this.#held.set(key, dependency);
    return { updates: this.#updates(view, needed), removals: this.#removals(needed) };
  }

  #updates(view: ReadTx, needed: ReadonlyMap<string, Dependency>): AssignmentChange[] {
    const changes: AssignmentChange[] = [];
    let bytes = 0;
    for (const [key, dependency] of needed) {
      if (this.#sent.has(key)) continue;
      const found = kinds[dependency.kind].assign(view, dependency.id);
      if (found === undefined) continue;
      bytes += found.size;
      if (bytes > dependencyBytesPerMessageMax && changes.length > 0) {
        this.#hasChanges = true;
        break;
      }
      this.#sent.add(key);
      const action = AssignmentChangeAssignmentAction.UPDATE;
      changes.push(AssignmentChange.create({ assignment: found.assignment, action }));
    }
    return changes;
  }

  #removals(needed: ReadonlyMap<string, Dependency>): AssignmentChange[] {
    const changes: AssignmentChange[] = [];
    for (const [key, { kind, id }] of this.#held) {
      if (needed.has(key)) continue;
      this.#held.delete(key);
      this.#sent.delete(key);
      const action = AssignmentChangeAssignmentAction.REMOVE;
      changes.push(AssignmentChange.create({ assignment: kinds[kind].remove(id), action }));
    }
    return changes;
  }
}
