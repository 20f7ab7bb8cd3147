/**
 * Manages one overlay network on this node: its containers here, and the state that they and the
 * newest table need from the kernel.
 */

import { must } from '#lib/assert';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import { deepEqual } from '#model/base/equal';
import { asRepaired } from '#model/network/verification';
import type { NetworkTable } from '#proto/gen/shoal';
import { containersPerRound } from '../gateway/gateway.ts';
import { loopbackUp } from '../kernel/operations.ts';
import { shortId, shortIdOfLink } from '../names.ts';
import { type Desired, type Revision, wholeRemoval } from '../sandbox/desired.ts';
import type { KeepLink } from '../sandbox/difference.ts';
import type { Ownership } from '../sandbox/observe.ts';
import { describeVerification, type KernelDeps, Reconciler } from '../sandbox/reconciler.ts';
import { routerSysctls, setPresentSysctls } from '../sandbox/sysctls.ts';
import type { NetworkStep } from '../types.ts';
import type { StampOf } from '../verify/kernel-watch.ts';
import { type OverlayEndpoint, type OverlayOptions, ownTunnelEnd } from './desired.ts';
import { lossesInside, planContainerSide } from './inside.ts';
import { OverlayRevisions } from './revisions.ts';

export const ownership: Ownership = {
  ownsDevice: (name) => name.startsWith('v-') || /^vx\d+$/.test(name),
  ownsLoopback: true,
};

export interface OverlayNetworkOptions extends OverlayOptions {
  readonly networkId: string;
  readonly sandbox: string;
  readonly hasConntrack: boolean;
}

/** The inputs, read again for every change. */
export interface OverlayInputs {
  table(): NetworkTable | undefined;
  silentNodes(): ReadonlySet<string>;
  /** Whether containers of an earlier run may still attach again. */
  awaitsContainers(): boolean;
  readonly keepLink: KeepLink;
}

export class OverlayNetwork {
  readonly #options: OverlayNetworkOptions;
  readonly #inputs: OverlayInputs;
  readonly #deps: KernelDeps;
  readonly reconciler: Reconciler;
  readonly #revisions: OverlayRevisions;
  /** By short container id. */
  readonly #endpoints: ReadonlyMap<string, OverlayEndpoint>;
  /** Short ids of the containers whose end has been configured. */
  readonly #joined = new Set<string>();
  /** Short ids of the containers whose link is new, so that their end need not be read. */
  readonly #blank = new Set<string>();
  /** The table of the running write, and whether the namespace exists after it. */
  #writing: { readonly version: number | undefined; readonly hasSandbox: boolean } | undefined;
  /** Those of the last write. The table may be withdrawn before a container has its routes. */
  #subnets: readonly string[] = [];
  /** The table version that the kernel has. */
  appliedVersion: number | undefined;
  /** Whether the namespace may exist. A write that fails may have created it. */
  hasSandbox: boolean;

  constructor(
    options: OverlayNetworkOptions,
    inputs: OverlayInputs,
    hasSandbox: boolean,
    deps: KernelDeps,
  ) {
    this.#options = options;
    this.#inputs = inputs;
    this.#deps = deps;
    this.hasSandbox = hasSandbox;
    const steps: NetworkStep[] = [
      { namespace: options.sandbox, operations: [setPresentSysctls(routerSysctls), loopbackUp] },
    ];
    const { keepLink } = inputs;
    this.#revisions = new OverlayRevisions({ ...options, creation: { steps }, keepLink });
    this.#endpoints = this.#revisions.containers;
    this.reconciler = new Reconciler(
      {
        name: options.sandbox,
        ownership,
        desired: () => this.#desired(),
        written: ({ newLinks }) => this.#written(newLinks),
      },
      deps,
    );
  }

  get endpointCount(): number {
    return this.#endpoints.size;
  }

  has(containerId: string): boolean {
    return this.#endpoints.has(shortId(containerId));
  }

  deviceOf(containerId: string): string | undefined {
    return this.#endpoints.get(shortId(containerId))?.device;
  }

  /** Resolves when the container has its interface. Idempotent. */
  async attach(endpoint: OverlayEndpoint): Promise<void> {
    const id = shortId(endpoint.containerId);
    if (this.#joined.has(id) && deepEqual(this.#endpoints.get(id), endpoint)) return;
    this.#revisions.set(id, endpoint);
    await this.reconciler.change();
    await this.#configureContainer(endpoint);
    this.#joined.add(id);
  }

  async detach(containerId: string): Promise<void> {
    const id = shortId(containerId);
    this.#joined.delete(id);
    this.#blank.delete(id);
    if (!this.#endpoints.has(id)) return;
    this.#revisions.set(id, undefined);
    await this.reconciler.change();
  }

  /** Compares the network with the kernel and repairs it. Resolves to a line for each fault. */
  async verify(stampOf?: StampOf): Promise<string> {
    const stamp = stampOf?.(this.#options.sandbox);
    const lines = [describeVerification(await this.reconciler.verify(stamp))];
    for (const id of [...this.#joined].slice(0, containersPerRound(stampOf))) {
      if (!this.#joined.delete(id)) continue;
      // The next round begins with the other containers.
      this.#joined.add(id);
      lines.push(...(await this.#repairInside(id)));
    }
    return lines.filter((line) => line !== '').join('\n');
  }

  async #repairInside(id: string): Promise<string[]> {
    const endpoint = must(this.#endpoints.get(id), 'a joined container has an endpoint');
    try {
      const snapshot = await this.#deps.kernel.read(endpoint.namespace);
      if (snapshot === undefined || !this.#joined.has(id)) return [];
      const { steps, faults } = lossesInside(endpoint, this.#subnets, snapshot);
      if (faults.length > 0) await this.#deps.executor.submit(id, steps);
      return faults.map(asRepaired);
    } catch (error) {
      if (!isShoalError(error)) throw error;
      return this.#joined.has(id) ? [`container ${id}: ${explain(error)}`] : [];
    }
  }

  async #configureContainer(endpoint: OverlayEndpoint): Promise<void> {
    const { kernel, executor } = this.#deps;
    const id = shortId(endpoint.containerId);
    const inside = this.#blank.delete(id) ? undefined : await kernel.read(endpoint.namespace);
    await executor.submit(id, planContainerSide(endpoint, this.#subnets, inside));
  }

  #desired(): Desired | Revision {
    const { sandbox, nodeId, networkId } = this.#options;
    const table = this.#inputs.table();
    const hasContainers = this.#endpoints.size > 0;
    const isNeeded = hasContainers || (this.hasSandbox && this.#inputs.awaitsContainers());
    this.#writing = { version: table?.version, hasSandbox: isNeeded };
    if (!isNeeded) return this.hasSandbox ? [wholeRemoval(sandbox)] : [];
    if (table === undefined || ownTunnelEnd(table, nodeId) === undefined) {
      // Keep what the kernel has; new containers must wait.
      if (!hasContainers) return [];
      throw new ShoalError(
        'unavailable',
        `network ${table?.name ?? networkId} is not known on this node yet: ` +
          'no manager has sent its table',
      );
    }
    this.#subnets = table.subnets;
    this.hasSandbox = true;
    return this.#revisions.next(table, this.#inputs.silentNodes());
  }

  async #written(newLinks: readonly string[]): Promise<void> {
    const { version, hasSandbox } = must(this.#writing, 'a write has begun');
    this.hasSandbox = hasSandbox;
    // When the kernel lost a veth pair, the container's end needs its configuration again.
    const ids = newLinks.flatMap((name) => shortIdOfLink(name) ?? []);
    for (const id of ids) this.#blank.add(id);
    const lost = ids.flatMap((id) => (this.#joined.has(id) && this.#endpoints.get(id)) || []);
    await Promise.all(lost.map((port) => this.#configureContainer(port)));
    this.appliedVersion = version;
  }
}
