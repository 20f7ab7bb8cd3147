/**
 * The agent of a node. It keeps a session with the leader, runs the assigned tasks on the machine,
 * and gives the machine's networks their tables. Tasks keep running while no manager is reachable.
 */

import { join } from 'node:path';
import { sleep } from '#lib/clock';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { abortable } from '#lib/signal';
import type { ContainerNetworks } from '#machine/network/container-networks';
import type { NetworkAbilities } from '#machine/network/networks';
import type { NodeResolver } from '#machine/network/resolver/node-resolver';
import type { SwarmSource } from '#machine/network/table-source';
import type { Runtime } from '#machine/runtime/types';
import type { LocalVolumes } from '#machine/volumes/volumes';
import { containerIdOf } from '#model/base/container-ids';
import { messagesOf } from '#model/reasons/lacks';
import { AgentService, type CallNotice } from '#proto/gen/shoal';
import type { Node, NodeDescription } from '#proto/gen/swarm';
import { AssignmentsMessageType, createAssignmentsMessage } from '#proto/gen/swarm';
import { managerCalls } from './calls/manager-calls.ts';
import { Relay } from './calls/relay.ts';
import { bootIdOf } from './description/boot-id.ts';
import { Describer } from './description/describer.ts';
import { describeNode } from './description/node-description.ts';
import { NodeEdge } from './edge/edge.ts';
import { FloatingLoop } from './edge/floating-loop.ts';
import { DependencyStore } from './secrets/dependency-store.ts';
import { SavedDependencies } from './secrets/saved-dependencies.ts';
import type { ManagerAddress } from './session/remotes.ts';
import { SeenState } from './session/seen-state.ts';
import { Session, type SessionState } from './session/session.ts';
import { StartRetries } from './start-retries.ts';
import { NodeTables } from './tables/tables.ts';
import type { ContainerExecutor } from './task/executor/executor.ts';
import { makeExecutors } from './task/executor/executors.ts';
import { OneOffUsers } from './task/executor/one-off-users.ts';
import { inUseBy } from './task/in-use.ts';
import { runningTasks } from './task/running-tasks.ts';
import type { AgentDeps, AgentOptions } from './types.ts';
import { openBootMarker } from './worker/boot-marker.ts';
import { removeOrphans } from './worker/orphans.ts';
import { Reporter } from './worker/reporter.ts';
import { TaskFile } from './worker/task-file.ts';
import { type AssignedTask, Worker } from './worker/worker.ts';

/** Containers without a task only appear after failures, and those wake the loop anyway. */
const orphanPeriodMs = 60_000;
const startRetryMs = 1_000;

interface Parts {
  readonly networks: ContainerNetworks;
  readonly executor: ContainerExecutor;
  readonly reporter: Reporter;
  readonly worker: Worker;
}

export class Agent {
  readonly #options: AgentOptions;
  readonly #deps: AgentDeps & { readonly runtime: Runtime; readonly volumes: LocalVolumes };
  readonly #stop = new AbortController();
  readonly #session: Session;
  readonly #seenState: SeenState;
  readonly #orphans: ReconcileLoop;
  readonly #describer: Describer;
  readonly #dependencies: DependencyStore;
  /** Undefined until `start` has probed the machine. */
  #abilities: NetworkAbilities | undefined;
  readonly tables: NodeTables;
  readonly #oneOffUsers = new OneOffUsers();
  readonly #relay: Relay<typeof AgentService>;
  #parts: Parts | undefined;
  #starting: Promise<void> | undefined;
  /** Reads the saved tables, keys and volumes, once for all attempts to start. */
  #loading: Promise<unknown> | undefined;
  /** Resolves when `start` has ended, even with an error. Assignments wait for it. */
  readonly #started = Promise.withResolvers<void>();
  /** This node as the managers last described it. */
  #node: Node | undefined;
  #reporting: Promise<void> | undefined;
  #stopWatching: () => void = () => undefined;
  /** Whether the worker has the assignments of the present session. */
  #isCurrent = false;
  readonly #floating: FloatingLoop;
  readonly edge: NodeEdge;
  /** Repeats a start that has failed. Pause it while the node leaves its swarm. */
  readonly retries: StartRetries;

  constructor(options: AgentOptions, given: AgentDeps) {
    const deps = { ...given, runtime: given.machine.runtime, volumes: given.machine.volumes };
    this.#options = options;
    this.#deps = deps;
    this.#dependencies = new DependencyStore(new SavedDependencies(options.dataRoot, deps));
    this.tables = this.#makeTables();
    this.edge = new NodeEdge(options, {
      ...deps,
      proxy: deps.machine.edgeProxy,
      tables: this.tables,
      recentRow: () => this.tables.recentGatewayRow(options.nodeId),
      isLeader: (managerId) => this.#hasSessionWith(managerId),
    });
    this.#floating = new FloatingLoop(options, {
      ...deps,
      floating: deps.machine.floating,
      tables: this.tables,
      edge: this.edge,
      isSilent: (nodeId) => this.networks?.edge.silentNodes.has(nodeId) === true,
      onReport: () => this.#describer.wake(),
    });
    this.#describer = new Describer({
      ...deps,
      volumeWork: deps.machine.volumeWork,
      pluginVolumes: deps.machine.pluginVolumes,
      carriedVolumes: deps.machine.taskFiles.carriedVolumes,
      prepare: () => this.edge.lookForProgram(),
      runtimes: deps.runtime.ociRuntimes,
      hostNetworks: deps.machine.networks.hostNetworks,
      describe: () => this.#describe(),
      stored: () => this.#node?.description,
      onChange: (description) => this.#session.describe(description),
    });
    this.#seenState = new SeenState(options.dataRoot, deps);
    this.#session = new Session(options, {
      ...deps,
      seenState: this.#seenState,
      listener: this.#listener(),
      runningTasks: () => runningTasks(deps),
      startingTasks: () => this.#parts?.worker.startingTasks() ?? [],
      startedTasks: () => this.#parts?.worker.startedTasks() ?? [],
    });
    this.#relay = this.#makeRelay();
    this.#orphans = new ReconcileLoop({ ...deps, round: () => this.#orphanRound() });
    this.retries = new StartRetries({ ...deps, attempt: () => this.#startAgain() });
  }

  /**
   * Starts looking for a manager, and resumes the tasks of an earlier run. Resolves once they are
   * resumed; throws if the node's disk or kernel prevents the agent from working for `patienceMs`.
   * The agent then keeps trying in the background, without a session.
   */
  start(patienceMs = 0): Promise<void> {
    this.#starting = this.#start(patienceMs)
      .catch((error: unknown) => {
        if (!this.#stop.signal.aborted) this.retries.failed(error);
        throw error;
      })
      .finally(() => this.#started.resolve());
    return this.#starting;
  }

  /** Why the agent has not started, once `start` has failed. */
  get problem(): string | undefined {
    const { reason } = this.retries;
    if (reason === undefined) return undefined;
    return `this node runs no tasks: ${reason}; shoald keeps trying`;
  }

  /** Repeats `step` until `endMs`, unless the machine lacks something or the agent stops. */
  async #insist<T>(endMs: number, step: () => Promise<T>): Promise<T> {
    const { clock, log } = this.#deps;
    for (;;) {
      try {
        return await step();
      } catch (error) {
        if (clock.monotonic() >= endMs || isShoalError(error, 'failed_precondition')) throw error;
        log.warn('the agent cannot start yet', { reason: explain(error) });
        await sleep(clock, startRetryMs, this.#stop.signal);
      }
    }
  }

  async #start(patienceMs: number): Promise<void> {
    const { networks } = this.#deps.machine;
    const endMs = this.#deps.clock.monotonic() + patienceMs;
    this.#relay.start();
    this.#loading = Promise.all([
      this.tables.start(),
      this.#describer.readVolumes(),
      this.edge.load(),
      this.#seenState.load(),
    ]).then(() => this.#floating.load());
    const [abilities] = await Promise.all([
      this.#insist(endMs, () => networks.probe(this.#options)),
      this.#loading,
    ]);
    if (this.#stop.signal.aborted) return;
    this.#abilities = abilities;
    // Everything that decides which tasks can come here is known, so the node can register now.
    // Assignments wait in `onAssignments` until the rest is ready.
    this.#session.start(this.#describer.refresh());
    try {
      await this.#insist(endMs, () => this.#join(abilities));
    } catch (error) {
      // A node that cannot run tasks must not be registered as ready.
      this.#started.resolve();
      await this.#session.stop();
      throw error;
    }
  }

  /** Registers last, so that the managers assign no tasks for an attempt that fails. */
  async #startAgain(): Promise<void> {
    const { networks } = this.#deps.machine;
    try {
      await this.#loading;
      this.#abilities = await networks.probe(this.#options);
      this.#stop.signal.throwIfAborted();
      await this.#join(this.#abilities);
    } catch (error) {
      // Requests for standalone containers have waited since the probe.
      await networks.settle();
      throw error;
    }
    this.#deps.log.info('the agent has started');
    if (!this.#stop.signal.aborted) this.#session.start(this.#describer.refresh());
  }

  async #join(abilities: NetworkAbilities): Promise<void> {
    const { networks } = this.#deps.machine;
    await networks.join(this.#source(), abilities, (joined) => this.#resume(joined));
    if (this.#node !== undefined) networks.setBlock(this.#node.gatewaySubnet);
  }

  /** What the machine's networks get from this agent. */
  #source(): SwarmSource {
    return {
      nodeId: this.#options.nodeId,
      tables: this.tables,
      attachments: this.#deps.attachments,
      managers: this.managers.map(({ address }) => address),
      tasks: () => this.tasks(),
      hasAllTasks: () => this.#parts?.worker.isComplete === true,
      containerIdOf,
      inUse: () => inUseBy(this.tasks()),
      health: (containerId) => this.#parts?.executor.health(containerId),
    };
  }

  async #resume(networks: ContainerNetworks): Promise<void> {
    const parts = await this.#startWorker(networks);
    this.#parts = parts;
    const endFences = this.#deps.machine.volumeWork.watch(() => parts.worker.retry());
    const endEvents = this.#deps.runtime.watch((event) => {
      if (event.kind !== 'reconnected') return;
      this.#parts?.worker.recheck();
      this.#orphans.wake();
    });
    this.#stopWatching = () => {
      endFences();
      endEvents();
    };
    this.#reporting = parts.reporter.run(this.#stop.signal).catch(this.#deps.onBroken);
    this.#orphans.start();
    this.edge.start(networks.edge, () => this.tasks());
    this.#floating.start();
    this.#describer.start();
    if (this.#session.state.manager !== undefined) this.#reportToSession(parts);
    if (this.#deps.clone?.isSet === true) await this.dropTasks();
  }

  /** Stops and removes all tasks: they belong to the machine of which this one is a clone. */
  async dropTasks(): Promise<void> {
    const nothing = createAssignmentsMessage({ type: AssignmentsMessageType.COMPLETE });
    await this.#parts?.worker.apply(nothing);
    this.#orphans.wake();
  }

  /** Runs once there are both a session and the parts that report to it. */
  #reportToSession({ reporter }: Parts): void {
    reporter.connected();
    this.tables.sessionChanged();
  }

  /** Tells the leader that the daemon stops on purpose; see `Session.announceStop`. */
  announceStop(returnWithinMs: number): Promise<void> {
    return this.#session.announceStop(returnWithinMs);
  }

  /** Stops the agent; containers keep running. */
  async stop(): Promise<void> {
    this.#stop.abort(new ShoalError('cancelled', 'the agent stops'));
    // Otherwise a start that is under way would leave its worker and loops running.
    await Promise.allSettled([this.#starting, this.#loading, this.retries.pause()]);
    this.#stopWatching();
    await this.#relay.stop();
    await this.#session.stop();
    await Promise.all([this.#orphans.stop(), this.#describer.stop(), this.#reporting]);
    await Promise.all([this.#parts?.worker.stop(), this.edge.stop(), this.#floating.stop()]);
    await this.#deps.machine.networks.suspend();
    await this.tables.stop();
  }

  get session(): SessionState & { readonly wasRefused: boolean } {
    return { ...this.#session.state, wasRefused: this.#session.wasRefused };
  }

  get managers(): readonly ManagerAddress[] {
    return this.#session.managers;
  }

  /** See `Session.addManagers`. */
  addManagers(managers: readonly ManagerAddress[]): void {
    this.#session.addManagers(managers);
  }

  get description(): NodeDescription {
    return this.#describer.current;
  }

  /** What this node's kernel lacks, for `docker info`. */
  get warnings(): readonly string[] {
    return messagesOf(this.#deps.machine.networks.warnings);
  }

  /** Undefined until `start` has created it. */
  get resolver(): NodeResolver | undefined {
    return this.#deps.machine.networks.resolver;
  }

  /** The networks of all containers; undefined until `start` has created them. */
  get networks(): ContainerNetworks | undefined {
    return this.#parts?.networks;
  }

  tasks(): readonly AssignedTask[] {
    return this.#parts?.worker.tasks() ?? [];
  }

  async #startWorker(networks: ContainerNetworks): Promise<Parts> {
    const deps = this.#deps;
    const file = await TaskFile.open(
      deps.disk,
      join(this.#options.dataRoot, 'worker', 'tasks'),
      deps.log,
    );
    const executors = makeExecutors({
      ...deps,
      taskFiles: deps.machine.taskFiles,
      imageGate: deps.machine.imageGate,
      network: networks,
      dependencies: this.#dependencies,
      describeNode: () => this.description,
      onPrimaryCheck: this.tables.setPrimaryCheck.bind(this.tables),
      users: this.#oneOffUsers,
      standalone: deps.machine.standalone.presence,
      isCurrent: () => this.#isCurrent,
    });
    const reporter = new Reporter({
      ...deps,
      send: (updates, signal) => this.#session.report(updates, signal),
    });
    const worker = new Worker({
      ...deps,
      ...executors,
      ...{ file, reporter, dependencies: this.#dependencies },
      marker: await openBootMarker(this.#options.execRoot, deps),
      tables: this.tables,
      describeNode: () => this.description,
      isRefused: () => this.#session.wasRefused,
      node: () => (deps.clone?.isSet === true ? undefined : this.#node),
    });
    await this.#dependencies.load();
    worker.start();
    return { networks, executor: executors.containers, reporter, worker };
  }

  #listener(): ConstructorParameters<typeof Session>[1]['listener'] {
    return {
      onConnected: () => {
        this.edge.sessionChanged();
        this.#relay.sessionChanged();
        if (this.#parts !== undefined) this.#reportToSession(this.#parts);
      },
      onDisconnected: () => {
        this.#isCurrent = false;
        this.edge.sessionChanged();
        this.#relay.sessionChanged();
        this.#parts?.reporter.disconnected();
        this.#parts?.worker.sessionEnded();
        this.tables.sessionChanged();
      },
      onDismissed: () => this.edge.dismiss(),
      onNode: (node) => this.#applyNode(node),
      onRootCa: this.#deps.onRootCa,
      onSignatureRules: (rules) => void this.#deps.machine.imageGate.setRules(rules),
      onDefaultUserns: (isPrivate) => void this.#deps.machine.defaultUserns.set(isPrivate),
      onLogPolicy: (policy) => this.#deps.machine.runtime.logHistory?.setPolicy(policy),
      onManagers: (managers) => {
        this.#deps.saveManagers(managers).catch((error: unknown) => {
          this.#deps.log.error('the list of managers was not saved', { err: explain(error) });
        });
      },
      onAssignments: async (message) => {
        await abortable(this.#started.promise, this.#stop.signal);
        await this.#parts?.worker.apply(message);
        if (message.type !== AssignmentsMessageType.COMPLETE) return;
        this.#isCurrent = this.#session.state.manager !== undefined;
        this.#orphans.wake();
      },
    };
  }

  /** The list of managers may lack the id of the one that has the session. */
  #hasSessionWith(managerId: string): boolean {
    const { manager } = this.#session.state;
    const known = this.managers.find(({ address }) => address === manager)?.nodeId;
    return manager !== undefined && (!known || known === managerId);
  }

  #applyNode(node: Node): void {
    this.#node = node;
    if (this.#parts?.worker.dropUnknown() === true) this.#orphans.wake();
    this.#deps.machine.networks.setBlock(node.gatewaySubnet);
    this.#deps.onNode(node);
  }

  async #orphanRound(): Promise<number> {
    await removeOrphans(this.#parts?.worker, this.#deps);
    return this.#deps.clock.now() + orphanPeriodMs;
  }

  #makeTables(): NodeTables {
    return new NodeTables(this.#options, {
      ...this.#deps,
      connect: (address) => this.#deps.connectTables(address),
      // Without the networks, the report would be empty and withdraw what this node has reported.
      leader: () => (this.#parts === undefined ? undefined : this.#session.state.manager),
      describe: () => ({
        wireguardKey: this.#abilities?.wireguardKey?.publicKey ?? '',
        underlayMtu: this.#abilities?.underlayMtuBytes ?? 0,
        lacks: this.warnings,
      }),
      report: () => ({
        ...this.edge.confirm(this.#parts?.networks.report()),
        hearsVrrp: this.#floating.hearsVrrp,
      }),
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
        tables: this.tables,
        edge: this.edge,
        dependencies: this.#dependencies,
        oneOffUsers: this.#oneOffUsers,
        networks: () => this.networks,
        tasks: () => this.tasks(),
        whenStarted: (signal) => abortable(this.#started.promise, signal),
      }),
    });
  }

  #describe(): NodeDescription {
    const abilities = {
      canEncrypt: this.#abilities?.wireguardKey !== undefined,
      hasMacvlan: this.#abilities?.probe.hasMacvlan === true,
    };
    const machine = { ...this.#deps.readMachine(), generic: this.#deps.defaults?.genericResources };
    const description = describeNode(machine, this.#options.engine, abilities, {
      lacks: this.#deps.machine.networks.warnings,
      unchecked: this.#deps.machine.networks.unchecked,
      dataPathAddress: this.#deps.tunnelAddress(),
      gatewayIpv6: this.#abilities?.probe.hasIpv6 === true,
    });
    const { cgroupVersion } = this.#deps.runtime.features;
    return {
      ...description,
      bootId: bootIdOf(this.#deps.readKernelFile),
      cgroupVersion,
      packageManager: machine.packageManager ?? '',
      edge: this.edge.support,
      floating: this.#floating.report,
      tlsInfo: this.#deps.tlsInfo?.(),
    };
  }

  /** Call when the node has a new certificate and key. The managers get the certificate's facts. */
  identityRenewed(): void {
    this.#describer.wake();
    this.edge.identityRenewed();
    if (!this.#stop.signal.aborted) void this.#dependencies.saveAgain();
  }
}
