/**
 * Manages one overlay network on this node: its containers here, and the state that they and the
 * newest table need from the kernel.
 */

import { must } from '#lib/assert';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import type { NetworkTable } from '#proto/gen/shoal';
import { EndpointState } from '#proto/gen/shoal';
import { deepEqual } from '#proto/model/equal';
import { asRepaired } from '#proto/model/mesh/verification';
import { containersPerRound } from '../gateway/gateway.ts';
import { loopbackUp } from '../kernel/operations.ts';
import { linkName, shortId } from '../names.ts';
import { type Desired, wholePart, wholeRemoval } from '../sandbox/desired.ts';
import type { KeepLink } from '../sandbox/difference.ts';
import type { Ownership } from '../sandbox/observe.ts';
import { describeVerification, type KernelDeps, Reconciler } from '../sandbox/reconciler.ts';
import { routerSysctls } from '../sandbox/sysctls.ts';
import type { NetworkStep } from '../types.ts';
import type { OverlayEndpoint, OverlayOptions } from './desired.ts';
import { desiredOverlay } from './desired.ts';
import { lossesInside, planContainerSide } from './inside.ts';

const sandboxSysctls = { ...routerSysctls, 'net.ipv6.conf.all.forwarding': '1' } as const;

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
  /** By short container id. */
  readonly #endpoints = new Map<string, OverlayEndpoint>();
  /** Short ids of the containers whose end has been configured. */
  readonly #joined = new Set<string>();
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

  /** Resolves when the container has its interface. Idempotent. */
  async attach(endpoint: OverlayEndpoint): Promise<void> {
    const id = shortId(endpoint.containerId);
    if (this.#joined.has(id) && deepEqual(this.#endpoints.get(id), endpoint)) return;
    this.#endpoints.set(id, endpoint);
    await this.reconciler.change();
    await this.#configureContainer(endpoint);
    this.#joined.add(id);
  }

  async detach(containerId: string): Promise<void> {
    const id = shortId(containerId);
    this.#joined.delete(id);
    if (this.#endpoints.delete(id)) await this.reconciler.change();
  }

  /** Compares the network with the kernel and repairs it. Resolves to a line for each fault. */
  async verify(): Promise<string> {
    const lines = [describeVerification(await this.reconciler.verify())];
    for (const id of [...this.#joined].slice(0, containersPerRound)) {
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
    await this.#deps.executor.submit(
      shortId(endpoint.containerId),
      planContainerSide(endpoint, this.#subnets),
    );
  }

  #desired(): Desired {
    const { sandbox, hasConntrack, networkId } = this.#options;
    const table = this.#inputs.table();
    const endpoints = [...this.#endpoints.values()];
    const isNeeded = endpoints.length > 0 || (this.hasSandbox && this.#inputs.awaitsContainers());
    this.#writing = { version: table?.version, hasSandbox: isNeeded };
    if (!isNeeded) return this.hasSandbox ? [wholeRemoval(sandbox)] : [];
    const silentNodes = this.#inputs.silentNodes();
    const desired = table && desiredOverlay(table, endpoints, silentNodes, this.#options);
    if (table === undefined || desired === undefined) {
      // Keep what the kernel has; new containers must wait.
      if (endpoints.length === 0) return [];
      throw new ShoalError(
        'unavailable',
        `network ${table?.name ?? networkId} is not known on this node yet: ` +
          'no manager has sent its table',
      );
    }
    this.#subnets = table.subnets;
    this.hasSandbox = true;
    const steps: NetworkStep[] = [
      {
        namespace: sandbox,
        operations: [{ kind: 'set-sysctls', settings: sandboxSysctls }, loopbackUp],
      },
    ];
    return [
      {
        ...wholePart(sandbox, desired),
        creation: { steps },
        keepLink: this.#inputs.keepLink,
        ...(hasConntrack && { backends: backendsOf(table, silentNodes) }),
      },
    ];
  }

  async #written(newLinks: readonly string[]): Promise<void> {
    const { version, hasSandbox } = must(this.#writing, 'a write has begun');
    this.hasSandbox = hasSandbox;
    // When the kernel lost a veth pair, the container's end needs its configuration again.
    const made = new Set(newLinks);
    const lost = [...this.#endpoints].filter(
      ([id, { containerId }]) => this.#joined.has(id) && made.has(linkName(containerId)),
    );
    await Promise.all(lost.map(([, port]) => this.#configureContainer(port)));
    this.appliedVersion = version;
  }
}

/**
 * Addresses that connections may lead to. Endpoints that drain or are on standby keep their
 * connections, unless their node does not answer: then clients must choose another backend.
 */
export function backendsOf(
  table: NetworkTable,
  silentNodes: ReadonlySet<string>,
): ReadonlySet<string> {
  const { ENDPOINT_READY, ENDPOINT_DRAINING, ENDPOINT_STANDBY } = EndpointState;
  const backends = new Set<string>();
  for (const { state, serviceId, nodeId, addresses } of table.endpoints) {
    const isResting = state === ENDPOINT_DRAINING || state === ENDPOINT_STANDBY;
    const keepsFlows = isResting && !silentNodes.has(nodeId);
    if (serviceId === '' || (state !== ENDPOINT_READY && !keepsFlows)) continue;
    for (const address of addresses) backends.add(address);
  }
  return backends;
}
