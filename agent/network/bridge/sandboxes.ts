/** Brings the namespaces of bridge networks to their desired state, with the sandbox reconciler. */
import { isShoalError } from '#lib/errors';
import type { BridgeNetwork, InterfaceSettings, Sandboxes } from '../../bridge/types.ts';
import {
  bridgeNamespace,
  containerInterface,
  containerNamespace,
  linkName,
  sandboxName,
} from '../names.ts';
import { listNamespaces } from '../observe.ts';
import { keepNoLink } from '../sandbox/difference.ts';
import { MergedWork } from '../sandbox/merged-work.ts';
import { renderTable } from '../sandbox/nft-table.ts';
import { SandboxReconciler, type SandboxReconcilerDeps } from '../sandbox/reconciler.ts';
import type { NetworkStep } from '../types.ts';
import {
  desiredBridge,
  isBridgeDevice,
  neighboursTable,
  planContainerSide,
  planInterface,
  planNodeSide,
  planPortTarget,
} from './desired.ts';

export interface SandboxesOptions {
  readonly namespacePrefix: string;
  readonly netnsDirectory: string;
}

export interface SandboxesDeps extends SandboxReconcilerDeps {
  /** Read again for every change. */
  networks(): readonly BridgeNetwork[];
}

interface Sandbox {
  readonly reconciler: SandboxReconciler;
  readonly work: MergedWork;
  /** Whether the kernel may differ from what was last written. */
  isInDoubt: boolean;
  /** Ids of the containers whose end of the link has been configured. */
  readonly configured: Set<string>;
  /** Why the end of a container could not be configured, by its id. */
  readonly failures: Map<string, unknown>;
}

export class BridgeSandboxes implements Sandboxes {
  readonly #options: SandboxesOptions;
  readonly #deps: SandboxesDeps;
  /** By network id. */
  readonly #sandboxes = new Map<string, Sandbox>();
  readonly #neighbours = new MergedWork(() => this.#writeNeighbours());

  constructor(options: SandboxesOptions, deps: SandboxesDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  doubt(networkId: string): void {
    this.#sandboxOf(networkId).isInDoubt = true;
  }

  async apply(networkId: string, containerId = ''): Promise<void> {
    const { work, failures } = this.#sandboxOf(networkId);
    // Another program may have changed the namespace. The second attempt reads the kernel.
    const written = work.request().catch((error: unknown) => {
      if (!isShoalError(error)) throw error;
      return work.request();
    });
    await Promise.all([written, this.#neighbours.request()]);
    if (failures.has(containerId)) throw failures.get(containerId);
  }

  async remove(networkId: string): Promise<void> {
    const { work, reconciler } = this.#sandboxOf(networkId);
    this.#sandboxes.delete(networkId);
    await work.settled();
    await reconciler.remove();
  }

  async removeLeftovers(): Promise<void> {
    const start = bridgeNamespace(this.#options.namespacePrefix, '');
    for (const name of await listNamespaces(this.#options.netnsDirectory, start)) {
      const shortId = name.slice(start.length);
      if (!this.#deps.networks().some(({ id }) => id.startsWith(shortId)))
        await this.remove(shortId);
    }
  }

  configureDefault(containerId: string, settings: InterfaceSettings): Promise<void> {
    return this.#configure(containerId, (name) =>
      planInterface(settings, name, containerInterface),
    );
  }

  setPortTarget(containerId: string, tcpPorts: readonly number[], address?: string): Promise<void> {
    return this.#configure(containerId, (name) =>
      tcpPorts.length === 0 ? [] : planPortTarget(name, tcpPorts, address),
    );
  }

  /** Runs steps in the namespace of a container. */
  async #configure(containerId: string, plan: (namespace: string) => NetworkStep[]): Promise<void> {
    const namespace = containerNamespace(this.#options.namespacePrefix, containerId);
    const steps = plan(namespace);
    if (steps.length > 0) await this.#deps.executor.submit(namespace, steps);
  }

  #sandboxOf(networkId: string): Sandbox {
    const { namespacePrefix, netnsDirectory } = this.#options;
    const options = {
      sandbox: bridgeNamespace(namespacePrefix, networkId),
      netnsDirectory,
      ownership: { ownsDevice: isBridgeDevice, ownsLoopback: false },
      // The namespace only switches frames.
      initialSysctls: { 'net.ipv4.ip_forward': '0' },
    };
    const sandbox: Sandbox = this.#sandboxes.get(networkId) ?? {
      reconciler: new SandboxReconciler(options, this.#deps),
      work: new MergedWork(() => this.#write(networkId, sandbox)),
      isInDoubt: true,
      configured: new Set(),
      failures: new Map(),
    };
    this.#sandboxes.set(networkId, sandbox);
    return sandbox;
  }

  async #write(networkId: string, sandbox: Sandbox): Promise<void> {
    const network = this.#presentIn(await this.#namespaces()).find(({ id }) => id === networkId);
    if (network === undefined) return;
    const { reconciler, isInDoubt } = sandbox;
    sandbox.isInDoubt = false;
    if (isInDoubt) reconciler.forget();
    const desired = desiredBridge(network, this.#options.namespacePrefix);
    try {
      const steps = isInDoubt ? planNodeSide(network) : [];
      const newLinks = await reconciler.apply(desired, keepNoLink, steps);
      for (const id of sandbox.configured) {
        const link = linkName(id);
        if (newLinks.includes(link) || !desired.state.links.has(link))
          sandbox.configured.delete(id);
      }
    } catch (error) {
      sandbox.isInDoubt = true;
      sandbox.configured.clear();
      throw error;
    }
    await this.#configureContainers(network, sandbox);
  }

  async #configureContainers(network: BridgeNetwork, sandbox: Sandbox): Promise<void> {
    const due = network.endpoints.filter(({ containerId }) => !sandbox.configured.has(containerId));
    const results = await Promise.allSettled(
      due.map((endpoint) =>
        this.#configure(endpoint.containerId, (name) => planContainerSide(network, endpoint, name)),
      ),
    );
    sandbox.failures.clear();
    for (const [index, { containerId }] of due.entries()) {
      const result = results[index];
      if (result?.status === 'rejected') sandbox.failures.set(containerId, result.reason);
      else sandbox.configured.add(containerId);
    }
  }

  async #writeNeighbours(): Promise<void> {
    const namespaces = await this.#namespaces();
    const namespace = sandboxName(this.#options.namespacePrefix);
    if (!namespaces.has(namespace)) return;
    const text = renderTable(neighboursTable(this.#presentIn(namespaces)));
    await this.#deps.executor.submit(namespace, [{ kind: 'nft', namespace, text }]);
  }

  #namespaces(): Promise<ReadonlySet<string>> {
    return listNamespaces(this.#options.netnsDirectory, this.#options.namespacePrefix);
  }

  /** The networks without the containers that have no namespace, as after a reboot. */
  #presentIn(namespaces: ReadonlySet<string>): BridgeNetwork[] {
    return this.#deps.networks().map((network) => ({
      ...network,
      endpoints: network.endpoints.filter(({ containerId }) =>
        namespaces.has(containerNamespace(this.#options.namespacePrefix, containerId)),
      ),
    }));
  }
}
