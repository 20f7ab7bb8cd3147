/** Manages the namespaces of containers with network `none`, which have only a loopback device. */

import type { NetworkExecutor } from '../executor.ts';
import { loopbackUp } from '../kernel/operations.ts';
import { isolatedNamespace, shortId } from '../names.ts';

export interface IsolatedOptions {
  readonly namespacePrefix: string;
  readonly netnsDirectory: string;
}

export class IsolatedNamespaces {
  readonly #options: IsolatedOptions;
  readonly #executor: NetworkExecutor;
  /** Short container ids. */
  readonly #known = new Set<string>();
  /** Those of an earlier run whose containers have not been attached again. */
  readonly #leftovers = new Set<string>();

  constructor(options: IsolatedOptions, executor: NetworkExecutor) {
    this.#options = options;
    this.#executor = executor;
  }

  /** Finds the namespaces of an earlier run. */
  async start(): Promise<void> {
    const start = this.#nameOf('');
    for (const name of await this.#executor.kernel.listNamespaces(start)) {
      this.#known.add(name.slice(start.length));
      this.#leftovers.add(name.slice(start.length));
    }
  }

  has(containerId: string): boolean {
    return this.#known.has(shortId(containerId));
  }

  /** Creates the container's namespace and resolves to its path. Idempotent. */
  async attach(containerId: string, firstId?: number): Promise<string> {
    const name = this.#nameOf(containerId);
    this.#leftovers.delete(shortId(containerId));
    if (!this.has(containerId)) {
      await this.#executor.submit(name, [
        {
          namespace: undefined,
          operations: [{ kind: 'add-namespace', name, ...(firstId && { firstId }) }],
        },
      ]);
      this.#known.add(shortId(containerId));
    }
    await this.#executor.submit(name, [{ namespace: name, operations: [loopbackUp] }]);
    return `${this.#options.netnsDirectory}/${name}`;
  }

  async detach(containerId: string): Promise<void> {
    if (!this.has(containerId)) return;
    const name = this.#nameOf(containerId);
    await this.#executor.submit(name, [
      { namespace: undefined, operations: [{ kind: 'delete-namespace', name }] },
    ]);
    this.#known.delete(shortId(containerId));
  }

  /** Unlike `retain`, this spares a container that was attached after the caller made its list. */
  async removeLeftovers(keptIds: readonly string[]): Promise<void> {
    await this.retain([...keptIds, ...this.#known.difference(this.#leftovers)]);
  }

  async retain(containerIds: Iterable<string>): Promise<void> {
    const kept = new Set([...containerIds].map(shortId));
    await Promise.all([...this.#known].filter((id) => !kept.has(id)).map((id) => this.detach(id)));
  }

  #nameOf(containerId: string): string {
    return isolatedNamespace(this.#options.namespacePrefix, containerId);
  }
}
