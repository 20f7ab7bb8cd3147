/**
 * The assignments of one node: tasks, and the secrets and configs that they need. The set remembers
 * what was sent and turns store changes into messages: first the complete set, then the changes.
 */

import { closedIfIsolated } from '#manager/model/rehearsal/tasks';
import type { ReadTx } from '#manager/state/store/types';
import { withCurrentLogin } from '#model/images/login';
import {
  Assignment,
  AssignmentChange,
  AssignmentChangeAssignmentAction,
  AssignmentsMessage,
  AssignmentsMessageType,
  Task,
  TaskState,
} from '#proto/gen/swarm';
import { NodeDependencies } from './dependencies.ts';
import { changesPerMessageMax } from './limits.ts';

/** An agent sees its tasks only once they are assigned to its node. */
export function isAssigned(task: Task, nodeId: string): boolean {
  return task.nodeId === nodeId && (task.status?.state ?? TaskState.NEW) >= TaskState.ASSIGNED;
}

/**
 * Whether the agent needs this update. It knows the status of its tasks best, so after the
 * assignment only changes to other fields count.
 */
function concernsAgent(sent: Task, next: Task): boolean {
  if ((next.status?.state ?? TaskState.NEW) <= TaskState.ASSIGNED) return sent !== next;
  return (Object.keys(next) as (keyof Task)[]).some(
    (key) =>
      key !== 'status' && key !== 'meta' && sent[key] !== next[key] && !same(sent, next, key),
  );
}

function same(a: Task, b: Task, key: keyof Task): boolean {
  return JSON.stringify(a[key]) === JSON.stringify(b[key]);
}

function change(task: Task, action: AssignmentChangeAssignmentAction): AssignmentChange {
  return AssignmentChange.create({ assignment: Assignment.create({ task }), action });
}

/** A task may be older than the registry login of its service. */
function assignment(task: Task, view: ReadTx): AssignmentChange {
  const sent = closedIfIsolated(withCurrentLogin(task, view.service.get(task.serviceId)));
  return change(sent, AssignmentChangeAssignmentAction.UPDATE);
}

export class AssignmentSet {
  readonly #nodeId: string;
  readonly #sent = new Map<string, Task>();
  readonly #changed = new Map<string, Task | undefined>();
  readonly #dependencies = new NodeDependencies();
  #sequence = 0;

  constructor(nodeId: string) {
    this.#nodeId = nodeId;
  }

  get hasChanges(): boolean {
    return this.#changed.size > 0 || this.#dependencies.hasChanges;
  }

  /** Returns the first message: all assigned tasks as one complete set. */
  complete(tasks: readonly Task[], view: ReadTx): AssignmentsMessage {
    this.#changed.clear();
    const assigned = tasks.filter((task) => isAssigned(task, this.#nodeId));
    for (const task of assigned) this.#sent.set(task.id, task);
    this.#dependencies.reset(assigned);
    return this.#message(AssignmentsMessageType.COMPLETE, [
      ...this.#dependencies.takeChanges(view).updates,
      ...assigned.map((task) => assignment(task, view)),
    ]);
  }

  /** Records a task's new state, undefined if removed. Returns whether the node must be told. */
  update(id: string, task: Task | undefined): boolean {
    const sent = this.#sent.get(id);
    const assigned = task !== undefined && isAssigned(task, this.#nodeId);
    const needsOthers = this.#dependencies.update(id, assigned ? task : undefined);
    if (!assigned) {
      // The task appeared and disappeared between two messages, so the node never learns of it.
      if (sent === undefined) this.#changed.delete(id);
      if (sent === undefined) return needsOthers;
      this.#changed.set(id, undefined);
      return true;
    }
    if (sent !== undefined && !this.#changed.has(id) && !concernsAgent(sent, task)) {
      // Share the store's version, so that the older one can be freed.
      this.#sent.set(id, task);
      return needsOthers;
    }
    this.#changed.set(id, task);
    return true;
  }

  /** Returns the changes since the last message, split into messages of bounded size. */
  incremental(view: ReadTx): AssignmentsMessage[] {
    const { updates, removals } = this.#dependencies.takeChanges(view);
    const tasks = [...this.#changed].map(([id, task]) => this.#changeOf(id, task, view));
    const changes = [...updates, ...tasks, ...removals];
    this.#changed.clear();
    const messages: AssignmentsMessage[] = [];
    for (let at = 0; at < changes.length; at += changesPerMessageMax) {
      const part = changes.slice(at, at + changesPerMessageMax);
      messages.push(this.#message(AssignmentsMessageType.INCREMENTAL, part));
    }
    return messages;
  }

  #changeOf(id: string, task: Task | undefined, view: ReadTx): AssignmentChange {
    const last = this.#sent.get(id);
    if (task === undefined) {
      this.#sent.delete(id);
      return change(Task.create({ ...last, id }), AssignmentChangeAssignmentAction.REMOVE);
    }
    this.#sent.set(id, task);
    return assignment(task, view);
  }

  #message(type: AssignmentsMessageType, changes: readonly AssignmentChange[]): AssignmentsMessage {
    const appliesTo = this.#sequence === 0 ? '' : String(this.#sequence);
    this.#sequence++;
    return AssignmentsMessage.create({
      type,
      appliesTo,
      resultsIn: String(this.#sequence),
      changes,
    });
  }
}
