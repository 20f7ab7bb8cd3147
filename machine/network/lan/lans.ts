/** Manages the macvlan links of this node's containers on its LANs, with a reconciler for each. */
import { explain } from '#lib/errors';
import { KeyedMutex } from '#lib/keyed-mutex';
import type { Logger } from '#lib/log';
import { asRepaired } from '#model/network/verification';
import {
  containerNamespace,
  type NamespaceOptions,
  shortId,
  shortIdOfNamespace,
} from '../names.ts';
import { observeNode } from '../observe.ts';
import type { Part } from '../sandbox/desired.ts';
import { missingNamespace } from '../sandbox/kernel-reader.ts';
import type { Ownership } from '../sandbox/observe.ts';
import { type KernelDeps, Reconciler, removeOnce } from '../sandbox/reconciler.ts';
import { type LanContainer, lanPart, lanRemoval } from './desired.ts';
import { checkLink, describeParentProblem } from './parents.ts';

const ownership: Ownership = { ownsDevice: () => true, ownsLoopback: false, rules: 'sources' };

export interface ContainerLansDeps extends KernelDeps {
  readonly log: Logger;
  /** The node's hostname, for errors. */
  nodeName(): string;
}

interface Attached {
  readonly container: LanContainer;
  readonly reconciler: Reconciler;
}

export class ContainerLans {
  readonly #options: NamespaceOptions;
  readonly #deps: ContainerLansDeps;
  /** By short container id. */
  readonly #containers = new Map<string, Attached>();
  /** Operations on one container run one after the other. */
  readonly #mutex = new KeyedMutex();

  constructor(options: NamespaceOptions, deps: ContainerLansDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /**
   * Creates the container's links, routes and rules. Idempotent. Throws `failed_precondition` when
   * this node lacks the parent interface, `unavailable` when the container has no namespace.
   */
  attach(container: LanContainer): Promise<void> {
    const id = shortId(container.containerId);
    return this.#mutex.run(id, async () => {
      const desired = (): Part[] => this.#partsOf(container);
      const reconciler = new Reconciler({ name: id, ownership, desired }, this.#deps);
      await reconciler.change();
      this.#containers.set(id, { container, reconciler });
    });
  }

  /** Removes all LAN links of the container, also those of an earlier run. Idempotent. */
  detach(containerId: string): Promise<void> {
    const id = shortId(containerId);
    return this.#mutex.run(id, () => {
      this.#containers.delete(id);
      const namespace = containerNamespace(this.#options.namespacePrefix, containerId);
      return removeOnce({ name: id, ownership }, this.#deps, [lanRemoval(namespace)]);
    });
  }

  /** Removes the LAN links of other containers, before their namespaces are deleted. */
  async retain(containerIds: readonly string[]): Promise<void> {
    const { namespacePrefix } = this.#options;
    const kept = new Set(containerIds.map(shortId));
    const names = await this.#deps.kernel.listNamespaces(namespacePrefix);
    const ids = [...names].flatMap((name) => shortIdOfNamespace(namespacePrefix, name) ?? []);
    // Containers that have attached in this run, or are attaching now, keep their links.
    const isKnown = (id: string): boolean => this.#containers.has(id) || this.#mutex.has(id);
    const others = ids.filter((id) => !kept.has(id) && !isKnown(id));
    await Promise.all(others.map((id) => this.detach(id)));
  }

  /** Checks and repairs all links. Resolves to what was wrong, by network id. */
  async verify(): Promise<ReadonlyMap<string, string>> {
    const attached = [...this.#containers];
    if (attached.length === 0) return new Map();
    const node = await observeNode(this.#deps.kernel);
    const faults = new Map<string, Set<string>>();
    const add = (networkId: string, text: string): void => {
      const known = faults.get(networkId) ?? new Set();
      faults.set(networkId, text === '' ? known : known.add(text));
    };
    for (const [id, { container }] of attached) {
      for (const link of container.links) add(link.networkId, describeParentProblem(link, node));
      for (const fault of await this.#mutex.run(id, () => this.#verify(id))) add(...fault);
    }
    return new Map([...faults].map(([networkId, texts]) => [networkId, [...texts].join('\n')]));
  }

  /** Repairs one container. Resolves to what was wrong, and why it still is. */
  async #verify(id: string): Promise<(readonly [networkId: string, text: string])[]> {
    // The container may have been detached while others were checked.
    const attached = this.#containers.get(id);
    if (attached === undefined) return [];
    const { container, reconciler } = attached;
    const { repaired, remaining, failure } = await reconciler.verify();
    // The gateway network restores and reports a missing namespace.
    if (remaining.some(({ text }) => text === missingNamespace)) return [];
    const found = [
      ...remaining.map(({ label, text }) => [label, `container ${id}: ${text}`] as const),
      ...repaired.map(
        ({ label, text }) => [label, asRepaired(`container ${id}: ${text}`)] as const,
      ),
    ];
    if (failure === undefined) return found;
    const { containerId, links } = container;
    const err = explain(failure);
    this.#deps.log.error('links on a LAN could not be repaired', { containerId, err });
    return [...found, ...links.map(({ networkId }) => [networkId, err] as const)];
  }

  #partsOf(container: LanContainer): Part[] {
    const { kernel, nodeName } = this.#deps;
    return container.links.map((link) => ({
      ...lanPart(container, link),
      checkNewLinks: async () => checkLink(link, await observeNode(kernel), nodeName()),
    }));
  }
}
