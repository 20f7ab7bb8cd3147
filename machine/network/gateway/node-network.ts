/**
 * Manages the gateway network of one node: the containers' namespaces, addresses and published
 * ports. After a restart it finds existing endpoints in the kernel.
 */
import type { Clock } from '#lib/clock';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import { KeyedMutex } from '#lib/keyed-mutex';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import { asRepaired } from '#model/network/verification';
import {
  type AddressSource,
  type ChooseLocalBlock,
  NodeAddresses,
  type NodeAddressesDeps,
  type TakeAddress,
} from '../addresses/node-addresses.ts';
import { firstInterface } from '../attachment/interfaces.ts';
import type { ExecutorDeps } from '../executor.ts';
import { isWholeFamily, mergeFamilies } from '../host-addresses.ts';
import { areSatisfied, HostPorts, type PortRequest } from '../host-ports.ts';
import { listListeners, type ReadProcNet } from '../listeners.ts';
import { addressPair, containerNamespace, sandboxName, shortId } from '../names.ts';
import { observeNode, readPatiently } from '../observe.ts';
import { GatewaySockets } from '../resolver/sockets/gateway-sockets.ts';
import type {
  AddressPair,
  DesiredGateway,
  Endpoint,
  EndpointOptions,
  GatewayMesh,
  PublishedPort,
  Reach,
} from '../types.ts';
import type { StampOf } from '../verify/kernel-watch.ts';
import { Gateway, type GatewayOptions } from './gateway.ts';
import { findEndpoints } from './recover.ts';

export interface NodeNetworkOptions extends GatewayOptions {
  readonly nodeId: string;
  /** Where `ip netns` keeps its names: `/run/netns`. */
  readonly netnsDirectory: string;
  /** Whether the kernel can delete tracked connections (see the probe). */
  readonly hasConntrack: boolean;
  /** The managers' address block as an earlier run saved it: running containers use it. */
  readonly clusterBlock?: string | undefined;
  /** Chooses the block for standalone containers. Without it, they get addresses as tasks do. */
  readonly chooseLocalBlock?: ChooseLocalBlock | undefined;
}

export interface NodeNetworkDeps
  extends Pick<NodeAddressesDeps, 'announced' | 'defaults'>,
    ExecutorDeps {
  readonly readProcNet: ReadProcNet;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  /** Called when the routes must follow a change of the address blocks: call `ensureSandbox`. */
  readonly onBlocksChanged?: () => void;
  /** Throws if the container with this name must not get these ports. */
  readonly checkPorts?: (name: string, requests: readonly PortRequest[]) => void;
}

/** A container's namespace, address and ports. */
export interface Attachment {
  readonly containerId: string;
  readonly netnsPath: string;
  readonly address: AddressPair;
  /** The interface with that address inside the container. */
  readonly device: string;
  readonly ports: readonly PublishedPort[];
}

export class NodeNetwork {
  readonly #options: NodeNetworkOptions;
  readonly #deps: NodeNetworkDeps;
  readonly #gateway: Gateway;
  readonly #hostPorts = new HostPorts();
  /** Endpoints that are attached, or being attached or detached, by short container id. */
  readonly #endpoints = new Map<string, Endpoint>();
  /** Endpoints of an earlier run whose containers have not been attached again yet. */
  readonly #leftovers = new Map<string, Endpoint>();
  /** Operations on one container run one after the other. */
  readonly #mutex = new KeyedMutex();
  /** Opens the sockets of the resolver in the gateway namespace. */
  readonly resolverSockets: GatewaySockets;
  readonly #addresses: NodeAddresses;
  #mesh: GatewayMesh | undefined;
  /** Descriptions of repairs, until `findings` returns them. */
  readonly #repaired = new Set<string>();
  /** What the last round could not repair. */
  #remaining: readonly string[] = [];

  constructor(options: NodeNetworkOptions, deps: NodeNetworkDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#addresses = new NodeAddresses(options.nodeId, {
      ...deps,
      chooseLocalBlock: options.chooseLocalBlock,
      inUse: () => this.#desiredEndpoints().map(({ address }) => address.v4),
      onChange: () => this.#blocksChanged(),
    });
    const sandbox = sandboxName(options.namespacePrefix);
    this.resolverSockets = new GatewaySockets(sandbox, deps.kernel);
    this.#gateway = new Gateway(options, {
      ...deps,
      desired: () => this.#desired(),
      exclusive: (id, work) => this.#mutex.run(id, work),
      onSandboxRemoved: () => this.resolverSockets.namespaceRemoved(),
    });
  }

  /** Finds what an earlier run left. Call it once, before anything else. */
  async recover(): Promise<void> {
    for (const endpoint of await readPatiently(() =>
      findEndpoints(this.#options, this.#deps.kernel),
    )) {
      const { containerId, ports } = endpoint;
      this.#leftovers.set(containerId, endpoint);
      // Pass no listeners: these ports are in use by our own rules, not by processes.
      this.#hostPorts.claim({ containerId, name: containerId }, ports, [], this.#deps.random);
    }
    // Set the block before the first comparison, which would otherwise remove its routes.
    const { clusterBlock } = this.#options;
    if (clusterBlock !== undefined) this.setBlock(clusterBlock);
    await this.#addresses.renewLocalBlock();
  }

  /** Creates or updates the gateway's namespace, as soon as the node has an address block. */
  async ensureSandbox(): Promise<void> {
    if (this.#hasBlock) await this.#gateway.ensureSandbox();
  }

  get hostPorts(): Pick<HostPorts, 'ownersOf'> {
    return this.#hostPorts;
  }

  /** The node's address block for tasks; undefined until the managers have sent it. */
  get block(): string | undefined {
    return this.#addresses.blockOf('cluster');
  }

  /** Sets the address block that the managers gave this node. Endpoints keep their addresses. */
  setBlock(block: string): void {
    this.#addresses.setBlock('cluster', block);
  }

  #blocksChanged(): void {
    this.#gateway.invalidateSandbox();
    this.#deps.onBlocksChanged?.();
  }

  /** Sets what the managers say about the other nodes. Resolves when the node's rules match it. */
  async setMesh(mesh: GatewayMesh): Promise<void> {
    this.#mesh = mesh;
    await this.#gateway.change();
  }

  /**
   * Gives the container a namespace with an address. Idempotent: an existing endpoint is kept, also
   * one of an earlier run. A new one gets the address `former` if that is free. Throws `unavailable`
   * while the node has no address block and `resource_exhausted` when the block is full.
   */
  attach(
    containerId: string,
    options: Partial<EndpointOptions> = {},
    source: AddressSource = 'cluster',
    former?: string,
  ): Promise<Attachment> {
    const all = { isInternal: false, isBridged: false, device: firstInterface, ...options };
    const take: TakeAddress = () => this.#addresses.take(source, former);
    return this.#mutex.run(shortId(containerId), () => this.#attach(containerId, all, take));
  }

  /**
   * Publishes ports of an attached container on the node, in place of those it had. `name` is for
   * errors. Throws `failed_precondition` with the name of the owner when a port is taken.
   */
  publish(
    containerId: string,
    name: string,
    ports: readonly PortRequest[],
  ): Promise<readonly PublishedPort[]> {
    return this.#mutex.run(shortId(containerId), () => this.#publish(containerId, name, ports));
  }

  /** Changes what an attached container may reach. Idempotent. */
  setReach(containerId: string, { isInternal, isBridged }: Reach): Promise<void> {
    return this.#mutex.run(shortId(containerId), async () => {
      const id = shortId(containerId);
      const endpoint = this.#endpoints.get(id);
      if (endpoint === undefined) return;
      if (endpoint.isInternal === isInternal && endpoint.isBridged === isBridged) return;
      this.#endpoints.set(id, { ...endpoint, isInternal, isBridged });
      await this.#gateway.change();
    });
  }

  /** Records the process that holds the namespace, in case the namespace loses its name. */
  started(containerId: string, pid: number): void {
    const id = shortId(containerId);
    const endpoint = this.#endpoints.get(id);
    if (endpoint !== undefined) this.#endpoints.set(id, { ...endpoint, pid });
  }

  /** Removes the endpoint. Its address is not used again for a while. Idempotent. */
  detach(containerId: string): Promise<void> {
    return this.#mutex.run(shortId(containerId), () => this.#detach(containerId));
  }

  find(containerId: string): Attachment | undefined {
    const endpoint = this.#endpoints.get(shortId(containerId));
    return endpoint === undefined ? undefined : this.#attachmentOf(endpoint);
  }

  /** Whether the container has an endpoint, also one of an earlier run. */
  has(containerId: string): boolean {
    const id = shortId(containerId);
    return this.#endpoints.has(id) || this.#leftovers.has(id);
  }

  /** Those of an earlier run have short container ids until they are attached again. */
  attachments(): readonly Attachment[] {
    return this.#desiredEndpoints().map((endpoint) => this.#attachmentOf(endpoint));
  }

  /** Removes the leftovers of an earlier run, except for these containers. */
  async retain(containerIds: Iterable<string>): Promise<void> {
    const kept = new Set([...containerIds].map(shortId));
    const gone = [...this.#leftovers.keys()].filter((id) => !kept.has(id));
    await Promise.all(gone.map((id) => this.detach(id)));
  }

  /** The node leaves its cluster: removes sandbox and rules, unless a container still uses them. */
  async clear(): Promise<void> {
    await this.#mutex.settled();
    if (this.#desiredEndpoints().length > 0) return;
    try {
      await this.#gateway.remove();
    } catch (error) {
      if (!isShoalError(error)) throw error;
      const reason = explain(error);
      this.#deps.log.warn('the gateway network stays until the node joins again', { reason });
    }
  }

  /** Compares everything with the kernel once. Resolves to descriptions of the repairs. */
  reconcile(stampOf?: StampOf): Promise<readonly string[]> {
    // Two rounds at once would repair the same thing twice.
    return this.#mutex.run('reconcile', async () => {
      if (!this.#hasBlock) return [];
      const { repaired, remaining } = await this.#gateway.round(stampOf);
      this.#remaining = remaining;
      for (const description of repaired) this.#repaired.add(description);
      return repaired;
    });
  }

  /** Runs a round. Resolves to its problems, and to the repairs since the last call. */
  async findings(stampOf?: StampOf): Promise<readonly string[]> {
    const problems: string[] = [];
    try {
      await this.reconcile(stampOf);
    } catch (error) {
      if (!isShoalError(error)) throw error;
      problems.push(explain(error));
    }
    const repaired = [...this.#repaired].map(asRepaired);
    this.#repaired.clear();
    return [...problems, ...this.#remaining, ...repaired];
  }

  async #attach(containerId: string, own: EndpointOptions, take: TakeAddress): Promise<Attachment> {
    const id = shortId(containerId);
    const known = this.#endpoints.get(id);
    if (known !== undefined) return this.#attachmentOf(known);
    const leftover = this.#leftovers.get(id);
    const v4 = leftover?.address.v4 ?? (await take());
    const endpoint: Endpoint = {
      containerId,
      address: addressPair(v4, this.#options.hasIpv6),
      ports: leftover?.ports ?? [],
      ...own,
      device: leftover?.device ?? own.device,
      prefixLength: leftover?.prefixLength ?? this.#addresses.prefixLengthOf(v4),
      pid: undefined,
    };
    try {
      await this.#gateway.attach(endpoint, leftover !== undefined);
      this.#endpoints.set(id, endpoint);
      this.#leftovers.delete(id);
      if (isInSandboxSet(endpoint) || (leftover !== undefined && isInSandboxSet(leftover))) {
        await this.#gateway.change();
      }
    } catch (error) {
      this.#endpoints.delete(id);
      if (leftover === undefined) await this.#removePartial(endpoint);
      else this.#leftovers.set(id, leftover);
      throw error;
    }
    return this.#attachmentOf(endpoint);
  }

  /** Removes what a failed attach left, so that the next attempt starts clean. */
  async #removePartial({ containerId, address }: Endpoint): Promise<void> {
    this.#addresses.release(address.v4);
    try {
      await this.#gateway.removePartial(shortId(containerId));
    } catch (error) {
      this.#deps.log.warn('an endpoint could not be removed and is left until the next repair', {
        container: containerId,
        err: explain(error),
      });
    }
  }

  async #publish(
    containerId: string,
    name: string,
    wanted: readonly PortRequest[],
  ): Promise<readonly PublishedPort[]> {
    const id = shortId(containerId);
    const requests = mergeFamilies(wanted, this.#options.hasIpv6);
    const endpoint = this.#endpoints.get(id);
    if (endpoint === undefined) {
      throw new ShoalError('failed_precondition', `${name} is not attached to the network`);
    }
    this.#hostPorts.setName(id, name);
    if (areSatisfied(requests, endpoint.ports)) return endpoint.ports;
    this.#deps.checkPorts?.(name, requests);
    await this.#requireOwnAddresses(name, requests);
    const listeners = await listListeners(this.#deps.readProcNet);
    this.#hostPorts.release(id);
    const ports = this.#hostPorts.claim(
      { containerId: id, name },
      requests,
      listeners,
      this.#deps.random,
    );
    this.#endpoints.set(id, { ...endpoint, ports });
    try {
      await this.#gateway.change();
    } catch (error) {
      this.#hostPorts.release(id);
      this.#endpoints.set(id, { ...endpoint, ports: [] });
      throw error;
    }
    return ports;
  }

  /** Refuses ports on addresses that the node does not have: they would never be answered. */
  async #requireOwnAddresses(name: string, requests: readonly PortRequest[]): Promise<void> {
    const hostIps = requests.flatMap(({ hostIp }) => (isWholeFamily(hostIp) ? [] : (hostIp ?? [])));
    if (hostIps.length === 0) return;
    const observed = await observeNode(this.#deps.kernel);
    const own = new Set(observed.addresses.map(({ address }) => address.split('/')[0]));
    const missing = hostIps.find((hostIp) => !own.has(hostIp));
    if (missing === undefined) return;
    throw new ShoalError(
      'failed_precondition',
      `${name} publishes a port on ${missing}, which is not an address of this node: ` +
        'constrain the service to the node that has it',
    );
  }

  async #detach(containerId: string): Promise<void> {
    const id = shortId(containerId);
    const endpoint = this.#endpoints.get(id) ?? this.#leftovers.get(id);
    if (endpoint === undefined) return;
    const { address } = endpoint;
    const hadPorts = endpoint.ports.length > 0 || isInSandboxSet(endpoint);
    if (hadPorts) {
      // A leftover stays one, so that `retain` tries again after a failure.
      const holder = this.#endpoints.has(id) ? this.#endpoints : this.#leftovers;
      holder.set(id, { ...endpoint, ports: [], isInternal: false, isBridged: false });
      await this.#gateway.change();
    }
    this.#hostPorts.release(id);
    await this.#gateway.detach(id, hadPorts && this.#options.hasConntrack ? address : undefined);
    this.#endpoints.delete(id);
    this.#leftovers.delete(id);
    this.#addresses.release(address.v4);
  }

  #desired(): DesiredGateway {
    const { hasIpv6 } = this.#options;
    return {
      block: this.block,
      localBlock: this.#addresses.usedLocalBlock,
      localAddress: this.#addresses.localAddress,
      isBridgeIsolating: this.#deps.defaults?.isBridgeIsolating,
      endpoints: this.#desiredEndpoints(),
      hasIpv6,
      mesh: this.#mesh,
    };
  }

  /** Endpoints of this run and of an earlier one. */
  #desiredEndpoints(): Endpoint[] {
    return [...this.#endpoints.values(), ...this.#leftovers.values()];
  }

  get #hasBlock(): boolean {
    return this.block !== undefined || this.#addresses.blockOf('local') !== undefined;
  }

  #attachmentOf({ containerId, address, device, ports }: Endpoint): Attachment {
    const name = containerNamespace(this.#options.namespacePrefix, containerId);
    const netnsPath = `${this.#options.netnsDirectory}/${name}`;
    return { containerId, netnsPath, address, device, ports };
  }
}

/** Whether the endpoint's address belongs into a set of the sandbox's rules. */
function isInSandboxSet({ isInternal, isBridged }: Reach): boolean {
  return isInternal || isBridged;
}
