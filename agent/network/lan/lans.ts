/**
 * Manages the macvlan links of this node's containers on its LANs. The kernel's state is read
 * before each change, so attaching again after a restart changes nothing.
 */
import { explain, isShoalError, ShoalError } from '#lib/errors';
import { KeyedMutex } from '#lib/keyed-mutex';
import type { Logger } from '#lib/log';
import type { RunCommand } from '../command.ts';
import type { NetworkExecutor } from '../executor.ts';
import { containerNamespace, shortId, shortIdOfNamespace } from '../names.ts';
import { listNamespaces } from '../observe.ts';
import { type Ownership, observeSandbox } from '../sandbox/observe.ts';
import type { LanContainer } from './desired.ts';
import type { Parents } from './parents.ts';
import { checkLink, describeParentProblem, readParents } from './parents.ts';
import type { LanPlan } from './plan.ts';
import { planLans, planRemoval } from './plan.ts';

const ownership: Ownership = { ownsDevice: () => true, ownsLoopback: false, rules: 'sources' };

export interface ContainerLansOptions {
  readonly namespacePrefix: string;
  readonly netnsDirectory: string;
}

export interface ContainerLansDeps {
  readonly run: RunCommand;
  readonly executor: NetworkExecutor;
  readonly log: Logger;
  /** The node's hostname, for errors. */
  nodeName(): string;
}

export class ContainerLans {
  readonly #options: ContainerLansOptions;
  readonly #deps: ContainerLansDeps;
  /** By short container id. */
  readonly #containers = new Map<string, LanContainer>();
  /** Reading and changing a container is one operation; those on one container run one by one. */
  readonly #mutex = new KeyedMutex();

  constructor(options: ContainerLansOptions, deps: ContainerLansDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /**
   * Creates the container's links, routes and rules. Idempotent. Throws `failed_precondition` when
   * this node lacks the parent interface, `unavailable` when the container has no namespace.
   */
  attach(container: LanContainer): Promise<void> {
    const { containerId } = container;
    return this.#mutex.run(shortId(containerId), async () => {
      const plan = await this.#plan(container);
      if (plan === undefined) {
        const message = `container ${shortId(containerId)} has no namespace yet`;
        throw new ShoalError('unavailable', message);
      }
      await this.#apply(container, plan);
      this.#containers.set(shortId(containerId), container);
    });
  }

  /** Removes all LAN links of the container, also those of an earlier run. Idempotent. */
  detach(containerId: string): Promise<void> {
    return this.#mutex.run(shortId(containerId), async () => {
      this.#containers.delete(shortId(containerId));
      const namespace = containerNamespace(this.#options.namespacePrefix, containerId);
      const observed = await observeSandbox(this.#deps.run, namespace, ownership);
      const steps = observed === undefined ? [] : planRemoval(namespace, observed);
      if (steps.length > 0) await this.#deps.executor.submit(shortId(containerId), steps);
    });
  }

  /** Removes the LAN links of other containers, before their namespaces are deleted. */
  async retain(containerIds: readonly string[]): Promise<void> {
    const { netnsDirectory, namespacePrefix } = this.#options;
    const kept = new Set(containerIds.map(shortId));
    const names = await listNamespaces(netnsDirectory, namespacePrefix);
    const ids = [...names].flatMap((name) => shortIdOfNamespace(namespacePrefix, name) ?? []);
    // Containers that have attached in this run, or are attaching now, keep their links.
    const isKnown = (id: string): boolean => this.#containers.has(id) || this.#mutex.has(id);
    const others = ids.filter((id) => !kept.has(id) && !isKnown(id));
    await Promise.all(others.map((id) => this.detach(id)));
  }

  /** Checks and repairs all links. Resolves to what was wrong, by network id. */
  async verify(): Promise<ReadonlyMap<string, string>> {
    const containers = [...this.#containers.values()];
    if (containers.length === 0) return new Map();
    const parents = await readParents(this.#deps.run);
    const faults = new Map<string, Set<string>>();
    const add = (networkId: string, texts: readonly string[]): void => {
      const known = faults.get(networkId) ?? new Set();
      faults.set(networkId, known);
      for (const text of texts) if (text !== '') known.add(text);
    };
    for (const { containerId, links } of containers) {
      for (const link of links) add(link.networkId, [describeParentProblem(link, parents)]);
      const found = await this.#mutex.run(shortId(containerId), () => this.#repair(containerId));
      for (const [networkId, texts] of found) add(networkId, texts);
    }
    return new Map([...faults].map(([networkId, texts]) => [networkId, [...texts].join('\n')]));
  }

  /** Repairs one container. Resolves to what was wrong, and why it still is, by network id. */
  async #repair(containerId: string): Promise<ReadonlyMap<string, readonly string[]>> {
    // The container may have been detached while others were checked.
    const container = this.#containers.get(shortId(containerId));
    const plan = container === undefined ? undefined : await this.#plan(container);
    // The gateway network restores and reports a missing namespace.
    if (container === undefined || plan === undefined || plan.steps.length === 0) return new Map();
    try {
      await this.#apply(container, plan);
      return plan.differences;
    } catch (error) {
      if (!isShoalError(error)) throw error;
      const reason = explain(error);
      this.#deps.log.error('links on a LAN could not be repaired', { containerId, err: reason });
      return new Map([...plan.differences].map(([id, texts]) => [id, [...texts, reason]]));
    }
  }

  /** Undefined when the container has no namespace. */
  async #plan(container: LanContainer): Promise<LanPlan | undefined> {
    const observed = await observeSandbox(this.#deps.run, container.namespace, ownership);
    return observed === undefined ? undefined : planLans(container, observed);
  }

  async #apply({ containerId }: LanContainer, { newLinks, steps }: LanPlan): Promise<void> {
    if (newLinks.length > 0) {
      const parents: Parents = await readParents(this.#deps.run);
      for (const link of newLinks) checkLink(link, parents, this.#deps.nodeName());
    }
    if (steps.length > 0) await this.#deps.executor.submit(shortId(containerId), steps);
  }
}
