/**
 * The one owner of a machine's networks. What they contain depends on their source of tables:
 *
 * - unknown, at first and after `suspend`: the kernel keeps what it has;
 * - a swarm, after `join`: overlays, the routing mesh and LANs besides the machine's own networks;
 * - none, after `leave`: only the machine's own networks, which start for the first container.
 *
 * With another source the reconcilers start again from the state in the kernel, as they do after a
 * restart of the daemon, so containers keep their connections.
 */

import { isIPv6 } from 'node:net';
import { join } from 'node:path';
import { must } from '#lib/assert';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { defaultTunnelPort } from '#model/network/tunnel-ports';
import { type FindingCode, unchecked } from '#model/node/conditions';
import { type Lack, noNetworks } from '#model/reasons/lacks';
import type { NodeFinding } from '#proto/gen/swarm';
import { loadClusterBlock, saveClusterBlock } from './addresses/cluster-block.ts';
import { HostNetworks } from './addresses/host-networks.ts';
import { KeptAddresses } from './addresses/kept-addresses.ts';
import {
  ensureLocalBlock,
  loadLocalBlock,
  type SavedBlockDeps,
  savedLocalBlock,
  updateLocalBlock,
} from './addresses/saved-block.ts';
import { type ContainerStatus, networkStatus } from './attachment/container-status.ts';
import type { NetworksDeps, NetworksOptions } from './attachment/networks-deps.ts';
import type { TaskAttachment } from './attachment/task-attachment.ts';
import type { Bridges } from './bridge/bridges.ts';
import { openBridges } from './bridge/open-bridges.ts';
import { ContainerNetworks } from './container-networks.ts';
import { builtInNetworkDefaults } from './defaults.ts';
import { claimForwarding } from './gateway/forwarding.ts';
import { hostAddress, overlayNamespace, sandboxName } from './names.ts';
import type { NetworksState, NodeNetworking } from './node-networking.ts';
import { readPatiently } from './observe.ts';
import { type TunnelEnds, underlayOf } from './overlay/underlay.ts';
import { NodeProbe } from './probe/node-probe.ts';
import type { ProbeReport } from './probe/probe.ts';
import { RepairSchedule } from './repair-schedule.ts';
import { NodeResolver } from './resolver/node-resolver.ts';
import { planDns } from './resolver/render-dns.ts';
import { noTables, type SwarmSource } from './table-source.ts';
import { keyPath, loadKey, type WireguardKey } from './wireguard/key.ts';
import { wireguardLink } from './wireguard/numbers.ts';

/** The findings that need the table of the gateway network. */
const tableCodes: readonly FindingCode[] = [
  'port-in-use',
  'edge-port-in-use',
  'other-family',
  'silent-tunnel',
  'silent-wireguard',
  'closed-paths',
  'lossy-tunnel',
  'small-mtu',
];

const ethernetMtuBytes = 1_500;
/** How often tidying checks whether the managers have sent the attachments that it waits for. */
const attachmentsPollMs = 500;
/** Bytes that a tunnel adds to each packet, by the IP version between the nodes. */
const tunnelOverheadBytes = { ipv4: 50, ipv6: 70 };

/** What the kernel and the machine's link offer to the networks. */
export interface NetworkAbilities {
  readonly probe: ProbeReport;
  /** MTU of the containers' links, until a manager announces one that fits all nodes. */
  readonly mtuBytes: number;
  /** MTU of the route that carries the tunnels. */
  readonly underlayMtuBytes: number;
  readonly localAddresses?: readonly string[];
  /** Undefined if the machine does not encrypt. */
  readonly wireguardKey: WireguardKey | undefined;
}

export interface BridgeAddresses {
  readonly subnet: string;
  /** Address at which containers reach the node. */
  readonly gateway: string;
}

interface Running {
  readonly networks: ContainerNetworks;
  readonly names: NodeResolver;
  readonly tidying: ReconcileLoop;
}

export class Networks {
  readonly keptAddresses: KeptAddresses;
  readonly hostNetworks: HostNetworks;
  readonly #options: NetworksOptions;
  readonly #deps: NetworksDeps & SavedBlockDeps & { readonly repairs: RepairSchedule };
  /** Serializes the starts and stops of the reconcilers. */
  readonly #turns = new Limiter(1);
  #bridges!: Bridges;
  #source: SwarmSource | 'none' | 'unknown' = 'unknown';
  #probe: NodeProbe | undefined;
  /** What a stopped probe found too late, until the networks have started with it. */
  #lateReport: ProbeReport | undefined;
  #running: Running | undefined;
  /** The swarm's networks after `suspend`, which `leave` removes from the kernel. */
  #suspended: ContainerNetworks | undefined;
  /** The networks that ran before the last `suspend`. They only answer `status`. */
  #earlier: ContainerNetworks | undefined;
  /** Whether `leave` has failed to remove a part of the swarm's networks. */
  #hasRemnants = false;
  #isClosed = false;
  #listener: (state: NetworksState) => Promise<void> = async () => undefined;
  #blockSaved: Promise<void> = Promise.resolve();
  /** Why the first container got no networks; empty if it got them. */
  #problem = '';
  /** Why the network `bridge` does not have the operator's subnet; empty if it has. */
  #blockConflict = '';

  private constructor(options: NetworksOptions, deps: NetworksDeps) {
    this.#options = options;
    this.#deps = {
      ...deps,
      repairs: new RepairSchedule(deps),
      bridgeSubnets: () => this.#bridges.list().flatMap(({ pools }) => pools.map((p) => p.subnet)),
      keptAddresses: () => [
        ...this.keptAddresses.all,
        ...(this.gatewayRange ? [this.gatewayRange] : []),
      ],
      onBlockConflict: (problem) => {
        if (problem !== '' && problem !== this.#blockConflict) deps.log.warn(problem);
        this.#blockConflict = problem;
      },
    };
    this.keptAddresses = new KeptAddresses(options.dataRoot, this.#deps);
    this.hostNetworks = new HostNetworks(options.dataRoot, this.#deps);
  }

  /** Restores the bridge networks, which need no tables. All others wait for `join` or `leave`. */
  static async open(options: NetworksOptions, deps: NetworksDeps): Promise<Networks> {
    const networks = new Networks(options, deps);
    await networks.keptAddresses.start();
    const isUp = (id: string): boolean => deps.presence()?.isUp(id) ?? true;
    networks.#bridges = await openBridges(options, { ...networks.#deps, isUp });
    networks.#bridges.start(networks.#deps.repairs);
    await updateLocalBlock(options.dataRoot, networks.#deps);
    return networks;
  }

  /** Stops all work for good; the networks stay in the kernel. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.suspend();
    await this.#bridges.stop();
    await this.keptAddresses.stop();
  }

  /** Prepares `join`: finds out what the machine offers to tunnels between these ends. */
  async probe(ends: TunnelEnds): Promise<NetworkAbilities> {
    const { kernel, log } = this.#deps;
    await this.suspend();
    const [probe, node] = await Promise.all([
      this.#startProbe(),
      readPatiently(() => kernel.read(undefined)),
    ]);
    const underlay = underlayOf(must(node, 'the node has a namespace'), ends);
    for (const { message } of probe.warnings) log.warn(message);
    const overhead = tunnelOverheadBytes[isIPv6(ends.dataPathAddress) ? 'ipv6' : 'ipv4'];
    const mtuBytes = Math.min(ethernetMtuBytes, underlay.underlayMtuBytes - overhead);
    const canEncrypt = probe.wireguard.kind !== 'none';
    const wireguardKey = canEncrypt
      ? await loadKey(keyPath(this.#options.dataRoot), this.#deps)
      : undefined;
    return { probe, mtuBytes, ...underlay, wireguardKey };
  }

  /**
   * Follows the tables of a swarm, which must have loaded those of an earlier run. `resume` attaches
   * the swarm's tasks: until they are known, no leftover is removed and no name is forgotten.
   */
  async join(
    swarm: SwarmSource,
    abilities: NetworkAbilities,
    resume: (networks: ContainerNetworks) => Promise<void>,
  ): Promise<void> {
    await this.#turns.run(async () => {
      if (this.#isClosed) throw new ShoalError('cancelled', 'this daemon is stopping');
      this.#running = await this.#start(abilities, swarm, resume);
      this.#source = swarm;
      this.#suspended = undefined;
    });
    await this.settle();
  }

  /** Makes the tables unknown. Containers keep their networks, and no other one gets any. */
  async suspend(): Promise<void> {
    await this.#listener('changing');
    await this.#turns.run(async () => {
      const running = this.#running;
      if (this.swarm !== undefined) this.#suspended = running?.networks;
      this.#earlier = running?.networks ?? this.#earlier;
      this.#source = 'unknown';
      this.#running = undefined;
      this.#problem = '';
      await this.#probe?.stop();
      this.#lateReport = this.#probe?.improved ?? this.#lateReport;
      this.#probe = undefined;
      await running?.tidying.stop();
      await running?.names.stop();
      await running?.networks.stop();
      await this.#blockSaved;
    });
  }

  /** Says that there are no tables, and removes the networks of a swarm. Idempotent. */
  async leave(): Promise<void> {
    if (this.#source !== 'none') {
      await this.suspend();
      await this.#turns.run(async () => {
        if (this.#isClosed) return;
        const kept = new Set(this.#deps.presence()?.idsOutsideSwarm());
        this.#hasRemnants = (await this.#suspended?.clear(kept)) === false;
        this.#suspended = undefined;
        this.#source = 'none';
      });
      const { namespacePrefix } = this.#options;
      try {
        // Containers may still run, and the rules of ended ones must be removed.
        const names = await this.#deps.kernel.listNamespaces(namespacePrefix);
        if (names.has(sandboxName(namespacePrefix))) await (await this.#require()).removeMesh();
      } catch (error) {
        // `docker info` shows the reason, and the next start of a container fails with it.
        if (!isShoalError(error)) throw error;
      }
    }
    await this.settle();
  }

  /**
   * After `leave`: removes the tunnels and published ports that it could not remove, or that an
   * earlier run of the daemon made. Rejects if one of them may stay.
   */
  async removeTunnels(): Promise<void> {
    const { namespacePrefix } = this.#options;
    const names = await this.#deps.kernel.listNamespaces(namespacePrefix);
    const mayHaveTunnel = (name: string): boolean =>
      name === sandboxName(namespacePrefix) ||
      name.startsWith(overlayNamespace(namespacePrefix, ''));
    if (!this.#hasRemnants && ![...names].some(mayHaveTunnel)) return;
    await (await this.#require()).removeTunnels();
  }

  /** Says that the source stays as it is for now, so that no request waits for another one. */
  settle(): Promise<void> {
    const { swarm } = this;
    const isKnown = this.#source !== 'unknown';
    return this.#listener(isKnown ? { network: this.#forContainers, swarm } : 'unavailable');
  }

  /** Sets the function that follows the state. Reconcilers stop only after it has resolved. */
  watch(listener: (state: NetworksState) => Promise<void>): void {
    this.#listener = listener;
  }

  /** The source of tables; undefined if there is none or it is unknown. */
  get swarm(): SwarmSource | undefined {
    return typeof this.#source === 'string' ? undefined : this.#source;
  }

  /** Undefined outside a swarm, and until its tables have come. */
  get gatewayRange(): string | undefined {
    return this.swarm?.tables.tables().find(({ gateway }) => gateway)?.subnets[0];
  }

  /** The networks that users have created on this machine alone. */
  get bridges(): Bridges {
    return this.#bridges;
  }

  get resolver(): NodeResolver | undefined {
    return this.#running?.names;
  }

  /** What the kernel lacks, and problems that need a person. */
  get warnings(): readonly Lack[] {
    if (this.#problem !== '') return [noNetworks(this.#problem)];
    return [...(this.#probe?.warnings ?? []), ...(this.#running?.networks.warnings ?? [])];
  }

  /** What may be wrong although `warnings` does not say so. */
  get unchecked(): readonly NodeFinding[] {
    const ofTables = this.#running?.networks.unchecked ?? tableCodes.map((code) => unchecked(code));
    return [...(this.#probe?.unchecked ?? []), ...ofTables];
  }

  /** Whether the kernel has a feature that the networks use only after their next start. */
  get hasLateFeature(): boolean {
    return this.#probe?.improved !== undefined;
  }

  get blockConflict(): string {
    return this.#blockConflict;
  }

  /** Undefined for a container that is not attached. */
  status(containerId: string): ContainerStatus['network'] {
    const attachment = this.#running?.networks.find(containerId) ?? this.#kept(containerId);
    return attachment && networkStatus(attachment);
  }

  /**
   * The attachment that a container had before the source changed, until it is attached again. The
   * kernel keeps its address and ports meanwhile.
   */
  #kept(containerId: string): TaskAttachment | undefined {
    const earlier = this.#earlier?.find(containerId);
    const presence = this.#deps.presence();
    if (presence?.knows(containerId)) {
      if (!presence.isUp(containerId)) return undefined;
      // The kernel has nothing by which the new reconcilers could know such a container.
      if (earlier?.networking.kind === 'host') return earlier;
    }
    return this.#running?.networks.has(containerId) === false ? undefined : earlier;
  }

  /** The addresses of the network `bridge`; undefined if no block is free. */
  async bridgeAddresses(): Promise<BridgeAddresses | undefined> {
    const { dataRoot } = this.#options;
    const subnet =
      (await savedLocalBlock(dataRoot, this.#deps.disk)) ??
      (await loadLocalBlock(dataRoot, this.#deps));
    if (subnet === undefined) return undefined;
    const { bridge } = (this.#deps.defaults ?? builtInNetworkDefaults).addressing;
    return { subnet, gateway: bridge?.subnet === subnet ? bridge.gateway : hostAddress };
  }

  /** Sets and saves the managers' address block. If it is unusable, containers wait and say why. */
  setBlock(block: string): void {
    const { log } = this.#deps;
    const gateway = this.swarm && this.#running?.networks.gateway;
    if (gateway === undefined || block === '' || block === gateway.block) return;
    try {
      gateway.setBlock(block);
    } catch (error) {
      if (!isShoalError(error)) throw error;
      log.error('the address block is unusable', { err: explain(error) });
    }
    // One at a time, so that the newest block is the one on disk.
    const save = (): Promise<void> => saveClusterBlock(this.#blockPath, block, this.#deps);
    this.#blockSaved = this.#blockSaved.then(save);
  }

  get #blockPath(): string {
    return join(this.#options.dataRoot, 'network', 'block');
  }

  readonly #forContainers: NodeNetworking['network'] = {
    attach: async (id, place) => (await this.#require()).attach(id, place),
    publish: async (id, name, ports) => (await this.#require()).publish(id, name, ports),
    // Networks that have not started have no containers.
    detach: async (id) => this.#running?.networks.detach(id),
    setReach: async (id, reach) => this.#running?.networks.setReach(id, reach),
    started: (id, pid) => this.#running?.networks.started(id, pid),
    find: (id) => this.#running?.networks.find(id),
    has: (id) => this.#running?.networks.has(id) === true,
    isConnected: (id, networkId) => this.#running?.networks.isConnected(id, networkId) === true,
  };

  /** Starts the networks if necessary. Throws while the tables are unknown or the kernel refuses. */
  #require(): Promise<ContainerNetworks> {
    return this.#turns.run(async () => {
      if (this.#source === 'unknown') {
        throw new ShoalError('unavailable', 'this node is joining or leaving a swarm: wait');
      }
      try {
        this.#running ??= await this.#start(await this.#probeWithoutTunnels());
        this.#problem = '';
        return this.#running.networks;
      } catch (error) {
        if (!isShoalError(error)) throw error;
        const problem = error.message;
        // Running containers cause a new attempt every few seconds.
        if (problem !== this.#problem) {
          const reason = explain(error);
          this.#deps.log.error('the networks of this node could not be created', { reason });
        }
        this.#problem = problem;
        throw error;
      }
    });
  }

  async #startProbe(): Promise<ProbeReport> {
    await this.#probe?.stop();
    // First, or the probe would warn about a policy that our packets are about to pass.
    await this.#deps.dockerFirewall?.update();
    this.#probe = new NodeProbe(this.#options, this.#deps);
    return this.#probe.start(this.#lateReport);
  }

  async #probeWithoutTunnels(): Promise<NetworkAbilities> {
    const probe = await this.#startProbe();
    // Not a warning: most of these features matter only in a swarm.
    for (const { message } of probe.warnings) this.#deps.log.info(message);
    const mtuBytes = Math.max(ethernetMtuBytes, this.#deps.defaults?.mtuBytes ?? 0);
    return { probe, mtuBytes, underlayMtuBytes: mtuBytes, wireguardKey: undefined };
  }

  async #start(
    { probe, mtuBytes, underlayMtuBytes, localAddresses, wireguardKey: key }: NetworkAbilities,
    swarm?: SwarmSource,
    resume?: (networks: ContainerNetworks) => Promise<void>,
  ): Promise<Running> {
    const deps = { ...this.#deps, tables: swarm?.tables ?? noTables };
    const { dataRoot, execRoot } = this.#options;
    const pidFile = join(execRoot, 'wireguard.pid');
    const networks = new ContainerNetworks(
      {
        ...this.#options,
        ...probe,
        nodeId: swarm?.nodeId ?? '',
        clusterBlock: swarm && (await loadClusterBlock(this.#blockPath, deps)),
        // In a swarm, standalone containers can do without: they get addresses as tasks do.
        chooseLocalBlock: () =>
          swarm ? loadLocalBlock(dataRoot, deps, swarm.managers) : ensureLocalBlock(dataRoot, deps),
        mtuBytes,
        claimForwarding: async () => ({
          families: await claimForwarding(execRoot, deps),
          isOpen: deps.defaults?.routesOtherNetworks === true,
        }),
        tunnelPort: defaultTunnelPort,
        localAddresses,
        planContainer: planDns,
        encryption: { mode: probe.wireguard, key, link: wireguardLink, underlayMtuBytes, pidFile },
      },
      { ...deps, run: deps.runCommand },
    );
    networks.onKernelChange(() => {
      this.#bridges.checkSoon();
      this.keptAddresses.checkSoon();
    });
    try {
      await networks.start();
      await resume?.(networks);
    } catch (error) {
      await networks.stop();
      throw error;
    }
    const names = new NodeResolver({
      ...deps,
      networks: networks.forResolver,
      tasks: () => swarm?.tasks().map(({ task }) => task) ?? [],
      containerIdOf: (taskId) => swarm?.containerIdOf(taskId) ?? '',
    });
    names.start();
    const tidying = new ReconcileLoop({ ...deps, round: () => this.#tidy(networks, swarm) });
    tidying.start();
    this.#lateReport = undefined;
    return { networks, names, tidying };
  }

  /** Removes the endpoints of containers that are gone, once, as soon as the runtime answers. */
  async #tidy(networks: ContainerNetworks, swarm: SwarmSource | undefined): Promise<number> {
    if (swarm === undefined) await networks.removeMesh();
    const presence = this.#deps.presence();
    // After a loss of the task file, the links of running containers would look like leftovers.
    if (presence?.awaitsAttachments(swarm)) return this.#deps.clock.now() + attachmentsPollMs;
    const containers = await this.#deps.runtime.containers.list();
    // Keep only containers that have a process: `retain` waits until each one attaches again.
    // `inUse` adds the created containers of tasks that have not ended.
    const alive = containers
      .filter(({ state }) => state === 'running' || state === 'paused')
      .map(({ id }) => id);
    // A standalone container that is about to be restarted reuses its endpoint.
    const standalone = (swarm ? presence?.ids() : presence?.idsOutsideSwarm()) ?? [];
    const { containerIds = [], links = [] } = swarm?.inUse() ?? {};
    await networks.retain([...alive, ...standalone, ...containerIds], links);
    return Number.POSITIVE_INFINITY;
  }
}
