/**
 * The daemon: a container runtime, the swarm membership and the API. `start` starts them in this
 * order and `stop` stops them in reverse; containers and containerd keep running.
 */

import { chown } from 'node:fs/promises';
import { hostname } from 'node:os';
import { must } from '#lib/assert';
import type { Clock } from '#lib/clock';
import { systemDisks } from '#lib/disk/space';
import { ShoalError } from '#lib/errors';
import { syncFileSystem } from '#lib/files/sync';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import type { Handlers } from '#lib/rpc/types';
import { Builds } from '#machine/builds/builds';
import { startProgram } from '#machine/builds/program';
import { DiskWatch } from '#machine/conditions/disk-watch';
import { NodeConditions } from '#machine/conditions/node-conditions';
import { Reserve } from '#machine/conditions/reserve';
import { ContainerdRuntime } from '#machine/containerd/containerd';
import { NodeContainers } from '#machine/containers/containers';
import type { NodeDefaults } from '#machine/containers/defaults';
import { bridgesOf } from '#machine/containers/standalone/on-bridges';
import { Standalone } from '#machine/containers/standalone/standalone';
import { nodePlatform } from '#machine/images/registry-client/platform';
import { LocalRegistry } from '#machine/images/registry-server/local-registry';
import type { Bridges } from '#machine/network/bridge/bridges';
import { runCommand, startDetached, watchCommand } from '#machine/network/command';
import { LocalNetworks } from '#machine/network/local/local-networks';
import { openBridges } from '#machine/network/local/open-bridges';
import {
  loadLocalBlock,
  type SavedBlockDeps,
  savedLocalBlock,
  updateLocalBlock,
} from '#machine/network/local/saved-block';
import { hostAddress } from '#machine/network/names';
import { mountNetnsDirectory } from '#machine/network/probe/netns-directory';
import { endResolverProcess, resolverFiles } from '#machine/network/resolver/process/files';
import { VolumeUnmounter } from '#machine/volumes/unmounter';
import { VolumeArchives } from '#machine/volumes/volume-archives';
import { LocalVolumes } from '#machine/volumes/volumes';
import type { AgentService, VerificationsResponse } from '#proto/gen/shoal';
import type { Task } from '#proto/gen/swarm';
import { stopGraceMs } from '#proto/model/spec-defaults';
import { ApiServer } from '#services/api/api';
import type {
  Backend,
  BridgeAddresses,
  EngineInfo,
  NetworkAttachments,
  VolumeInfo,
} from '#services/api/backend';
import { serveNodeEvents } from '#services/api/events/node-calls';
import { listeningSockets } from '#services/api/http/unix-table';
import type { NatsArchive } from '../nats/archive.ts';
import { IdentityFiles } from '../node/identity/files.ts';
import { readKernelFile, readProcNet, readResolvConf } from '../node/kernel-files.ts';
import { NodeLock } from '../node/lock/node-lock.ts';
import { namespacePrefix, netnsDirectory, pathsOf } from '../node/paths.ts';
import { resolverProcessOf } from '../node/resolver-program.ts';
import { SwarmBackend } from '../node/swarm-backend.ts';
import { openArchive } from './open-archive.ts';
import { type ApiSockets, chooseSockets, unsharedPaths, withPaths } from './process/api-sockets.ts';
import { type Flags, inheritedSockets } from './process/flags.ts';
import { socketGroupId } from './process/group.ts';
import { readMachine, readVersion } from './process/machine.ts';
import { requesterOf } from './process/requester.ts';
import { stopContainers } from './process/stop-containers.ts';
import type { AutoPrune } from './prune/auto-prune.ts';
import { findUnused } from './prune/find-unused.ts';
import { startAutoPrune } from './prune/start.ts';

export interface DaemonDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  /** Called for an unexpected error: the process must exit. */
  readonly onBroken: (error: unknown) => void;
  /** File descriptors of listening sockets that systemd keeps open across restarts. */
  readonly sockets: readonly number[];
}

/** What the daemon gives to all of its parts. */
interface SharedDeps extends DaemonDeps, SavedBlockDeps {
  readonly conditions: NodeConditions;
  readonly disk: DiskWatch;
  readonly defaults: NodeDefaults;
}

export class Daemon {
  readonly #flags: Flags;
  readonly #deps: SharedDeps;
  /** Why the network `bridge` does not have the operator's subnet; empty if it has. */
  #blockConflict = '';
  #runtime: ContainerdRuntime | undefined;
  #standalone: Standalone | undefined;
  #unmounter: VolumeUnmounter | undefined;
  #bridges: Bridges | undefined;
  #localNetworks: LocalNetworks | undefined;
  #swarm: SwarmBackend | undefined;
  #localRegistry: LocalRegistry | undefined;
  #archive: NatsArchive | undefined;
  #api: ApiServer | undefined;
  #autoPrune: AutoPrune | undefined;
  #stopMetrics: (() => Promise<void>) | undefined;

  constructor(flags: Flags, deps: DaemonDeps) {
    this.#flags = flags;
    const conditions = new NodeConditions(deps);
    const reserve = new Reserve(`${flags.dataRoot}/reserve`, deps);
    const disk = new DiskWatch(flags, { ...deps, disks: systemDisks, reserve, conditions });
    this.#deps = {
      ...deps,
      ...{ conditions, disk, runCommand, readResolvConf },
      defaults: flags.defaults,
      bridgeSubnets: () =>
        (this.#bridges?.list() ?? []).flatMap(({ pools }) => pools.map(({ subnet }) => subnet)),
      onBlockConflict: (problem) => {
        if (problem !== '' && problem !== this.#blockConflict) deps.log.warn(problem);
        this.#blockConflict = problem;
      },
    };
  }

  /**
   * Serves the API before it resumes the membership, so that a node with problems can report them.
   */
  async start(): Promise<void> {
    const { clock, random, log, conditions, disk } = this.#deps;
    const { dataRoot, execRoot, cgroupParent, registries, containerd } = this.#flags;
    const paths = pathsOf(dataRoot, execRoot);
    const groupId = await socketGroupId(this.#flags.group);
    await mountNetnsDirectory(netnsDirectory, { run: runCommand, log });
    await disk.start();
    const version = await readVersion();
    const facts = await this.#readMachine(version);
    const runtime = await ContainerdRuntime.open(
      { dataRoot, execRoot, cgroupParent, registries, socketPath: containerd || undefined },
      { clock, random, logger: log },
    );
    this.#runtime = runtime;
    const sockets = await this.#chooseSockets(groupId);
    const volumes = new LocalVolumes(
      { directory: `${dataRoot}/volumes`, apiSocket: sockets.forContainers },
      this.#deps,
    );
    const { standalone, bridges } = await this.#openStandalone(runtime, volumes);
    this.#unmounter = VolumeUnmounter.start({ clock, random, log, runtime, volumes });
    const localNetworks = new LocalNetworks(
      { dataRoot, execRoot, netnsDirectory, namespacePrefix },
      {
        ...this.#deps,
        runtime,
        standalone,
        ...{ startDetached, watchCommand, readProcNet },
        resolverProcess: resolverProcessOf(execRoot),
      },
    );
    this.#localNetworks = localNetworks;
    const lock = new NodeLock(paths.lock, random);
    const swarm = new SwarmBackend(
      {
        paths,
        version,
        labels: labelsOf(this.#flags.labels),
        defaultAdvertiseAddr: this.#flags.defaultAdvertiseAddr,
      },
      {
        ...this.#deps,
        runtime,
        volumes,
        standalone,
        localNetworks,
        files: new IdentityFiles(dataRoot, lock),
        lock,
        daemonCalls: this.#calls,
      },
    );
    this.#swarm = swarm;
    const localRegistry = new LocalRegistry({ ...this.#deps, content: runtime.content });
    this.#localRegistry = localRegistry;
    const parts = { ...this.#deps, runtime, standalone, bridges, localRegistry };
    const builds = openBuilds(this.#flags, parts);
    const machine = (): EngineInfo => this.#withWarnings(facts);
    const backend = makeBackend(swarm, parts, machine, volumes, localNetworks, builds);
    this.#archive = await openArchive(this.#flags.nats, swarm, parts);
    this.#api = new ApiServer(
      {
        ...sockets,
        network: this.#flags.network,
        version,
        ...(groupId === undefined ? {} : { socketGroupId: groupId }),
      },
      { backend: { ...backend, archive: this.#archive, conditions, disk }, clock, random, log },
    );
    await this.#serveMetrics(version, runtime, swarm);
    await this.#api.start();
    this.#archive?.start();
    await swarm.resume();
    const pruning = {
      ...parts,
      disk,
      swarm,
      builds,
      tasks: backend.tasks,
      events: this.#api.events,
    };
    this.#autoPrune = startAutoPrune(this.#flags, pruning);
  }

  async #serveMetrics(
    version: string,
    runtime: ContainerdRuntime,
    swarm: SwarmBackend,
  ): Promise<void> {
    const address = this.#flags.metricsAddr;
    if (address === undefined) return;
    const { serveMetrics } = await import('../metrics/metrics.ts');
    this.#stopMetrics = await serveMetrics({ address, version }, { ...this.#deps, runtime, swarm });
  }

  readonly #calls: Handlers<typeof AgentService> = {
    watchEvents: (request, { signal }) => {
      const hub = must(this.#api, 'the API starts before the agent').events;
      return serveNodeEvents({ hub, clock: this.#deps.clock }, request, signal);
    },
  };

  #readMachine(version: string): Promise<EngineInfo> {
    const { clock, random } = this.#deps;
    const { dataRoot, execRoot, registries } = this.#flags;
    return readMachine(
      {
        idPath: pathsOf(dataRoot, execRoot).daemonId,
        dataRoot,
        version,
        gitCommit: '',
        labels: this.#flags.labels,
        debug: this.#flags.logLevel === 'debug',
        startedAtMs: clock.now(),
        warnings: [],
        registries,
        defaults: this.#flags.defaults,
      },
      random,
    );
  }

  #withWarnings(machine: EngineInfo): EngineInfo {
    const problems = [
      ...this.#deps.conditions.all.map(({ message }) => message),
      this.#blockConflict,
    ];
    const warnings = [
      ...problems.flatMap((problem) => (problem === '' ? [] : `WARNING: ${problem}`)),
      ...(this.#localNetworks?.warnings ?? []),
      ...(this.#swarm?.membership().warnings ?? []),
    ];
    return { ...machine, warnings };
  }

  async #openStandalone(
    runtime: ContainerdRuntime,
    volumes: LocalVolumes,
  ): Promise<Pick<ContainerParts, 'standalone' | 'bridges'>> {
    const options = { dataRoot: this.#flags.dataRoot, netnsDirectory, namespacePrefix };
    const isUp = (id: string): boolean => this.#standalone?.presence.isUp(id) ?? true;
    const bridges = await openBridges(options, { ...this.#deps, isUp });
    this.#bridges = bridges;
    await updateLocalBlock(options.dataRoot, this.#deps);
    this.#standalone = await Standalone.open(
      { ...options, nodeHostname: hostname },
      { ...this.#deps, runtime, volumes, bridges },
    );
    return { standalone: this.#standalone, bridges };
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
    await this.#stopMetrics?.();
    await this.#api?.stop();
    await this.#localRegistry?.close();
    this.#archive?.detach();
    await this.#swarm?.stop();
    await this.#localNetworks?.close();
    await this.#standalone?.stop();
    await this.#bridges?.stop();
    await this.#unmounter?.stop();
    if (containersEndWithinMs !== undefined && this.#runtime !== undefined) {
      const options = { limitMs: containersEndWithinMs, graceMs: (id: string) => graces.get(id) };
      await stopContainers(options, { runtime: this.#runtime, log: this.#deps.log });
      await endResolverProcess(resolverFiles(this.#flags.execRoot), this.#deps.clock);
    }
    await this.#archive?.stop(containersEndWithinMs !== undefined);
    await this.#runtime?.close();
    await this.#deps.disk.stop();
  }

  /** The stop grace period of each container, by id. */
  #stopGracePeriods(): ReadonlyMap<string, number> {
    const graces = new Map<string, number>();
    for (const { containerId, task } of this.#swarm?.node?.agent.tasks() ?? []) {
      graces.set(containerId, stopGraceMs(task.spec));
    }
    for (const id of this.#standalone?.presence.ids() ?? []) {
      graces.set(id, this.#standalone?.find(id)?.stopGraceMs ?? stopGraceMs(undefined));
    }
    return graces;
  }
}

function labelsOf(labels: readonly string[]): Record<string, string> {
  return Object.fromEntries(
    labels.map((label) => [
      label.slice(0, label.indexOf('=')),
      label.slice(label.indexOf('=') + 1),
    ]),
  );
}

interface ContainerParts extends SharedDeps {
  readonly runtime: ContainerdRuntime;
  readonly standalone: Standalone;
  readonly bridges: Bridges;
  readonly localRegistry: LocalRegistry;
}

function openBuilds(flags: Flags, parts: ContainerParts): Builds {
  const { images, imageTransfers } = parts.runtime;
  const builds = new Builds(
    { ...flags, platform: nodePlatform(process.arch), cgroupRoot: '/sys/fs/cgroup' },
    { ...parts, images, download: imageTransfers.download, startProgram },
  );
  void builds.sweep();
  return builds;
}

function makeBackend(
  swarm: SwarmBackend,
  parts: ContainerParts,
  machine: () => EngineInfo,
  volumes: LocalVolumes,
  localNetworks: LocalNetworks,
  builds: Builds,
): Backend {
  const { runtime, standalone, bridges, localRegistry, clock, random, log } = parts;
  const tasks = (): readonly Task[] => swarm.node?.agent.tasks().map(({ task }) => task) ?? [];
  return {
    swarm,
    runtime,
    containers: new NodeContainers({
      clock,
      random,
      log,
      runtime,
      runCommand,
      readKernelFile,
      holdVolumes: (names) => volumes.hold(names),
      own: standalone,
    }),
    standalone,
    bridges,
    registries: runtime.registries,
    imageTransfers: runtime.imageTransfers,
    localRegistry,
    builds,
    attachments: {
      attach: (request) => attachmentsOf(swarm).attach(request),
      detach: (id) => attachmentsOf(swarm).detach(id),
    },
    events: () => swarm.node?.localManager?.manager.events,
    agentOf: (nodeId) => swarm.manager().agentOf(nodeId),
    networks: { verifications: (networkId, signal) => verificationsOf(swarm, networkId, signal) },
    resolveImage: async (name, signal) => swarm.node?.images.resolve(name, signal),
    findUnusedImages: (images, signal) => findUnused(swarm, images, signal),
    gatewayTable: () => swarm.node?.agent.tables.tables().find(({ gateway }) => gateway),
    requesterOf,
    tasks,
    agentStatus: (id) => {
      const around = swarm.node?.agent.containerStatus(id);
      const own = standalone.find(id);
      return {
        health: own === undefined ? around?.health : standalone.health(id),
        network: around?.network ?? localNetworks.networkStatus(id),
        ...(own === undefined ? {} : { standalone: own, bridges: bridgesOf(own, bridges) }),
      };
    },
    machine,
    bridge: () => bridgeAddressesOf(machine().dataRoot, parts),
    volumes: async (): Promise<readonly VolumeInfo[]> =>
      (await volumes.list()).map((volume) => ({ ...volume, driver: 'local' })),
    localVolumes: volumes,
    volumeArchives: new VolumeArchives({ volumes, runtime, tasks, sync: syncFileSystem }),
  };
}

async function bridgeAddressesOf(
  dataRoot: string,
  deps: SharedDeps,
): Promise<BridgeAddresses | undefined> {
  const subnet = (await savedLocalBlock(dataRoot)) ?? (await loadLocalBlock(dataRoot, deps));
  if (subnet === undefined) return undefined;
  const { bridge } = deps.defaults.addressing;
  return { subnet, gateway: bridge?.subnet === subnet ? bridge.gateway : hostAddress };
}

async function verificationsOf(
  swarm: SwarmBackend,
  networkId: string,
  signal: AbortSignal,
): Promise<VerificationsResponse> {
  // Throws the appropriate error on a worker and outside a swarm.
  swarm.control();
  const node = must(swarm.node, 'a node with a control service is in a swarm');
  return node.verifications(networkId, signal);
}

function attachmentsOf(swarm: SwarmBackend): NetworkAttachments {
  if (swarm.node !== undefined) return swarm.node.attachments;
  throw new ShoalError(
    'unavailable',
    'this node is not part of a swarm: there are no networks to connect to',
  );
}
