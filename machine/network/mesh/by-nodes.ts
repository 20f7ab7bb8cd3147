/**
 * Remembers what was derived from the nodes of a table. Most changes concern endpoints and keep the
 * array of nodes; with 1,000 nodes, deriving it all again would block the daemon for each of them.
 */

import { deepEqual } from '#model/base/equal';
import type { TableNode } from '#proto/gen/shoal';

export class ByNodes<T> {
  readonly #known = new WeakMap<object, { readonly inputs: unknown; readonly value: T }>();

  /** `inputs` must contain everything else that `derive` uses. */
  get(nodes: readonly TableNode[], inputs: unknown, derive: () => T): T {
    const known = this.#known.get(nodes);
    if (known !== undefined && deepEqual(known.inputs, inputs)) return known.value;
    const value = derive();
    this.#known.set(nodes, { inputs, value });
    return value;
  }
}
