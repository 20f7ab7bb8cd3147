/**
 * Collects from proposals and commits what the allocator has to check. An entry only means that
 * there may be something to do; the transaction decides from the objects.
 */
import type { Change, Commit, ReadTx } from '#manager/state/store/types';
import { isTerminal, observedState } from '#model/base/task-state';
import { type Task, TaskState } from '#proto/gen/swarm';
import { hasSurplus, isAllocated } from './endpoint.ts';
import { isNetworkAllocated } from './network/allocate.ts';

export class Worklist {
  readonly services = new Set<string>();
  nodes = true;
  networks = true;
  tasks = true;

  get hasAny(): boolean {
    return this.tasks || this.nodes || this.networks || this.services.size > 0;
  }

  addAll(view: ReadTx): void {
    for (const service of view.service.all()) {
      if (!isAllocated(view, service) || hasSurplus(view, service)) this.services.add(service.id);
    }
    this.nodes = true;
    this.networks = true;
    this.tasks = true;
  }

  /** Notes the services and tasks that ask for resources. */
  followProposal({ changes }: Commit, view: ReadTx): void {
    for (const { table, kind, object, previous } of changes) {
      if (kind === 'remove') continue;
      if (table === 'service' && !isAllocated(view, object)) this.services.add(object.id);
      if (table !== 'task' || observedState(object) !== TaskState.NEW) continue;
      // Ignore updates that only tell a new task why it waits.
      if (previous?.desiredState !== object.desiredState) this.tasks = true;
    }
  }

  /** Returns whether a resource was freed that other objects may be waiting for. */
  follow(commit: Commit, view: ReadTx): boolean {
    let isFreed = false;
    for (const change of commit.changes) {
      if (this.#followChange(change, view)) isFreed = true;
    }
    return isFreed;
  }

  #followChange(change: Change, view: ReadTx): boolean {
    const { kind } = change;
    switch (change.table) {
      case 'task':
        return this.#followTask(change.object, change.previous, kind === 'remove', view);
      case 'service': {
        if (kind !== 'remove' && hasSurplus(view, change.object))
          this.services.add(change.object.id);
        if (kind === 'create') return false;
        if (view.network.all().some(({ pendingDelete }) => pendingDelete)) this.networks = true;
        return kind === 'remove' || change.previous?.endpoint !== undefined;
      }
      case 'network': {
        const { object } = change;
        if (kind === 'remove') this.networks = true;
        else if (object.pendingDelete || !isNetworkAllocated(object)) this.networks = true;
        if (kind === 'create') this.tasks = true;
        return kind !== 'update';
      }
      case 'node':
        if (kind !== 'remove' && change.object.number === 0) this.nodes = true;
        return false;
      default:
        return false;
    }
  }

  #followTask(task: Task, previous: Task | undefined, isRemoved: boolean, view: ReadTx): boolean {
    if (isRemoved) this.#addAfterDetach(task, view);
    if (task.networks.length === 0) return false;
    const hasEnded = isRemoved || isTerminal(observedState(task));
    const hadEnded = previous !== undefined && isTerminal(observedState(previous));
    if (!hasEnded || (hadEnded && !isRemoved)) return false;
    if (!isRemoved) this.#addAfterDetach(task, view);
    return true;
  }

  /** Adds the service and networks that may have waited for the task to leave its networks. */
  #addAfterDetach(task: Task, view: ReadTx): void {
    const service = view.service.get(task.serviceId);
    if (service !== undefined && hasSurplus(view, service)) this.services.add(service.id);
    const attached = task.networks.map(({ network }) => network?.id ?? '');
    const requested = (task.spec?.networks ?? []).map(({ target }) => target);
    for (const id of [...attached, ...requested]) {
      if (view.network.get(id)?.pendingDelete === true) this.networks = true;
    }
  }
}
