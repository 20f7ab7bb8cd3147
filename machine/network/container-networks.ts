/**
 * Connects this node's containers to their networks: the gateway network, overlays and the node's
 * LANs. It starts the loops that apply the managers' tables and repair what breaks, and reports the result.
 */

import { ShoalError } from '#lib/errors';
import { KeyedMutex } from '#lib/keyed-mutex';
import { type Lack, messagesOf } from '#model/reasons/lacks';
import type { NodeFinding } from '#proto/gen/swarm';
import type { ContainerNetwork, ContainerNetworking } from './attachment/container-networking.ts';
import { isOnLan } from './attachment/container-networking.ts';
import { hasOtherBackends, type StoppingTask, waitForDrain } from './attachment/draining.ts';
import { HostnameServers } from './attachment/hostname-servers.ts';
import { freeInterface } from './attachment/interfaces.ts';
import type {
  ContainerNetworksDeps,
  ContainerNetworksOptions,
} from './attachment/networks-deps.ts';
import { bareAttachment, type TaskAttachment } from './attachment/task-attachment.ts';
import { attachLinks, connectLink, type LinksDeps } from './attachment/task-links.ts';
import { EdgePaths } from './edge/paths.ts';
import { PortWatch } from './edge/port-watch.ts';
import { NetworkExecutor } from './executor.ts';
import { type Attachment, NodeNetwork } from './gateway/node-network.ts';
import type { PortRequest } from './host-ports.ts';
import { ContainerLans } from './lan/lans.ts';
import { NodeMesh } from './mesh/mesh.ts';
import { NodeProbes } from './mesh/node-probes.ts';
import { shortId, shortIdOfNamespace } from './names.ts';
import { Overlays } from './overlay/overlays.ts';
import { RepairSchedule, type ScheduledRepair } from './repair-schedule.ts';
import type { ResolverNetworks } from './resolver/node-resolver.ts';
import { IsolatedNamespaces } from './sandbox/isolated.ts';
import { describeVerification } from './sandbox/reconciler.ts';
import { TableLoop } from './table-loop.ts';
import type { ContainerLink, NetworkReport } from './table-source.ts';
import { tryEach } from './try-each.ts';
import type { NetworkStep, PublishedPort, Reach } from './types.ts';
import { ChangeMonitor, checkPeriodMs } from './verify/change-monitor.ts';
import { type Findings, Verifier } from './verify/verifier.ts';
import { NodeWireguard } from './wireguard/wireguard.ts';

export class ContainerNetworks {
  readonly edge: EdgePaths;
  readonly #options: ContainerNetworksOptions;
  readonly #deps: ContainerNetworksDeps;
  readonly #gateway: NodeNetwork;
  readonly #wireguard: NodeWireguard;
  readonly #overlays: Overlays;
  readonly #lans: ContainerLans;
  readonly #links: LinksDeps;
  readonly #hostnames: HostnameServers;
  readonly #mesh: NodeMesh;
  readonly #isolated: IsolatedNamespaces;
  readonly #probes: NodeProbes;
  readonly #ports: PortWatch;
  readonly #tableLoop: TableLoop;
  readonly #repairs: RepairSchedule;
  /** Makes the gateway's namespace follow the address blocks; undefined until the start. */
  #routing: ScheduledRepair | undefined;
  readonly #verifier: Verifier;
  readonly #changeMonitor: ChangeMonitor;
  /** By short container id. */
  readonly #networking = new Map<string, ContainerNetworking>();
  /** By short container id: networks that were connected after the container got its own. */
  readonly #connections = new Map<string, readonly ContainerNetwork[]>();
  /** Keeps `connect` and `detach` of a container apart; different owners call them. */
  readonly #mutex = new KeyedMutex();
  #updateResolver: () => Promise<void> = async () => undefined;
  #stopWatching: () => void = () => undefined;
  #afterCheck: () => void = () => undefined;

  constructor(options: ContainerNetworksOptions, deps: ContainerNetworksDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#repairs = deps.repairs ?? new RepairSchedule(deps);
    const monitoring = {
      beginWrite: (): (() => void) => this.#changeMonitor.beginWrite(),
      onStep: (step: NetworkStep): void => this.#changeMonitor.expect(step),
      onPlanFailed: (): void => this.#changeMonitor.noteFailedWrite(),
    };
    const executor = new NetworkExecutor({ ...deps, ...monitoring });
    const silentNodes = (): ReadonlySet<string> => this.#probes.silent;
    const shared = { ...deps, executor, silentNodes, repairs: this.#repairs };
    this.#changeMonitor = new ChangeMonitor(options, {
      ...deps,
      isInUse: (namespace) => this.#isInUse(namespace),
      onNodeEvent: (event) => {
        deps.dockerFirewall?.notice(event);
        this.#ports.notice(event);
      },
      check: () => this.#verifier.check().finally(() => this.#afterCheck()),
    });
    this.#gateway = new NodeNetwork(options, {
      ...deps,
      ...monitoring,
      announced: () => this.#mesh.ownAddresses(),
      checkPorts: (name, ports) => this.edge.checkPorts(name, ports),
      onBlocksChanged: () => this.#routing?.wake(),
    });
    this.#wireguard = new NodeWireguard(options.nodeId, options.encryption, {
      ...shared,
      wake: () => this.#tableLoop.wake(),
    });
    this.#overlays = new Overlays(options, { ...shared, wireguard: this.#wireguard });
    this.#lans = new ContainerLans(options, {
      ...deps,
      executor,
      nodeName: () => this.#nodeName(),
    });
    this.#links = { kernel: deps.kernel, overlays: this.#overlays, lans: this.#lans };
    this.#hostnames = new HostnameServers(options, shared);
    this.#mesh = new NodeMesh(options, { ...shared, network: this.#gateway });
    this.#isolated = new IsolatedNamespaces(options, executor);
    const onChange = (): void => deps.tables.reportChanged();
    this.#probes = new NodeProbes(options, {
      ...deps,
      onSilentChange: () => this.#tableLoop.silentNodesChanged(),
      onPathsChange: onChange,
      onAnsweringChange: onChange,
    });
    const parts = { mesh: this.#mesh, gateway: this.#gateway, wireguard: this.#wireguard };
    this.edge = new EdgePaths(options.nodeId, { ...shared, ...parts });
    this.#ports = new PortWatch(options.nodeId, { ...deps, edge: this.edge, onChange });
    const followers = { edge: this.edge, overlays: this.#overlays, probes: this.#probes };
    this.#tableLoop = new TableLoop({ ...deps, ...parts, ...followers });
    this.#verifier = new Verifier(
      {
        overlays: (stampOf) => this.#overlays.verify(stampOf),
        lans: () => this.#lans.verify(),
        encryption: () => this.#wireguard.verify(),
        gatewayId: () => this.#mesh.table?.networkId,
        warnings: () => [...messagesOf(this.#mesh.warnings), ...this.#probes.pathWarnings],
        overlayWarnings: (table) => this.#probes.pathWarningsOf(table),
        measurePaths: () => this.#probes.measurePaths(),
        gateway: async (stampOf) => [
          ...(await this.#gateway.findings(stampOf)),
          describeVerification(await this.#mesh.verify(stampOf)),
        ],
      },
      {
        ...deps,
        repairs: this.#repairs,
        stampOf: this.#changeMonitor.stampOf,
        checkPeriodMs: () =>
          this.#wireguard.needsFrequentChecks ? checkPeriodMs : this.#changeMonitor.periodMs,
      },
    );
  }

  /** Finds what an earlier run left in the kernel, then applies every change of the tables. */
  async start(): Promise<void> {
    await this.#gateway.recover();
    await this.#isolated.start();
    await this.#overlays.recover();
    this.#stopWatching = this.#deps.tables.onChange((ids) => this.#tableLoop.tablesChanged(ids));
    // The mesh goes first, or the node's rules would omit the published ports for a moment.
    const steps = [
      () => this.#mesh.reconciler.change(),
      () => this.#wireguard.change(),
      () => this.#overlays.start(),
    ];
    const failure = 'networks of an earlier run could not be updated yet';
    await this.edge.follow(() => tryEach(this.#deps.log, failure, steps));
    this.#routing = this.#repairs.add({ run: () => this.#gateway.ensureSandbox() });
    this.#probes.setTables(this.#deps.tables.tables());
    this.#probes.setWritten(this.#deps.tables.tables());
    this.#probes.start();
    this.#wireguard.start();
    this.#tableLoop.start();
    this.#verifier.start();
    this.#changeMonitor.start();
    this.#ports.start();
    this.#deps.dockerFirewall?.start(() => this.#tableLoop.wake());
  }

  async stop(): Promise<void> {
    this.#stopWatching();
    this.#changeMonitor.stop();
    this.#probes.stop();
    await Promise.all([this.#tableLoop.stop(), this.#verifier.stop(), this.#ports.stop()]);
    await Promise.all([this.#wireguard.stop(), this.#deps.dockerFirewall?.stop()]);
    this.edge.stop();
    await this.#routing?.remove();
  }

  /** Tries the paths through WireGuard. */
  get encryption(): Pick<NodeWireguard, 'beginTrial' | 'silentPeers'> {
    return this.#wireguard;
  }

  /** The gateway network of this node. */
  get gateway(): NodeNetwork {
    return this.#gateway;
  }

  /** Problems that need a person, for example a published port that is in use. */
  get warnings(): readonly Lack[] {
    const silence = this.#probes.warnings(this.#mesh.table);
    return [...this.#mesh.warnings, ...this.#wireguard.warnings, ...silence, ...this.edge.warnings];
  }

  /** What the probes of other nodes may still find. Undefined until a table has been applied. */
  get unchecked(): readonly NodeFinding[] | undefined {
    const peers = this.#mesh.applied?.nodes.filter(({ nodeId }) => nodeId !== this.#options.nodeId);
    return peers && [...this.#probes.unchecked(peers), ...this.edge.unchecked(peers)];
  }

  /**
   * Connects the container to its networks. Idempotent. Throws `unavailable` while data from the
   * managers is missing, `failed_precondition` when this node cannot run such a container.
   */
  async attach(containerId: string, networking: ContainerNetworking): Promise<TaskAttachment> {
    const attachment = await this.#attach(containerId, networking);
    this.#networking.set(shortId(containerId), networking);
    await this.#attachmentsChanged();
    return { ...attachment, networking: this.#withConnections(containerId, networking) };
  }

  /**
   * Connects a running container to one more network. Idempotent. Throws `unavailable` while the
   * container is not attached yet, `failed_precondition` when it uses network `host` or `none`.
   */
  connect(containerId: string, network: ContainerNetwork): Promise<void> {
    const { networkId } = network;
    const id = shortId(containerId);
    return this.#mutex.run(id, async () => {
      const attachment = this.find(containerId);
      if (attachment === undefined)
        throw new ShoalError('unavailable', `container ${id} is not attached to its networks yet`);
      const { kind } = attachment.networking;
      if (kind !== 'own') {
        const message = `container ${id} uses network ${kind} and cannot join others`;
        throw new ShoalError('failed_precondition', message);
      }
      if (this.isConnected(containerId, networkId)) return;
      await connectLink(attachment, network, this.#options, this.#links);
      this.#connections.set(id, [...(this.#connections.get(id) ?? []), network]);
      await this.#overlays.linkSettled({ containerId, networkId });
      await this.#attachmentsChanged();
    });
  }

  /** Disconnects the container from the network. Idempotent. */
  async disconnect(containerId: string, networkId: string): Promise<void> {
    const id = shortId(containerId);
    await this.#overlays.disconnect({ containerId, networkId });
    const others = (this.#connections.get(id) ?? []).filter(
      (network) => network.networkId !== networkId,
    );
    if (others.length === 0) this.#connections.delete(id);
    else this.#connections.set(id, others);
    await this.#overlays.linkSettled({ containerId, networkId });
    await this.#attachmentsChanged();
  }

  #attachmentsChanged(): Promise<void> {
    this.#deps.tables.reportChanged();
    return this.#updateResolver();
  }

  get forResolver(): ResolverNetworks {
    return {
      sockets: this.#gateway.resolverSockets,
      attachments: () => this.#gateway.attachments().map((a) => this.find(a.containerId) ?? a),
      onChange: (listener) => {
        this.#updateResolver = listener;
      },
    };
  }

  isConnected(containerId: string, networkId: string): boolean {
    const connections = this.#connections.get(shortId(containerId)) ?? [];
    return connections.some((network) => network.networkId === networkId);
  }

  /** Call when the networks of a standalone container have changed. Idempotent. */
  async setReach(containerId: string, reach: Reach): Promise<void> {
    const networking = this.#networking.get(shortId(containerId));
    if (networking?.kind !== 'own') return;
    await this.#gateway.setReach(containerId, reach);
    this.#networking.set(shortId(containerId), { ...networking, ...reach });
    await this.#updateResolver();
  }

  publish(
    containerId: string,
    name: string,
    ports: readonly PortRequest[],
  ): Promise<readonly PublishedPort[]> {
    const networking = this.#networking.get(shortId(containerId));
    // With `host` the container's ports are the node's already; with `none` nothing reaches them.
    if (networking !== undefined && networking.kind !== 'own') return Promise.resolve([]);
    return this.#gateway.publish(containerId, name, ports);
  }

  started(containerId: string, pid: number): void {
    this.#gateway.started(containerId, pid);
  }

  /** Disconnects the container from all networks. Idempotent. */
  detach(containerId: string): Promise<void> {
    return this.#mutex.run(shortId(containerId), async () => {
      const networking = this.#networking.get(shortId(containerId));
      await this.#overlays.detach(containerId);
      // For a container of an earlier run, only the kernel knows whether it has links on a LAN.
      const mayBeOnLan = networking ? isOnLan(networking) : this.#gateway.has(containerId);
      if (mayBeOnLan) await this.#lans.detach(containerId);
      await this.#gateway.detach(containerId);
      await this.#isolated.detach(containerId);
      this.#hostnames.forget(containerId);
      if (networking !== undefined) this.#deps.tables.forgetDrained(networking.taskId);
      this.#networking.delete(shortId(containerId));
      this.#connections.delete(shortId(containerId));
      await this.#attachmentsChanged();
    });
  }

  #withConnections(containerId: string, networking: ContainerNetworking): ContainerNetworking {
    const connections = this.#connections.get(shortId(containerId)) ?? [];
    if (connections.length === 0) return networking;
    return { ...networking, networks: [...networking.networks, ...connections] };
  }

  find(containerId: string): TaskAttachment | undefined {
    const own = this.#networking.get(shortId(containerId));
    if (own === undefined) return undefined;
    const networking = this.#withConnections(containerId, own);
    const { kind } = networking;
    if (kind !== 'own') return { ...bareAttachment(containerId, kind, ''), networking };
    const attachment = this.#gateway.find(containerId);
    const servesHostname = this.#hostnames.isServed(containerId);
    return attachment && { ...attachment, networking, ...(servesHostname && { servesHostname }) };
  }

  has(containerId: string): boolean {
    return (
      this.#networking.has(shortId(containerId)) ||
      this.#gateway.has(containerId) ||
      this.#overlays.has(containerId) ||
      this.#isolated.has(containerId)
    );
  }

  attachments(): readonly TaskAttachment[] {
    return this.#gateway.attachments().flatMap((attachment) => {
      const networking = this.#networking.get(shortId(attachment.containerId));
      return networking === undefined ? [] : [{ ...attachment, networking }];
    });
  }

  /**
   * Removes the leftovers of an earlier run, except for these containers. `links` are networks that
   * they were connected to beside those of their tasks.
   */
  async retain(
    containerIds: Iterable<string>,
    links: readonly ContainerLink[] = [],
  ): Promise<void> {
    const kept = [...containerIds];
    await this.#overlays.retain(kept, links);
    await this.#wireguard.retain();
    await this.#lans.retain(kept);
    await this.#gateway.retain(kept);
    await this.#isolated.removeLeftovers(kept);
  }

  /**
   * The node leaves its cluster: removes all networks, but keeps `kept` on the gateway network. A
   * step that fails is logged, and the others go on. Resolves to whether all have succeeded.
   */
  async clear(kept: ReadonlySet<string> = new Set()): Promise<boolean> {
    const staying = new Set([...kept].map(shortId));
    const attached = this.#gateway.attachments().map(({ containerId }) => shortId(containerId));
    const leaving = [...new Set([...this.#networking.keys(), ...attached])];
    this.#connections.clear();
    return tryEach(this.#deps.log, 'a network of the swarm could not be removed', [
      () => this.#overlays.clear(),
      ...leaving.filter((id) => !staying.has(id)).map((id) => () => this.detach(id)),
      () => this.#lans.retain([]),
      () => this.#isolated.retain(kept),
      () => this.#wireguard.clear(),
      () => this.#mesh.clear(),
      () => this.#gateway.clear(),
    ]);
  }

  /** Outside a swarm: removes the mesh of an earlier membership, if its leave could not. */
  readonly removeMesh = (): Promise<void> => this.#mesh.clear();

  /** Outside a swarm: removes all that leads to other nodes. Rejects if something stays. */
  async removeTunnels(): Promise<void> {
    for (const part of [this.#overlays, this.#wireguard, this.#mesh]) await part.clear();
  }

  /** Resolves when no node sends new connections to the task any more, or after a time limit. */
  waitForDrain(taskId: string, signal: AbortSignal, task?: StoppingTask): Promise<void> {
    return waitForDrain(this.#deps, taskId, signal, task);
  }

  hasOtherBackends(taskId: string): boolean {
    return hasOtherBackends(this.#deps.tables.tables(), taskId);
  }

  /** What the managers need to know about this node's networks. */
  report(): NetworkReport {
    const gateway = this.#mesh.applied;
    const applied = new Map(this.#overlays.applied());
    if (gateway !== undefined) applied.set(gateway.networkId, gateway.version);
    return {
      applied,
      gatewayAddresses: new Map(
        this.attachments()
          .filter(({ networking }) => networking.taskId !== '')
          .map(({ networking, address }) => [networking.taskId, address.v4]),
      ),
      silentNodes: [...this.#probes.silent].sort(),
      answeringNodes: this.#probes.answering,
      edgePorts: this.#ports.ports,
      verifications: this.#verifier.findings,
    };
  }

  /** Compares all networks with the kernel and repairs them. Resolves to faults by network id. */
  verify(): Promise<Findings> {
    return this.#verifier.verify();
  }

  /** Sets a function to call after changes by other programs, which may concern other networks. */
  onKernelChange(listener: () => void): void {
    this.#afterCheck = listener;
  }

  #isInUse(namespace: string): boolean {
    const id = shortIdOfNamespace(this.#options.namespacePrefix, namespace);
    return id === undefined ? this.#overlays.hasContainersIn(namespace) : this.#gateway.has(id);
  }

  verifyForManager(): Promise<Findings> {
    return this.#verifier.request();
  }

  async #attach(containerId: string, networking: ContainerNetworking): Promise<Attachment> {
    switch (networking.kind) {
      case 'host':
        await this.#overlays.joined(containerId);
        return bareAttachment(containerId, networking.kind, '');
      case 'none': {
        const netnsPath = await this.#isolated.attach(containerId, networking.firstId);
        await this.#overlays.joined(containerId);
        return bareAttachment(containerId, networking.kind, netnsPath);
      }
      case 'own': {
        const { isInternal, isBridged = false, hardware, taskId, firstId } = networking;
        const source = taskId === '' ? 'local' : 'cluster';
        const device = networking.gatewayDevice ?? freeInterface([], networking.networks.length);
        const attachment = await this.#gateway.attach(
          containerId,
          { isInternal, isBridged, hardware, device, firstId },
          source,
          this.#mesh.addressOf(taskId),
        );
        await attachLinks({ ...attachment, networking }, this.#options, this.#links);
        await this.#hostnames.attach({ ...attachment, networking });
        await this.#overlays.joined(containerId);
        return attachment;
      }
    }
  }

  /** The node's hostname; its id until the managers have sent the hostname. */
  #nodeName(): string {
    const { nodeId } = this.#options;
    const own = this.#mesh.table?.nodes.find((node) => node.nodeId === nodeId);
    return own?.hostname || nodeId;
  }
}
