/**
 * Manages one overlay network on this node: its containers here, and the kernel's state after the
 * newest table. Changes that arrive during an update are merged into the next one.
 */
import { ShoalError } from '#lib/errors';
import type { NetworkTable } from '#proto/gen/shoal';
import { EndpointState } from '#proto/gen/shoal';
import { deepEqual } from '#proto/model/equal';
import type { NetworkExecutor } from '../executor.ts';
import { linkName, shortId } from '../names.ts';
import type { KeepLink } from '../sandbox/difference.ts';
import { MergedWork } from '../sandbox/merged-work.ts';
import type { SandboxReconcilerDeps } from '../sandbox/reconciler.ts';
import { describeDifference, SandboxReconciler } from '../sandbox/reconciler.ts';
import type { NetworkStep } from '../types.ts';
import type { OverlayEndpoint, OverlayOptions } from './desired.ts';
import { desiredOverlay } from './desired.ts';
import { planContainerSide } from './inside.ts';

const sandboxSysctls = {
  'net.ipv4.ip_forward': '1',
  'net.ipv6.conf.all.forwarding': '1',
  'net.ipv4.conf.all.rp_filter': '0',
  // Strict filtering on containers' links prevents spoofed sources. For IPv6, rules do this.
  'net.ipv4.conf.default.rp_filter': '1',
  'net.ipv4.conf.all.send_redirects': '0',
  'net.ipv4.conf.default.send_redirects': '0',
  // No limits for ICMP errors: with them, one container could use up the errors for all others, and
  // refused clients would wait for a timeout.
  'net.ipv4.icmp_ratelimit': '0',
  'net.ipv4.icmp_ratemask': '0',
} as const;

export interface OverlayNetworkOptions extends OverlayOptions {
  readonly networkId: string;
  readonly sandbox: string;
  readonly netnsDirectory: string;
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
  readonly #executor: NetworkExecutor;
  readonly #reconciler: SandboxReconciler;
  /** By short container id. */
  readonly #endpoints = new Map<string, OverlayEndpoint>();
  /** Short ids of the containers whose end has been configured. */
  readonly #joined = new Set<string>();
  readonly #work = new MergedWork(() => this.#apply());
  #backends: ReadonlySet<string> = new Set();
  /** The table version that the kernel has. */
  appliedVersion: number | undefined;
  /** Whether the last change failed or an input has changed since. */
  isDirty = true;
  hasSandbox: boolean;

  constructor(
    options: OverlayNetworkOptions,
    inputs: OverlayInputs,
    hasSandbox: boolean,
    deps: SandboxReconcilerDeps,
  ) {
    this.#options = options;
    this.#inputs = inputs;
    this.#executor = deps.executor;
    this.hasSandbox = hasSandbox;
    this.#reconciler = new SandboxReconciler(
      {
        sandbox: options.sandbox,
        netnsDirectory: options.netnsDirectory,
        ownership: { ownsDevice: isOverlayDevice, ownsLoopback: true },
        initialSysctls: sandboxSysctls,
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
    await this.change();
    await this.#configureContainer(endpoint);
    this.#joined.add(id);
  }

  async detach(containerId: string): Promise<void> {
    const id = shortId(containerId);
    this.#joined.delete(id);
    if (this.#endpoints.delete(id)) await this.change();
  }

  async #configureContainer(endpoint: OverlayEndpoint): Promise<void> {
    const subnets = this.#inputs.table()?.subnets ?? [];
    await this.#executor.submit(
      shortId(endpoint.containerId),
      planContainerSide(endpoint, subnets),
    );
  }

  /** Resolves when the kernel has the desired state of this moment or a later one. */
  change(): Promise<void> {
    this.isDirty = true;
    return this.#work.request();
  }

  /** Compares with the kernel and repairs it. Resolves to what was wrong; empty if nothing was. */
  async verify(): Promise<string> {
    // Finish pending changes first: what they have not written yet is not a fault.
    await (this.isDirty ? this.change() : this.#work.settled());
    const found = await this.#compare();
    if (found !== '') {
      this.#reconciler.forget();
      await this.change();
    }
    return found;
  }

  async #compare(): Promise<string> {
    const desired = this.#desired();
    if (!this.#isNeeded() || desired === undefined) return '';
    const { requests } = this.#work;
    const observed = await this.#reconciler.observe(desired);
    // Changes during the comparison make its result worthless.
    if (this.isDirty || this.#work.requests !== requests) return '';
    if (observed === undefined) return 'missing namespace';
    return describeDifference(observed, desired, this.#inputs.keepLink).join('\n');
  }

  #isNeeded(): boolean {
    return this.#endpoints.size > 0 || (this.hasSandbox && this.#inputs.awaitsContainers());
  }

  #desired() {
    const table = this.#inputs.table();
    if (table === undefined) return undefined;
    return desiredOverlay(
      table,
      [...this.#endpoints.values()],
      this.#inputs.silentNodes(),
      this.#options,
    );
  }

  async #apply(): Promise<void> {
    const table = this.#inputs.table();
    this.isDirty = false;
    try {
      if (this.#isNeeded()) await this.#applyDesired(table);
      else if (this.hasSandbox) {
        await this.#reconciler.remove();
        this.hasSandbox = false;
      }
    } catch (error) {
      this.isDirty = true;
      this.#reconciler.forget();
      throw error;
    }
    this.appliedVersion = table?.version;
  }

  async #applyDesired(table: NetworkTable | undefined): Promise<void> {
    const desired = this.#desired();
    if (table === undefined || desired === undefined) {
      // Keep what the kernel has; new containers must wait.
      if (this.#endpoints.size === 0) return;
      throw new ShoalError(
        'unavailable',
        `network ${table?.name ?? this.#options.networkId} is not known on this node yet: ` +
          'no manager has sent its table',
      );
    }
    const backends = backendsOf(table, this.#inputs.silentNodes());
    const steps = this.#flowSteps(backends);
    const made = new Set(await this.#reconciler.apply(desired, this.#inputs.keepLink, steps));
    this.hasSandbox = true;
    this.#backends = backends;
    // When the kernel lost a veth pair, the container's end needs its configuration again.
    const lost = [...this.#endpoints].filter(
      ([id, { containerId }]) => this.#joined.has(id) && made.has(linkName(containerId)),
    );
    await Promise.all(lost.map(([, port]) => this.#configureContainer(port)));
  }

  /** Connections to removed backends would hang, or reach the next owner of the address. */
  #flowSteps(backends: ReadonlySet<string>): NetworkStep[] {
    if (!this.#options.hasConntrack) return [];
    const addresses = [...this.#backends].filter((address) => !backends.has(address));
    const namespace = this.#options.sandbox;
    return addresses.length === 0 ? [] : [{ kind: 'delete-flows', namespace, addresses }];
  }
}

/**
 * Addresses that connections may lead to. Draining endpoints keep their connections, unless their
 * node does not answer: then clients must choose another backend.
 */
export function backendsOf(
  table: NetworkTable,
  silentNodes: ReadonlySet<string>,
): ReadonlySet<string> {
  const { ENDPOINT_READY, ENDPOINT_DRAINING } = EndpointState;
  const backends = new Set<string>();
  for (const { state, serviceId, nodeId, addresses } of table.endpoints) {
    const isDraining = state === ENDPOINT_DRAINING && !silentNodes.has(nodeId);
    if (serviceId === '' || (state !== ENDPOINT_READY && !isDraining)) continue;
    for (const address of addresses) backends.add(address);
  }
  return backends;
}

function isOverlayDevice(name: string): boolean {
  return name.startsWith('v-') || /^vx\d+$/.test(name);
}
