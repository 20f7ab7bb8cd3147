/**
 * The agent of a node. It keeps a session with the leader, runs the tasks assigned to the node, and
 * manages the node's volumes and networks. Tasks keep running while no manager is reachable.
 */

import { mkdir } from 'node:fs/promises';
import { isIPv6 } from 'node:net';
import { join } from 'node:path';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { abortable, deferred } from '#lib/signal';
import { loadClusterBlock, saveClusterBlock } from '#machine/network/addresses/cluster-block';
import { ContainerNetworks } from '#machine/network/container-networks';
import { type ContainerStatus, networkStatus } from '#machine/network/local/container-status';
import { loadLocalBlock } from '#machine/network/local/saved-block';
import { openProbe } from '#machine/network/mesh/probe-socket';
import type { NodeNetwork } from '#machine/network/network';
import { readUnderlayMtu } from '#machine/network/overlay/underlay';
import { NodeProbe } from '#machine/network/probe/node-probe';
import type { ProbeReport } from '#machine/network/probe/probe';
import { NodeResolver } from '#machine/network/resolver/node-resolver';
import { planDns } from '#machine/network/resolver/render-dns';
import { keyPath, loadKey, type WireguardKey } from '#machine/network/wireguard/key';
import { wireguardLink } from '#machine/network/wireguard/numbers';
import type { ContainerInfo } from '#machine/runtime/types';
import { LocalVolumes } from '#machine/volumes/volumes';
import { AgentService, type CallNotice } from '#proto/gen/shoal';
import type { Node, NodeDescription, Task } from '#proto/gen/swarm';
import { AssignmentsMessageType } from '#proto/gen/swarm';
import { defaultTunnelPort } from '#proto/model/mesh/tunnel-ports';
import { isActive, isTerminal } from '#proto/model/task-state';
import { managerCalls } from './calls/manager-calls.ts';
import { Relay } from './calls/relay.ts';
import { Describer } from './description/describer.ts';
import { describeNode } from './description/node-description.ts';
import { DependencyStore } from './secrets/dependency-store.ts';
import { SavedDependencies } from './secrets/saved-dependencies.ts';
import type { ManagerAddress } from './session/remotes.ts';
import type { SessionState } from './session/session.ts';
import { Session } from './session/session.ts';
import { NodeTables } from './tables/tables.ts';
import {
  AttachmentExecutor,
  connectionOf,
  isAttachment,
} from './task/executor/attachment-executor.ts';
import { containerIdOf } from './task/executor/container-request.ts';
import { ContainerExecutor } from './task/executor/executor.ts';
import { runningTasks } from './task/running-tasks.ts';
import type { AgentDeps, AgentOptions } from './types.ts';
import { Reporter } from './worker/reporter.ts';
import { TaskFile } from './worker/task-file.ts';
import type { AssignedTask } from './worker/worker.ts';
import { Worker } from './worker/worker.ts';

/** Containers without a task only appear after failures, and those wake the loop anyway. */
const orphanPeriodMs = 60_000;

/** Bytes that a tunnel adds to each packet, by the IP version between the nodes. */
const tunnelOverheadBytes = { ipv4: 50, ipv6: 70 };

const nothingToReport = {
  applied: new Map(),
  gatewayAddresses: new Map(),
  silentNodes: [],
  verifications: new Map(),
};

interface Parts {
  readonly networks: ContainerNetworks;
  readonly names: NodeResolver;
  readonly executor: ContainerExecutor;
  readonly reporter: Reporter;
  readonly worker: Worker;
}

export class Agent {
  readonly #options: AgentOptions;
  readonly #deps: AgentDeps;
  readonly #stop = new AbortController();
  readonly #session: Session;
  readonly #volumes: LocalVolumes;
  readonly #orphans: ReconcileLoop;
  readonly #describer: Describer;
  readonly #dependencies: DependencyStore;
  readonly #probe: NodeProbe;
  #underlayMtu = 0;
  #hasIpv6 = false;
  #hasMacvlan = false;
  /** Undefined until loaded, and on a node that cannot encrypt. */
  #wireguardKey: WireguardKey | undefined;
  readonly #tables: NodeTables;
  readonly #relay: Relay<typeof AgentService>;
  #parts: Parts | undefined;
  /** Resolves when `start` has ended, even with an error. Assignments wait for it. */
  readonly #started = deferred<void>();
  /** This node as the managers last described it. */
  #node: Node | undefined;
  #blockSaved: Promise<void> = Promise.resolve();
  #reporting: Promise<void> | undefined;
  #stopWatching: () => void = () => undefined;
  /** Whether the endpoints that an earlier run left behind were cleaned up. */
  #hasRemovedLeftovers = false;

  constructor(options: AgentOptions, deps: AgentDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#probe = new NodeProbe(options, deps);
    this.#dependencies = new DependencyStore(new SavedDependencies(options.dataRoot, deps));
    const directory = join(options.dataRoot, 'volumes');
    this.#volumes = deps.volumes ?? new LocalVolumes({ directory }, deps);
    this.#describer = new Describer({
      ...deps,
      volumes: this.#volumes,
      describe: () => this.#describe(),
      onChange: (description) => this.#session.describe(description),
    });
    this.#session = new Session(options, {
      ...deps,
      listener: this.#listener(),
      runningTasks: () => runningTasks(deps),
    });
    this.#tables = this.#makeTables();
    this.#relay = this.#makeRelay();
    this.#orphans = new ReconcileLoop({ ...deps, round: () => this.#orphanRound() });
  }

  /**
   * Starts looking for a manager, and resumes the tasks of an earlier run. Resolves once they are
   * resumed; throws if the node's disk or kernel prevents the agent from working.
   */
  async start(): Promise<void> {
    const { dataRoot, execRoot } = this.#options;
    await mkdir(dataRoot, { recursive: true, mode: 0o711 });
    await mkdir(execRoot, { recursive: true, mode: 0o711 });
    const { runCommand } = this.#deps;
    const [probe, underlayMtu] = await Promise.all([
      this.#probe.start(),
      readUnderlayMtu(runCommand, this.#options.dataPathAddress),
      this.#tables.start(),
      this.#describer.readVolumes(),
    ]);
    this.#hasIpv6 = probe.hasIpv6;
    this.#hasMacvlan = probe.hasMacvlan;
    this.#underlayMtu = underlayMtu;
    for (const warning of probe.warnings) this.#deps.log.warn(warning);
    if (probe.wireguard.kind !== 'none') {
      this.#wireguardKey = await loadKey(keyPath(dataRoot), this.#deps.log);
    }
    // Everything that decides which tasks can come here is known, so the node can register now.
    // Assignments wait in `onAssignments` until the rest is ready.
    this.#session.start(this.#describer.refresh());
    this.#relay.start();
    try {
      await this.#resume(probe);
    } catch (error) {
      // A node that cannot run tasks must not be registered as ready.
      this.#started.resolve();
      await this.#session.stop();
      throw error;
    }
    this.#started.resolve();
  }

  #makeNetworks(probe: ProbeReport, clusterBlock: string | undefined): ContainerNetworks {
    const { dataPathAddress, dataRoot, execRoot } = this.#options;
    const managers = this.managers.map(({ address }) => address);
    // Until a manager announces an MTU that fits all nodes, use one that fits this node's own link.
    const overhead = tunnelOverheadBytes[isIPv6(dataPathAddress) ? 'ipv6' : 'ipv4'];
    const mtuBytes = Math.min(this.#options.mtuBytes, this.#underlayMtu - overhead);
    return new ContainerNetworks(
      {
        ...this.#options,
        ...probe,
        clusterBlock,
        chooseLocalBlock: () => loadLocalBlock(dataRoot, this.#deps, managers),
        mtuBytes,
        tunnelPort: defaultTunnelPort,
        planContainer: planDns,
        encryption: {
          mode: probe.wireguard,
          key: this.#wireguardKey,
          link: wireguardLink,
          underlayMtuBytes: this.#underlayMtu,
          pidFile: join(execRoot, 'wireguard.pid'),
        },
      },
      { ...this.#deps, run: this.#deps.runCommand, tables: this.#tables, openProbe },
    );
  }

  async #resume(probe: ProbeReport): Promise<void> {
    const clusterBlock = await loadClusterBlock(this.#blockPath(), this.#deps.log);
    const networks = this.#makeNetworks(probe, clusterBlock);
    await networks.start();
    const parts = await this.#startWorker(networks);
    this.#parts = parts;
    this.#stopWatching = this.#deps.runtime.watch((event) => {
      if (event.kind !== 'reconnected') return;
      this.#parts?.worker.recheck();
      this.#orphans.wake();
    });
    this.#reporting = parts.reporter.run(this.#stop.signal).catch(this.#deps.onBroken);
    this.#orphans.start();
    this.#describer.start();
    if (this.#node !== undefined) this.#applyBlock(this.#node);
    if (this.#session.state.manager !== undefined) this.#reportToSession(parts);
  }

  /** Runs once there are both a session and the parts that report to it. */
  #reportToSession({ reporter }: Parts): void {
    reporter.connected();
    this.#tables.sessionChanged();
  }

  /** Tells the leader that the daemon stops on purpose; see `Session.announceStop`. */
  announceStop(returnWithinMs: number): Promise<void> {
    return this.#session.announceStop(returnWithinMs);
  }

  /** Stops the agent; containers keep running. */
  async stop(): Promise<void> {
    this.#stop.abort(new ShoalError('cancelled', 'the agent stops'));
    this.#stopWatching();
    await Promise.all([this.#relay.stop(), this.#probe.stop()]);
    await this.#session.stop();
    await Promise.all([this.#orphans.stop(), this.#describer.stop(), this.#reporting]);
    await this.#parts?.worker.stop();
    await this.#parts?.names.stop();
    await this.#parts?.networks.stop();
    await Promise.all([this.#tables.stop(), this.#blockSaved]);
  }

  get session(): SessionState {
    return this.#session.state;
  }

  get managers(): readonly ManagerAddress[] {
    return this.#session.managers;
  }

  get description(): NodeDescription {
    return this.#describer.current;
  }

  /** What this node's kernel lacks, for `docker info`. */
  get warnings(): readonly string[] {
    return [...this.#probe.warnings, ...(this.#parts?.networks.warnings ?? [])];
  }

  get volumes(): LocalVolumes {
    return this.#volumes;
  }

  /** Undefined until `start` has created it. */
  get resolver(): NodeResolver | undefined {
    return this.#parts?.names;
  }

  /** The networks of all containers; undefined until `start` has created them. */
  get networks(): ContainerNetworks | undefined {
    return this.#parts?.networks;
  }

  get tables(): NodeTables {
    return this.#tables;
  }

  containerStatus(containerId: string): ContainerStatus {
    const attachment = this.#parts?.networks.find(containerId);
    return {
      health: this.#parts?.executor.health(containerId),
      network: attachment && networkStatus(attachment),
    };
  }

  tasks(): readonly AssignedTask[] {
    return this.#parts?.worker.tasks() ?? [];
  }

  /** All containers of the runtime, including those without a task. */
  containers(): Promise<readonly ContainerInfo[]> {
    return this.#deps.runtime.containers.list();
  }

  async #startWorker(networks: ContainerNetworks): Promise<Parts> {
    const deps = this.#deps;
    const file = await TaskFile.open(join(this.#options.dataRoot, 'worker', 'tasks'), deps.log);
    const executor = new ContainerExecutor(this.#options, {
      ...deps,
      network: networks,
      volumes: this.#volumes,
      dependencies: this.#dependencies,
      describeNode: () => this.description,
    });
    const reporter = new Reporter({
      ...deps,
      send: (updates, signal) => this.#session.report(updates, signal),
    });
    const dependencies = this.#dependencies;
    const attachments = new AttachmentExecutor({ ...deps, network: networks });
    const executorOf = (task: Task) => (isAttachment(task) ? attachments : executor);
    const tables = this.#tables;
    const isRefused = (): boolean => this.#session.wasRefused;
    const parts = {
      containers: executor,
      executorOf,
      file,
      reporter,
      dependencies,
      tables,
      isRefused,
    };
    const worker = new Worker({ ...deps, ...parts });
    const tasks = (): Task[] => worker.tasks().map(({ task }) => task);
    const names = new NodeResolver(
      {},
      { ...deps, networks: networks.forResolver, tasks, containerIdOf, tables },
    );
    await dependencies.load();
    worker.start();
    names.start();
    return { networks, names, executor, reporter, worker };
  }

  #listener(): ConstructorParameters<typeof Session>[1]['listener'] {
    const { onRootCa, onNetworkKeys } = this.#deps;
    return {
      onConnected: () => {
        this.#relay.sessionChanged();
        if (this.#parts !== undefined) this.#reportToSession(this.#parts);
      },
      onDisconnected: () => {
        this.#relay.sessionChanged();
        this.#parts?.reporter.disconnected();
        this.#tables.sessionChanged();
      },
      onNode: (node) => this.#applyNode(node),
      onRootCa,
      onNetworkKeys,
      onManagers: (managers) => {
        this.#deps.saveManagers(managers).catch((error: unknown) => {
          this.#deps.log.error('the list of managers was not saved', { err: explain(error) });
        });
      },
      onAssignments: async (message) => {
        await abortable(this.#started.promise, this.#stop.signal);
        await this.#parts?.worker.apply(message);
        if (message.type === AssignmentsMessageType.COMPLETE) this.#orphans.wake();
      },
    };
  }

  #applyNode(node: Node): void {
    this.#node = node;
    this.#applyBlock(node);
    this.#deps.onNode(node);
  }

  #applyBlock(node: Node): void {
    const network = this.#parts?.networks.gateway;
    const isNew = node.gatewaySubnet !== '' && node.gatewaySubnet !== network?.block;
    if (isNew && network !== undefined) {
      this.#setBlock(network, node.gatewaySubnet);
      this.#blockSaved = saveClusterBlock(this.#blockPath(), node.gatewaySubnet, this.#deps.log);
    }
  }

  /** Logs an unusable block instead of failing: containers wait and report the reason. */
  #setBlock(network: NodeNetwork, block: string): void {
    try {
      network.setBlock(block);
    } catch (error) {
      if (!isShoalError(error)) throw error;
      this.#deps.log.error('the address block is unusable', { err: explain(error) });
    }
  }

  async #orphanRound(): Promise<number> {
    const parts = this.#parts;
    if (parts !== undefined) {
      await parts.worker.removeOrphans();
      if (!this.#hasRemovedLeftovers) await this.#removeLeftovers(parts);
    }
    return this.#deps.clock.now() + orphanPeriodMs;
  }

  /** Removes endpoints of containers that are gone, once, as soon as the runtime answers. */
  async #removeLeftovers({ networks, worker }: Parts): Promise<void> {
    const containers = await this.#deps.runtime.containers.list();
    // Ended containers do not attach again: `retain` would wait for them and keep all leftovers.
    const alive = containers.filter(({ state }) => state !== 'exited');
    const tasks = worker.tasks().filter(({ status }) => !isTerminal(status.state));
    const assigned = tasks.map(({ containerId }) => containerId);
    const attached = tasks.filter(({ task }) => isAttachment(task) && isActive(task.desiredState));
    const links = attached.map(({ task }) => connectionOf(task));
    // A standalone container that is about to be restarted reuses its endpoint.
    const standalone = this.#deps.standalone?.ids() ?? [];
    await networks.retain([...alive.map(({ id }) => id), ...assigned, ...standalone], links);
    this.#hasRemovedLeftovers = true;
  }

  #makeTables(): NodeTables {
    return new NodeTables(this.#options, {
      ...this.#deps,
      connect: (address) => this.#deps.connectTables(address),
      // Without the networks, the report would be empty and withdraw what this node has reported.
      leader: () => (this.#parts === undefined ? undefined : this.#session.state.manager),
      describe: () => ({
        wireguardKey: this.#wireguardKey?.publicKey ?? '',
        underlayMtu: this.#underlayMtu,
        lacks: this.warnings,
      }),
      report: () => this.#parts?.networks.report() ?? nothingToReport,
      verify: async () => this.networks?.verifyForManager(),
    });
  }

  /** Serves a call of the manager on this node, which needs no leader to pass it on. */
  serveCall(notice: CallNotice): void {
    this.#relay.serve(notice);
  }

  #makeRelay(): Relay<typeof AgentService> {
    return new Relay({
      ...this.#deps,
      leader: () => this.#session.relay,
      connect: (address, managerId) => this.#deps.connectRelay(address, managerId),
      service: AgentService,
      handlers: managerCalls(this.#options.nodeId, {
        ...this.#deps,
        volumes: this.#volumes,
        tables: this.#tables,
        networks: () => this.networks,
        tasks: () => this.tasks(),
        whenStarted: (signal) => abortable(this.#started.promise, signal),
      }),
    });
  }

  #describe(): NodeDescription {
    const abilities = {
      canEncrypt: this.#wireguardKey !== undefined,
      hasMacvlan: this.#hasMacvlan,
    };
    const machine = { ...this.#deps.readMachine(), generic: this.#deps.defaults?.genericResources };
    const description = describeNode(machine, this.#options.engine, abilities, {
      lacks: this.warnings,
      dataPathAddress: this.#deps.tunnelAddress(),
      gatewayIpv6: this.#hasIpv6,
    });
    const { cgroupVersion } = this.#deps.runtime.features;
    return { ...description, cgroupVersion, tlsInfo: this.#deps.tlsInfo?.() };
  }

  /** Call when the node has a new certificate and key. The managers get the certificate's facts. */
  identityRenewed(): void {
    this.#describer.wake();
    if (!this.#stop.signal.aborted) void this.#dependencies.saveAgain();
  }

  #blockPath(): string {
    return join(this.#options.dataRoot, 'network', 'block');
  }
}
