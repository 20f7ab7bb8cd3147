/**
 * Recognizes the notifications that our own writes cause in a sandbox when an endpoint comes or
 * goes. Each would otherwise cost a comparison of the whole network. Pure.
 */
import { RecentMap } from '#lib/collections';
import type { Operation } from '../kernel/operations.ts';
import type { KernelEvent } from '../kernel/watch.ts';
import { shortIdOfLink } from '../names.ts';

/** More than one write changes. An event that is not recognized only causes a comparison. */
const expectedMax = 10_000;

export class OwnChanges {
  /** The destinations of routes that we have deleted and not added again. */
  readonly #routes = new RecentMap<string, true>(expectedMax);
  /** Links of containers that we have deleted, or have created and that are not up yet. */
  readonly #links = new RecentMap<string, 'deleted' | 'new'>(expectedMax);

  /** Call before the operations run. */
  expect(operations: readonly Operation[]): void {
    for (const operation of operations) {
      const { kind } = operation;
      if (kind === 'replace-route') this.#routes.delete(operation.destination);
      else if (kind === 'delete-route' && operation.table === undefined)
        this.#routes.set(operation.destination, true);
      else if (kind === 'add-link' || kind === 'delete-link') {
        if (shortIdOfLink(operation.name) === undefined) continue;
        this.#links.set(operation.name, kind === 'add-link' ? 'new' : 'deleted');
      }
    }
  }

  /** Call for each event, in order. Returns whether it reports a loss that we have intended. */
  explains(event: KernelEvent): boolean {
    switch (event.kind) {
      case 'overflow':
        this.#links.clear();
        return false;
      case 'linkUp':
        if (this.#links.get(event.link) === 'new') this.#links.delete(event.link);
        return false;
      case 'linkDown':
        return this.#links.has(event.device);
      case 'linkDeleted':
        return this.#links.get(event.device) === 'deleted' && this.#links.delete(event.device);
      case 'entryDeleted':
        return (
          this.#links.get(event.device ?? '') === 'deleted' ||
          this.#routes.delete(event.addresses[0] ?? '')
        );
      default:
        return false;
    }
  }
}
