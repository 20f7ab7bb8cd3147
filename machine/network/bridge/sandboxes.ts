/** Manages the namespaces of bridge networks, and the other ends of their links. */
import {
  bridgeNamespace,
  containerNamespace,
  linkName,
  type NamespaceOptions,
  sandboxName,
} from '../names.ts';
import { observeNode } from '../observe.ts';
import { wholeRemoval } from '../sandbox/desired.ts';
import { MergedWork } from '../sandbox/merged-work.ts';
import { renderTable } from '../sandbox/nft-table.ts';
import {
  type KernelDeps,
  Reconciler,
  type ReconcilerOptions,
  removeOnce,
  type WriteResult,
} from '../sandbox/reconciler.ts';
import type { NetworkStep } from '../types.ts';
import {
  bridgePart,
  isBridgeDevice,
  neighboursTable,
  planContainerSide,
  planInterface,
  planNodeRepair,
  planNodeSide,
  planPortTarget,
} from './desired.ts';
import type { BridgeNetwork, GatewayEnd, InterfaceSettings, Sandboxes } from './types.ts';

export interface SandboxesDeps extends KernelDeps {
  /** Read again for every change. */
  networks(): readonly BridgeNetwork[];
  /** Ids of networks whose records are damaged. Their namespaces are not leftovers. */
  unreadable?(): readonly string[];
}

interface Sandbox {
  readonly reconciler: Reconciler;
  /** Ids of the containers whose end of the link has been configured. */
  readonly configured: Set<string>;
  /** Why the end of a container could not be configured, by its id. */
  readonly failures: Map<string, unknown>;
}

export class BridgeSandboxes implements Sandboxes {
  readonly #options: NamespaceOptions;
  readonly #deps: SandboxesDeps;
  /** By network id. */
  readonly #sandboxes = new Map<string, Sandbox>();
  readonly #neighbours = new MergedWork(() => this.#writeNeighbours());

  constructor(options: NamespaceOptions, deps: SandboxesDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  doubt(networkId: string): void {
    this.#sandboxOf(networkId).reconciler.doubt();
  }

  async verify(networkId: string): Promise<readonly string[]> {
    const { reconciler } = this.#sandboxOf(networkId);
    const { repaired, failure } = await reconciler.verify();
    if (failure !== undefined) throw failure;
    const others = [await this.#repairNodeSide(networkId), await this.#repairNeighbours()];
    return [...repaired.map(({ text }) => text), ...others.flat()];
  }

  /** Writes only if something is missing: each write is reported, and would cause the next check. */
  async #repairNodeSide(networkId: string): Promise<string[]> {
    const network = this.#deps.networks().find(({ id }) => id === networkId);
    if (network === undefined) return [];
    const node = await observeNode(this.#deps.kernel);
    const { faults, steps } = planNodeRepair(network, node);
    if (steps.length > 0) await this.#deps.executor.submit(network.id, steps);
    return faults;
  }

  async #repairNeighbours(): Promise<string[]> {
    const { namespacePrefix } = this.#options;
    const namespace = sandboxName(namespacePrefix);
    const { family, name } = neighboursTable([]);
    if (!(await this.#namespaces()).has(namespace)) return [];
    if ((await this.#deps.kernel.listTable(namespace, { family, name })) !== '') return [];
    await this.#neighbours.request();
    const isNeeded = this.#deps.networks().some(({ endpoints }) => endpoints.length > 0);
    return isNeeded ? [`missing nft table ${family} ${name}`] : [];
  }

  async apply(networkId: string, containerId = ''): Promise<void> {
    const { reconciler, failures } = this.#sandboxOf(networkId);
    await Promise.all([reconciler.change(), this.#neighbours.request()]);
    if (failures.has(containerId)) throw failures.get(containerId);
  }

  async remove(networkId: string): Promise<void> {
    const { reconciler } = this.#sandboxOf(networkId);
    this.#sandboxes.delete(networkId);
    await reconciler.settled();
    const options = this.#reconcilerOptions(networkId);
    await removeOnce(options, this.#deps, [wholeRemoval(options.name)]);
  }

  async removeLeftovers(): Promise<void> {
    const start = bridgeNamespace(this.#options.namespacePrefix, '');
    for (const name of await this.#deps.kernel.listNamespaces(start)) {
      const shortId = name.slice(start.length);
      const ids = [
        ...this.#deps.networks().map(({ id }) => id),
        ...(this.#deps.unreadable?.() ?? []),
      ];
      if (!ids.some((id) => id.startsWith(shortId))) await this.remove(shortId);
    }
  }

  async devicesOf(containerId: string): Promise<readonly string[]> {
    const namespace = containerNamespace(this.#options.namespacePrefix, containerId);
    return (await this.#deps.kernel.read(namespace))?.links.map(({ name }) => name) ?? [];
  }

  configureDefault(
    { containerId, device }: GatewayEnd,
    settings: InterfaceSettings,
  ): Promise<void> {
    return this.#configure(containerId, (name) => planInterface(settings, name, device));
  }

  setPortTarget(
    { containerId, device }: GatewayEnd,
    tcpPorts: readonly number[],
    address?: string,
  ): Promise<void> {
    return this.#configure(containerId, (name) =>
      tcpPorts.length === 0 ? [] : planPortTarget(name, device, tcpPorts, address),
    );
  }

  /** Runs steps in the namespace of a container. */
  async #configure(containerId: string, plan: (namespace: string) => NetworkStep[]): Promise<void> {
    const namespace = containerNamespace(this.#options.namespacePrefix, containerId);
    const steps = plan(namespace);
    if (steps.length > 0) await this.#deps.executor.submit(namespace, steps);
  }

  #reconcilerOptions(networkId: string) {
    const { namespacePrefix } = this.#options;
    const ownership = { ownsDevice: isBridgeDevice, ownsLoopback: false };
    return { name: bridgeNamespace(namespacePrefix, networkId), ownership };
  }

  #sandboxOf(networkId: string): Sandbox {
    const known = this.#sandboxes.get(networkId);
    if (known !== undefined) return known;
    let network: BridgeNetwork | undefined;
    const options: ReconcilerOptions = {
      ...this.#reconcilerOptions(networkId),
      desired: async () => {
        network = this.#presentIn(await this.#namespaces()).find(({ id }) => id === networkId);
        return network === undefined ? [] : [bridgePart(network, this.#options.namespacePrefix)];
      },
      written: (result) => network && this.#written(network, sandbox, result),
    };
    const reconciler = new Reconciler(options, this.#deps);
    const sandbox: Sandbox = { reconciler, configured: new Set(), failures: new Map() };
    this.#sandboxes.set(networkId, sandbox);
    return sandbox;
  }

  /** Configures the other ends of the bridge's links. */
  async #written(network: BridgeNetwork, sandbox: Sandbox, result: WriteResult): Promise<void> {
    const { configured } = sandbox;
    if (result.wasRead) await this.#deps.executor.submit(network.id, planNodeSide(network));
    const present = new Set(network.endpoints.map(({ containerId }) => containerId));
    for (const id of configured) {
      if (!present.has(id) || result.newLinks.includes(linkName(id))) configured.delete(id);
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
    await this.#deps.executor.submit(namespace, [
      { namespace, operations: [{ kind: 'write-tables', text }] },
    ]);
  }

  #namespaces(): Promise<ReadonlySet<string>> {
    return this.#deps.kernel.listNamespaces(this.#options.namespacePrefix);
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
