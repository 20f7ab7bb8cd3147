/**
 * The daemon: the machine, the swarm membership and the API. `start` starts them in this
 * order and `stop` stops them in reverse; containers and containerd keep running.
 */

import { chown } from 'node:fs/promises';
import { hostname, networkInterfaces } from 'node:os';
import { readMachine as readResources } from '#agent/description/node-description';
import { routeLogCalls } from '#agent/logs/route-log-calls';
import { must } from '#lib/assert';
import type { Disks } from '#lib/disk/space';
import { explain, ShoalError } from '#lib/errors';
import { readKernelFile, readProcNet, readResolvConf } from '#lib/linux/kernel-files';
import { shareDirectory } from '#lib/linux/namespaces';
import { runCommand } from '#lib/process/command';
import { startDetached } from '#lib/process/detached';
import { findPackageManager } from '#lib/process/install';
import { Restic } from '#lib/restic/restic';
import { systemTransport } from '#lib/rpc/transport';
import type { Handlers } from '#lib/rpc/types';
import { parsePairs } from '#lib/text/units';
import { readVersion } from '#lib/version';
import { DiskWatch } from '#machine/conditions/disk-watch';
import { NodeConditions } from '#machine/conditions/node-conditions';
import { rebootWatch } from '#machine/conditions/reboot-watch';
import { Reserve } from '#machine/conditions/reserve';
import { Haproxy } from '#machine/edge/haproxy';
import { nothingToServe } from '#machine/edge/nothing';
import { SystemFloatingHost } from '#machine/floating/system-host';
import { noAddresses } from '#machine/floating/types';
import { AccessLogs } from '#machine/logs/access-logs';
import { accessLogLimits } from '#machine/logs/access-retention';
import { type Machine, type MachineDeps, openMachine } from '#machine/machine';
import { DockerFirewall } from '#machine/network/firewall/docker-firewall';
import { hasChain, openKernel } from '#machine/network/kernel/open';
import { openProbe } from '#machine/network/mesh/probe-socket';
import { endResolverProcess, resolverFiles } from '#machine/network/resolver/process/files';
import { resolverOnHost } from '#machine/network/resolver/process/placement';
import type { NetworkAttachments } from '#machine/network/table-source';
import type { DrillRunner } from '#manager/data/copies/drills';
import { logCopiesIn } from '#manager/state/history/logs/copies';
import { messagesOf } from '#model/reasons/lacks';
import { stopGraceMs } from '#model/service/defaults';
import type { AgentService, VerificationsResponse } from '#proto/gen/shoal';
import { namespacePrefix, netnsDirectory, pathsOf } from '#services/shared/host/paths';
import { ApiServer } from './api/api.ts';
import type { Backend, EngineInfo, VolumeInfo } from './api/backend.ts';
import { serveNodeEvents } from './api/events/node-calls.ts';
import { listeningSockets } from './api/http/unix-table.ts';
import { inspectionCalls } from './api/routes/node/volume-facts.ts';
import { removalCalls } from './api/routes/node/volume-removal.ts';
import { drillRunner } from './drill-runner.ts';
import { SystemGit } from './git/runner.ts';
import { leaderNetworksOf } from './leader-networks.ts';
import type { NatsArchive } from './nats/archive.ts';
import { IdentityFiles } from './node/identity/files.ts';
import { NodeLock } from './node/lock/node-lock.ts';
import { SwarmBackend } from './node/swarm-backend.ts';
import { dockerGuard, NodeTakeover } from './node-takeover.ts';
import { openArchive } from './open-archive.ts';
import { type Flags, inheritedSockets } from './options/flags.ts';
import { type ApiSockets, chooseSockets, unsharedPaths, withPaths } from './process/api-sockets.ts';
import { socketGroupId } from './process/group.ts';
import { readMachine } from './process/machine.ts';
import { requesterOf } from './process/requester.ts';
import { stopContainers } from './process/stop-containers.ts';
import { AutoPrune, type AutoPruneDeps } from './prune/auto-prune.ts';
import { findUnused } from './prune/find-unused.ts';
import { resolverProcessOf } from './resolver-program.ts';
import { UsageRecorder } from './usage-history/recorder.ts';
import { usernsCalls } from './userns-calls.ts';

export interface DaemonDeps
  extends Pick<MachineDeps, 'clock' | 'random' | 'log' | 'disk' | 'environment'> {
  readonly disks: Disks;
  /** Called for an unexpected error: the process must exit. */
  readonly onBroken: (error: unknown) => void;
  /** File descriptors of listening sockets that systemd keeps open across restarts. */
  readonly sockets: readonly number[];
  readonly adoptOptions: NonNullable<Backend['adoptOptions']>;
}

/** What the daemon gives to all of its parts. */
interface SharedDeps extends DaemonDeps, MachineDeps {
  readonly diskWatch: DiskWatch;
  readonly repositories: Restic;
  readonly floating: SystemFloatingHost;
  readonly gitRunner: SystemGit;
  readonly drillRunner: DrillRunner;
}

export class Daemon {
  readonly #flags: Flags;
  readonly #deps: SharedDeps;
  readonly #accessLogs: AccessLogs;
  readonly #rebootWatch: ReturnType<typeof rebootWatch>;
  #machine: Machine | undefined;
  #swarm: SwarmBackend | undefined;
  #archive: NatsArchive | undefined;
  #api: ApiServer | undefined;
  #autoPrune: AutoPrune | undefined;
  #usage: UsageRecorder | undefined;
  #takeover: NodeTakeover | undefined;
  #stopMetrics: (() => Promise<void>) | undefined;

  constructor(flags: Flags, deps: DaemonDeps) {
    this.#flags = flags;
    const conditions = new NodeConditions(deps);
    const reserve = new Reserve(`${flags.dataRoot}/reserve`, deps);
    const diskWatch = new DiskWatch(flags, { ...deps, reserve, conditions });
    this.#rebootWatch = rebootWatch({ ...deps, conditions });
    const folder = pathsOf(flags.dataRoot, flags.execRoot).accessLogs;
    const accessLogs = new AccessLogs({ folder, limits: accessLogLimits }, { ...deps, diskWatch });
    this.#accessLogs = accessLogs;
    const kernel = openKernel({ netnsDirectory }, { run: runCommand, clock: deps.clock });
    const api: Pick<ApiServer, 'serveDelegate'> = {
      serveDelegate: (one) => must(this.#api, 'it starts before a leader').serveDelegate(one),
    };
    this.#deps = {
      ...deps,
      ...{ conditions, diskWatch, runCommand, startDetached, openProbe, hostname },
      kernel,
      repositories: new Restic(
        { directory: `${flags.dataRoot}/restic`, memoryDirectories: [flags.execRoot, '/dev/shm'] },
        deps,
      ),
      edgeProxy: new Haproxy({ directory: `${flags.execRoot}/edge` }, { ...deps, accessLogs }),
      floating: new SystemFloatingHost(`${flags.execRoot}/floating`, {
        ...deps,
        kernel,
        networkInterfaces,
      }),
      gitRunner: new SystemGit(
        {
          directory: `${flags.execRoot}/git`,
          searchPath: deps.environment.PATH ?? '',
          codeCache: deps.environment.SHOAL_CODE_CACHE,
          proxies: flags.registries.proxies,
        },
        api,
      ),
      drillRunner: drillRunner(`${flags.execRoot}/drills`, api),
      dockerFirewall: new DockerFirewall({ ...deps, kernel, runCommand, readProcNet, hasChain }),
      ...{ readResolvConf, readProcNet, readKernelFile },
      defaults: flags.defaults,
      refuseDockerUsers: dockerGuard({ ...deps, dataRoot: flags.dataRoot }),
      placeResolver: resolverOnHost(resolverProcessOf(flags.execRoot)),
    };
  }

  /**
   * Serves the API before it resumes the membership, so that a node with problems can report them.
   */
  async start(): Promise<void> {
    const { clock, random, log, conditions, disk, diskWatch, adoptOptions } = this.#deps;
    const { dataRoot, execRoot, cgroupParent, registries, containerd } = this.#flags;
    const paths = pathsOf(dataRoot, execRoot);
    const groupId = await socketGroupId(this.#flags.group);
    await Promise.all([diskWatch.start(), this.#deps.floating.load()]);
    this.#rebootWatch.start();
    this.#accessLogs.start();
    const version = readVersion();
    const facts = await readMachine(this.#flags, version, this.#deps);
    const sockets = await this.#chooseSockets(groupId);
    try {
      // Otherwise the probe's `ip netns add` binds the directory onto itself, which slows runc down.
      shareDirectory(netnsDirectory);
    } catch (error) {
      log.debug('cannot mount a tmpfs for namespaces', { reason: explain(error) });
    }
    const machine = await openMachine(
      {
        ...this.#flags,
        ...{ netnsDirectory, namespacePrefix, apiSocket: sockets.forContainers },
        containerd: { cgroupParent, registries, socketPath: containerd || undefined },
      },
      this.#deps,
    );
    this.#machine = machine;
    const lock = new NodeLock(disk, paths.lock, random);
    const swarm = new SwarmBackend(
      {
        paths,
        version,
        labels: parsePairs(this.#flags.labels),
        defaultAdvertiseAddr: this.#flags.defaultAdvertiseAddr,
      },
      {
        ...this.#deps,
        machine,
        files: new IdentityFiles(disk, dataRoot, lock),
        lock,
        transport: systemTransport,
        readMachine: () => ({ ...readResources(), packageManager: findPackageManager() }),
        networkInterfaces: () => this.#deps.floating.ownInterfaces(),
        daemonCalls: this.#callsWith(() => backend),
        ...leaderNetworksOf(registries),
        tagDigests: machine.runtime.registries,
        verifier: machine.verifier,
      },
    );
    this.#swarm = swarm;
    const apiSocket = sockets.forContainers;
    this.#takeover = new NodeTakeover({ ...this.#deps, machine, swarm, dataRoot, apiSocket });
    const parts = { ...this.#deps, runtime: machine.runtime };
    const backend = makeBackend(swarm, machine, this.#deps.repositories, () =>
      this.#withWarnings(facts, machine, swarm),
    );
    this.#archive = await openArchive(this.#flags.nats, swarm, parts);
    const takeover = { adoptOptions, takeoverSteps: this.#takeover };
    this.#api = new ApiServer(
      {
        ...sockets,
        network: this.#flags.network,
        signIn: {},
        version,
        ...(groupId === undefined ? {} : { socketGroupId: groupId }),
      },
      {
        backend: { ...backend, archive: this.#archive, conditions, disk: diskWatch, ...takeover },
        clock,
        random,
        log,
      },
    );
    await this.#serveMetrics(version, machine, swarm);
    this.#recordUsage(machine, swarm);
    machine.builds.swarmBases = () => swarm.node?.bases;
    machine.runtime.imageStore.onTagChanged = () => swarm.node?.images.noteTags();
    await this.#api.start();
    this.#archive?.start();
    await swarm.resume();
    this.#startAutoPrune(machine, swarm, this.#api);
  }

  #recordUsage({ runtime }: Machine, swarm: SwarmBackend): void {
    const tasks = () => swarm.node?.agent.tasks() ?? [];
    const folder = `${this.#flags.dataRoot}/usage`;
    this.#usage = new UsageRecorder(folder, { ...this.#deps, runtime, tasks });
    this.#usage.start();
  }

  async #serveMetrics(version: string, { runtime }: Machine, swarm: SwarmBackend): Promise<void> {
    const address = this.#flags.metricsAddr;
    if (address === undefined) return;
    const { serveMetrics } = await import('./metrics/metrics.ts');
    this.#stopMetrics = await serveMetrics({ address, version }, { ...this.#deps, runtime, swarm });
  }

  #callsWith(backend: () => Backend): Handlers<typeof AgentService> {
    const { clock, disk, diskWatch, gitRunner } = this.#deps;
    const { dataRoot, execRoot } = this.#flags;
    return {
      ...routeLogCalls({ clock, accessLogs: this.#accessLogs }),
      ...inspectionCalls(backend),
      ...removalCalls(backend, diskWatch),
      ...usernsCalls(() => must(this.#machine, 'it opens before the agent')),
      ...logCopiesIn(disk, pathsOf(dataRoot, execRoot).deploymentLogs),
      findPrograms: async ({ programs }) => ({ missing: await gitRunner.missingOf(programs) }),
      watchEvents: (request, { signal }) => {
        const hub = must(this.#api, 'the API starts before the agent').events;
        return serveNodeEvents({ hub, clock }, request, signal);
      },
      readUsageHistory: (request) => must(this.#usage, 'it starts before the agent').read(request),
      runTakeoverStep: (request, { signal }) =>
        must(this.#takeover, 'it exists before the agent').runTakeoverStep(request, { signal }),
    };
  }

  /** Call this after the membership was resumed. */
  #startAutoPrune(machine: Machine, swarm: SwarmBackend, { events }: ApiServer): void {
    const { dataRoot, pruneThresholdPercent: thresholdPercent } = this.#flags;
    if (thresholdPercent === 0) return;
    const deps: AutoPruneDeps = {
      ...this.#deps,
      images: machine.runtime.imageStore,
      containers: machine.runtime.containers,
      builds: machine.builds,
      events,
      tasks: () => machine.tasks(),
      findUnused: (images, signal, kept) => findUnused(swarm, images, signal, kept),
    };
    const pruning = new AutoPrune({ dataRoot, thresholdPercent }, deps);
    machine.runtime.imageStore.onBuilt = () => pruning.noteBuild();
    machine.builds.beforeBuild = (signal) => pruning.makeRoom(signal);
    this.#autoPrune = pruning;
    pruning.start();
  }

  #withWarnings(facts: EngineInfo, machine: Machine, swarm: SwarmBackend): EngineInfo {
    const { networks, pluginVolumes, plugins } = machine;
    const problems = [
      ...this.#deps.conditions.all.map(({ message }) => message),
      networks.blockConflict,
      ...(pluginVolumes?.problems() ?? []),
    ];
    // A member's warnings include those of its networks.
    const warnings = new Set([
      ...problems.flatMap((problem) => (problem === '' ? [] : `WARNING: ${problem}`)),
      ...messagesOf(networks.warnings),
      ...plugins.warnings,
      ...swarm.membership().warnings,
    ]);
    const codedWarnings = [
      ...this.#deps.conditions.all.map(({ type, message }) => ({
        code: type,
        subject: '',
        message,
      })),
      ...networks.warnings,
    ];
    const volumePlugins = pluginVolumes?.driverNames() ?? [];
    return { ...facts, volumePlugins, warnings: [...warnings], codedWarnings };
  }

  async #chooseSockets(groupId: number | undefined): Promise<ApiSockets> {
    const { sockets, log } = this.#deps;
    const listening = await listeningSockets();
    const kept = await withPaths(sockets, listening);
    const chosen = chooseSockets(this.#flags, kept);
    if (this.#flags.hosts.includes(inheritedSockets) && kept.length === 0) {
      log.warn('systemd passed no socket: is shoald.socket enabled?', { hosts: chosen.hosts });
    }
    const paths = kept.map(({ path }) => path);
    log.info('serving the API', { sockets: [...paths, ...chosen.hosts] });
    // Without --group, inherited sockets keep the group from their systemd units.
    if (this.#flags.group !== '' && groupId !== undefined) {
      for (const path of unsharedPaths(kept, listening)) await chown(path, 0, groupId);
    }
    return chosen;
  }

  /**
   * Tells the managers that this daemon stops intentionally. The node keeps its tasks for
   * `returnWithinMs`; with 0 they move to other nodes at once.
   */
  async announceStop(returnWithinMs: number): Promise<void> {
    await this.#swarm?.node?.agent.announceStop(returnWithinMs);
  }

  /**
   * Containers keep running, unless `containersEndWithinMs` is given because the machine shuts
   * down.
   */
  async stop(containersEndWithinMs?: number): Promise<void> {
    const graces = this.#stopGracePeriods();
    await this.#autoPrune?.stop();
    await this.#usage?.stop();
    await this.#stopMetrics?.();
    await this.#api?.stop();
    this.#archive?.detach();
    await this.#swarm?.stop();
    if (containersEndWithinMs !== undefined) await this.#endProxy();
    await this.#machine?.stop();
    const runtime = this.#machine?.runtime;
    if (containersEndWithinMs !== undefined && runtime !== undefined) {
      const options = { limitMs: containersEndWithinMs, graceMs: (id: string) => graces.get(id) };
      await stopContainers(options, { runtime, log: this.#deps.log });
      await this.#machine?.pluginVolumes?.unmountAll();
      await this.#machine?.plugins.endProcesses();
      await endResolverProcess(resolverFiles(this.#flags.execRoot), this.#deps.clock);
    }
    await this.#archive?.stop(containersEndWithinMs !== undefined);
    await runtime?.close();
    await this.#accessLogs.stop();
    await this.#rebootWatch.stop();
    await this.#deps.diskWatch.stop();
  }

  /** Clients and outside balancers then try another node, instead of tasks that are ending. */
  async #endProxy(): Promise<void> {
    await this.#deps.floating.apply(noAddresses).catch((error: unknown) => {
      this.#deps.log.warn('the floating addresses were not given up', { reason: explain(error) });
    });
    await this.#machine?.edgeProxy.apply(nothingToServe).catch((error: unknown) => {
      this.#deps.log.warn('the proxy of the edge has not ended', { reason: explain(error) });
    });
  }

  /** The stop grace period of each container, by id. */
  #stopGracePeriods(): ReadonlyMap<string, number> {
    const graces = new Map<string, number>();
    for (const { containerId, task } of this.#swarm?.node?.agent.tasks() ?? []) {
      graces.set(containerId, stopGraceMs(task.spec));
    }
    const standalone = this.#machine?.standalone;
    for (const id of standalone?.presence.ids() ?? []) {
      graces.set(id, standalone?.find(id)?.stopGraceMs ?? stopGraceMs(undefined));
    }
    return graces;
  }
}

function makeBackend(
  swarm: SwarmBackend,
  machine: Machine,
  restic: Restic,
  info: () => EngineInfo,
): Backend {
  const { runtime, containers, networks, volumes, volumeArchives } = machine;
  return {
    ...{ swarm, runtime, containers, volumeArchives, restic },
    bridges: networks.bridges,
    registries: runtime.registries,
    imageTransfers: runtime.imageTransfers,
    localRegistry: machine.localRegistry,
    builds: machine.builds,
    plugins: machine.plugins,
    imageGate: machine.imageGate,
    defaultUserns: machine.defaultUserns,
    allowedHostAccess: () => swarm.node?.agent.session.allowed,
    attachments: {
      attach: (request) => attachmentsOf(swarm).attach(request),
      detach: (id) => attachmentsOf(swarm).detach(id),
    },
    events: () => swarm.node?.localManager?.manager.events,
    agentOf: (nodeId) => swarm.manager().agentOf(nodeId),
    networks: { verifications: (networkId, signal) => verificationsOf(swarm, networkId, signal) },
    resolveImage: async (name, signal) => swarm.node?.images.resolve(name, signal),
    forgetTag: async (name, signal) => (await swarm.node?.images.forgetTag(name, signal)) === true,
    findUnusedImages: (images, signal) => findUnused(swarm, images, signal),
    findNeededVolumes: (names, signal) => neededVolumesOf(swarm, names, signal),
    gatewayTable: () => swarm.node?.agent.tables.tables().find(({ gateway }) => gateway),
    requesterOf,
    tasks: () => machine.tasks(),
    agentStatus: (id) => machine.containerStatus(id),
    machine: info,
    bridge: () => networks.bridgeAddresses(),
    volumes: async (): Promise<readonly VolumeInfo[]> =>
      (await volumes.list()).map((volume) => ({ ...volume, driver: 'local' })),
    localVolumes: volumes,
    pluginVolumes: machine.pluginVolumes,
  };
}

async function verificationsOf(
  swarm: SwarmBackend,
  networkId: string,
  signal: AbortSignal,
): Promise<VerificationsResponse> {
  // Throws the appropriate error on a worker and outside a swarm.
  swarm.control();
  const node = must(swarm.node, 'a node with a control service is in a swarm');
  return node.leader.verifications(networkId, signal);
}

async function neededVolumesOf(
  swarm: SwarmBackend,
  names: readonly string[],
  signal: AbortSignal,
): Promise<readonly string[]> {
  if (swarm.node !== undefined) return swarm.node.leader.neededVolumes(names, signal);
  const { state } = swarm.membership();
  if (state === 'inactive') return [];
  throw new ShoalError('unavailable', `the swarm's state is "${state}"`);
}

function attachmentsOf(swarm: SwarmBackend): NetworkAttachments {
  if (swarm.node !== undefined) return swarm.node.attachments;
  throw new ShoalError(
    'unavailable',
    'this node is not part of a swarm: there are no networks to connect to',
  );
}
