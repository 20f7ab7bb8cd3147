/**
 * The container runtime of a node. It uses the containerd at a given socket or starts a private
 * one. Containers do not depend on this process: they keep running when it exits or is killed, and
 * the next process finds them.
 */

import { setMaxListeners } from 'node:events';
import { mkdir } from 'node:fs/promises';
import { arch, hostname } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import type { Clock } from '#lib/clock';
import { systemDisks } from '#lib/disk/space';
import { explain, ShoalError, unlessCode } from '#lib/errors';
import type { Logger } from '#lib/log';
import { type Environment, smallJob } from '#lib/process/start';
import { parentOf, runsInstalledProgram } from '#lib/process-identity';
import { askVersion, ProgramFinder } from '#lib/program-finder';
import type { Random } from '#lib/random';
import { createNamespace } from '#proto/gen/containerd/namespaces';
import type { NodeGpus } from '#proto/gen/swarm';
import type { NodeConditions } from '../conditions/node-conditions.ts';
import { Connection, callOptions } from '../containerd-client/connection.ts';
import { EventFeed } from '../containerd-client/event-feed.ts';
import { type AdoptImage, adoptImage } from '../images/adopt.ts';
import { ContainerdContent } from '../images/content/content.ts';
import type { ImageContent } from '../images/content/types.ts';
import type { ImageStore } from '../images/image-store.ts';
import { ContainerdImages } from '../images/images.ts';
import { LayerFiles } from '../images/layer-files.ts';
import { LayerSyncs } from '../images/layer-syncs.ts';
import { NodeLogins } from '../images/registry-client/node-logins.ts';
import { nodePlatform, type Platform } from '../images/registry-client/platform.ts';
import { RegistryQueries } from '../images/registry-client/queries.ts';
import { RateLimits } from '../images/registry-client/rate-limits.ts';
import { helperRunner } from '../images/registry-client/run-helper.ts';
import { type RegistrySettings, registrySettings } from '../images/registry-client/settings.ts';
import { RegistryCircuitBreaker } from '../images/registry-client/transport/circuit-breaker.ts';
import { type Fetch, RegistryClient } from '../images/registry-client/transport/http.ts';
import { LookupLimiter } from '../images/registry-client/transport/lookup.ts';
import { withRetries } from '../images/registry-client/transport/retry.ts';
import { createImageTransfers, type ImageTransfers } from '../images/transfer/transfers.ts';
import type { Images } from '../images/types.ts';
import { ImageViews } from '../images/view.ts';
import { type ForwardersDeps, LogForwarders } from '../logs/drivers/forwarders.ts';
import { sharedLookup } from '../logs/drivers/links/shared-lookup.ts';
import { NodeLogHistory } from '../logs/history/history.ts';
import { type LogLimits, logLimits } from '../logs/limits.ts';
import { LogCollector, watchFolder } from '../logs/log-collector.ts';
import { RemovedLogs } from '../logs/removed-logs.ts';
import { readCdiCatalog } from '../oci/cdi.ts';
import { describeGpus } from '../oci/gpus.ts';
import { findNvidiaHook } from '../oci/run-spec.ts';
import { cdiDirectories } from '../runtime/access.ts';
import { noRuntimeSettings, type RuntimeSettings } from '../runtime/oci-runtimes.ts';
import type { Containers, Runtime, RuntimeEvent, RuntimeFeatures } from '../runtime/types.ts';
import { loadWithParser } from './apparmor.ts';
import { ContainerdContainers } from './containers/containers.ts';
import { ImageMounts } from './containers/image-mounts.ts';
import { findLogOrigin } from './containers/log-origin.ts';
import { ImageUsers } from './containers/users.ts';
import { PrivateContainerd } from './daemon/daemon.ts';
import { type NodeProbe, probeNode } from './probe.ts';
import type { NodeRuntimes } from './runtimes/node-runtimes.ts';
import { openRuntimes } from './runtimes/open.ts';
import { findShims, type Shim } from './shims/find-shims.ts';
import { Launcher } from './shims/launcher.ts';
import { ShimExits } from './shims/shim-exits.ts';
import { ShimGroups, type ShimGroupsDeps } from './shims/shim-groups.ts';
import { askShim, ShimWatch } from './shims/shim-watch.ts';
import { endStrayShims } from './shims/stray-shims.ts';
import { ImageOwners } from './userns/image-owners.ts';
import { MappedMounts } from './userns/mapped-mounts.ts';

/** Enough for the exit and the restart of every container of a node. */
const earlyEventsMax = 10_000;

const versionWaitMsMax = 5_000;
/** containerd's namespace for our images and containers. */
export const namespace = 'shoal';
/** Plugins have their own, so that they count neither as containers nor as images. */
const pluginNamespace = 'shoal-plugins';
const scriptsIn = (dataRoot: string): string => join(dataRoot, 'runtimes');
const mountFolderIn = (execRoot: string): string => join(execRoot, 'image-mounts');

export interface ContainerdRuntimeOptions {
  /** For data that survives a reboot: images, logs. */
  readonly dataRoot: string;
  /** For data that need not survive a reboot: sockets, pid files. */
  readonly execRoot: string;
  /** The socket of an existing containerd; undefined starts a private one. */
  readonly socketPath?: string | undefined;
  /** The program of the private containerd; `containerd` by default. */
  readonly containerdBinary?: string;
  /** The parent cgroup of the containers: `/shoal` by default. */
  readonly cgroupParent?: string;
  readonly registries?: Partial<RegistrySettings>;
  readonly logLimits?: LogLimits;
  readonly runtimes?: RuntimeSettings;
}

export interface ContainerdRuntimeDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly conditions?: Pick<NodeConditions, 'set' | 'expect'>;
  /** The daemon's. Its PATH has the runtimes. */
  readonly environment?: Environment;
}

/** What plugins use of the runtime. */
export interface PluginHost extends Pick<NodeProbe, 'info' | 'cgroups'> {
  /** To the namespace of plugins. It is opened at the first call. */
  readonly connection: () => Connection;
  readonly registries: {
    readonly settings: RegistrySettings;
    readonly fetch: Fetch;
    readonly platform: Platform;
  };
  readonly cgroupParent: string;
  /** Aborts when the runtime is closed. */
  readonly signal: AbortSignal;
}

/** What `open` has set up and found out before it creates the runtime. */
interface OpenedDeps extends ContainerdRuntimeDeps, NodeProbe {
  readonly connection: Connection;
  readonly socketPath: string;
  readonly shims: ShimExits;
  readonly daemon: PrivateContainerd | undefined;
  readonly snapshotter: string;
  readonly platform: Platform;
  readonly stopping: AbortController;
}

export class ContainerdRuntime implements Runtime {
  readonly images: Images;
  /** For the removal of unused images. */
  readonly imageStore: ImageStore;
  readonly content: ImageContent;
  readonly imageTransfers: ImageTransfers;
  /** Loads an image of a Docker Engine in a takeover. */
  readonly adoptImage: AdoptImage;
  readonly containers: Containers;
  readonly registries: RegistryQueries;
  readonly features: RuntimeFeatures;
  readonly ociRuntimes: NodeRuntimes;
  readonly pluginHost: PluginHost;
  /** The private containerd; undefined when a socket was given. */
  readonly daemon: PrivateContainerd | undefined;
  readonly #client: RegistryClient;
  readonly #logs: LogCollector;
  readonly #forwarders: LogForwarders;
  readonly #containers: ContainerdContainers;
  readonly #shimGroups: ShimGroups;
  readonly #shimWatch: ShimWatch;
  readonly #views: ImageViews;
  readonly #mappedMounts: MappedMounts;
  readonly logHistory: NodeLogHistory;
  readonly #runc: ProgramFinder<string>;
  readonly #deps: OpenedDeps;
  readonly #listeners = new Set<(event: RuntimeEvent) => void>();
  #pluginConnection: Connection | undefined;
  #loops: readonly (Promise<unknown> | undefined)[] = [];
  /** Undefined once they were taken. */
  #earlyEvents: RuntimeEvent[] | undefined = [];

  private constructor(options: ContainerdRuntimeOptions, deps: OpenedDeps) {
    const { dataRoot, execRoot, cgroupParent = '/shoal', runtimes = noRuntimeSettings } = options;
    const { snapshotter, platform, info, warnings } = deps;
    const { signal } = deps.stopping;
    this.#deps = deps;
    this.daemon = deps.daemon;
    this.features = { ...info, hasAppArmor: info.appArmorProfile !== undefined, warnings };
    const searchPath = deps.environment?.PATH ?? '/usr/local/bin:/usr/sbin:/usr/bin';
    this.#runc = findRunc(searchPath);
    const trialPlace = { folder: scriptsIn(dataRoot), cgroupParent, info };
    this.ociRuntimes = openRuntimes(runtimes, trialPlace, { ...deps, searchPath });
    this.#shimGroups = openShimGroups(options, { ...deps, runtimes: this.ociRuntimes });
    this.#shimWatch = openShimWatch(deps);

    this.#mappedMounts = new MappedMounts(join(execRoot, 'user-namespaces'), deps.logger);
    const registries = registrySettings(options.registries);
    this.#client = new RegistryClient(registries);
    const { fetch } = this.#client;
    const { clock } = deps;
    const logins = new NodeLogins(registries.credentialHelpers, { clock, run: helperRunner() });
    const breaker = new RegistryCircuitBreaker(fetch, clock);
    const registryAccess = { clock, fetch, breaker, logins, limits: new RateLimits(clock) };
    this.registries = new RegistryQueries(registries, registryAccess);
    this.pluginHost = {
      ...{ info, cgroups: deps.cgroups, cgroupParent, signal },
      connection: () => this.#connectPlugins(),
      registries: { settings: registries, fetch: withRetries(fetch, clock), platform },
    };

    const views = new ImageViews({ snapshotter, mountFolder: mountFolderIn(execRoot) }, deps);
    this.#views = views;
    const users = new ImageUsers(views);
    const layerFiles = new LayerFiles({ ...deps, onRepaired: () => users.forget() });
    const layerSyncs = new LayerSyncs({ ...deps, layerFiles }, signal);
    const images = new ContainerdImages(
      { platform, snapshotter, registries },
      { ...deps, ...registryAccess, views, users, layerFiles, layerSyncs },
    );
    const { store, layerChecks } = images;
    const imageDeps = { ...deps, store, views, layerFiles, layerSyncs, layerChecks };
    this.images = images;
    this.imageStore = store;
    this.content = new ContainerdContent(imageDeps);
    this.adoptImage = (...call) => adoptImage(imageDeps, ...call);
    this.imageTransfers = createImageTransfers(registries, { ...imageDeps, fetch });

    const logs = new LogCollector(
      { root: join(dataRoot, 'container-logs'), limits: options.logLimits ?? logLimits },
      { ...deps, watchFolder },
    );
    const originOf = (id: string) => findLogOrigin(id, deps.connection, hostname());
    this.#logs = logs;
    const removedLogs: RemovedLogs = new RemovedLogs(
      { ...deps, logs, shelve: (id, owner) => this.logHistory.shelve(id, owner) },
      signal,
    );
    this.logHistory = new NodeLogHistory({
      ...{ clock, logger: deps.logger, disks: systemDisks, logs, removedLogs },
      owners: () => this.#containers.logOwners(),
    });
    this.#forwarders = createForwarders({ ...deps, logs, originOf }, signal);

    const containersDeps = {
      ...imageDeps,
      users,
      runtimes: this.ociRuntimes,
      shimGroups: this.#shimGroups,
      mappedMounts: this.#mappedMounts,
      owners: new ImageOwners(views),
      imageMounts: new ImageMounts({ snapshotter }, imageDeps),
      logs,
      removedLogs,
      forwarders: this.#forwarders,
      originOf,
      emit: (event: RuntimeEvent) => this.emit(event),
    };
    const bundles = deps.daemon && {
      bundles: join(deps.daemon.paths.bundles, namespace),
      address: deps.socketPath,
      namespace,
    };
    const places = { snapshotter, cgroupParent, execRoot, bundles };
    this.#containers = new ContainerdContainers(places, containersDeps, signal);
    this.containers = this.#containers;
  }

  /** Resolves when the runtime can run containers. Errors: failed_precondition, unavailable. */
  static async open(
    options: ContainerdRuntimeOptions,
    deps: ContainerdRuntimeDeps,
  ): Promise<ContainerdRuntime> {
    const stopping = new AbortController();
    // Every running container adds a listener, so many listeners are not a leak.
    setMaxListeners(0, stopping.signal);
    const shims = new ShimExits({ ...deps, findShims: () => findShims(socketPath, namespace) });
    const daemonDeps = {
      ...deps,
      beforeStart: (): Promise<void> => shims.ask(),
      findShims: (): Promise<readonly Shim[]> => findShims(socketPath),
    };
    const binary = options.containerdBinary ?? 'containerd';
    const daemon =
      options.socketPath === undefined
        ? new PrivateContainerd({ ...options, binary }, daemonDeps)
        : undefined;
    const socketPath = options.socketPath ?? daemon?.paths.socket ?? '';
    const lastSnapshotter = await ensureDaemon(daemon, deps.logger, stopping.signal);
    const isWaiting = lastSnapshotter !== undefined;
    const connection = new Connection({ socketPath, namespace });
    try {
      if (!isWaiting) await ensureNamespace(connection);
      const snapshotter = lastSnapshotter ?? (await chooseSnapshotter(connection));
      const platform = nodePlatform(arch());
      const node = await probeNode(platform.architecture, '/', loadWithParser);
      for (const warning of node.warnings) deps.logger.warn(warning);
      await mkdir(mountFolderIn(options.execRoot), { recursive: true, mode: 0o700 });
      const opened = { connection, socketPath, shims, daemon, snapshotter, platform, stopping };
      const runtime = new ContainerdRuntime(options, { ...deps, ...node, ...opened });
      await runtime.#start(isWaiting);
      return runtime;
    } catch (error) {
      stopping.abort(new ShoalError('cancelled', 'the container runtime was not opened'));
      connection.close();
      throw error;
    }
  }

  /** `isWaiting` says that containerd does not run yet. */
  async #start(isWaiting: boolean): Promise<void> {
    const { signal } = this.#deps.stopping;
    const containers = this.#containers;
    if (!isWaiting) await this.imageStore.abandonedLeases.find();
    await this.#mappedMounts.releaseAll();
    await this.logHistory.load();
    // Start this before `reconcile`, which waits for the remaining log of ended containers.
    const copyingLogs = this.#logs.run(signal);
    if (!isWaiting) {
      await containers.reconcile();
      await containers.adoptProcesses();
    }
    const feed = new EventFeed(this.#deps, {
      onDelete: (id) => containers.recordDeletion(id),
      onOpen: async () => {
        await containers.reconcile();
        this.emit({ kind: 'reconnected' });
        await this.#removeStrays();
      },
      onOom: (id) => {
        containers.recordOom(id);
        this.emit({ kind: 'oom', id });
      },
    });
    void this.ociRuntimes.look();
    const installing = this.#shimGroups.prepare();
    const watching = [
      feed.run(signal),
      this.#shimWatch.run(signal),
      this.daemon?.supervise(signal),
    ];
    this.#loops = [installing, copyingLogs, this.logHistory.run(signal), ...watching];
  }

  async #removeStrays(): Promise<void> {
    const { logger, socketPath } = this.#deps;
    try {
      for (const { id, pid } of await endStrayShims(socketPath, namespace)) {
        logger.info('ended a shim that containerd had lost', { id, pid });
      }
      await this.#views.removeLeftovers();
    } catch (error) {
      logger.warn('cannot look for lost shims and views', { reason: explain(error) });
    }
  }

  #connectPlugins(): Connection {
    const { socketPath, stopping } = this.#deps;
    stopping.signal.throwIfAborted();
    this.#pluginConnection ??= new Connection({ socketPath, namespace: pluginNamespace });
    return this.#pluginConnection;
  }

  watch(listener: (event: RuntimeEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  takeEarlyEvents(): readonly RuntimeEvent[] {
    const events = this.#earlyEvents ?? [];
    this.#earlyEvents = undefined;
    return events;
  }

  async devices(): Promise<readonly string[]> {
    return [...(await readCdiCatalog(cdiDirectories)).devices.keys()];
  }

  async gpus(): Promise<NodeGpus> {
    return describeGpus(await readCdiCatalog(cdiDirectories), await findNvidiaHook());
  }

  async versions(): Promise<{ containerd: string; runc: string }> {
    const [{ version }, runc = 'unknown'] = await Promise.all([
      this.#deps.connection.clients.version.version({}, callOptions),
      this.#runc.find(),
    ]);
    return { containerd: version.replace(/^v/, '').replace(/~.*$/, ''), runc };
  }

  /** Ends the work of this object. Containers and containerd keep running. */
  async close(): Promise<void> {
    this.#deps.stopping.abort(new ShoalError('cancelled', 'the container runtime was closed'));
    await Promise.all([...this.#loops, this.#forwarders.close(), this.ociRuntimes.settled()]);
    await this.#mappedMounts.releaseAll();
    this.#deps.connection.close();
    this.#pluginConnection?.close();
    await this.#client.close();
  }

  emit(event: RuntimeEvent): void {
    if (event.kind === 'start' || event.kind === 'exit') this.#shimWatch.recordChange();
    if (this.#earlyEvents !== undefined && this.#earlyEvents.length < earlyEventsMax) {
      this.#earlyEvents.push(event);
    }
    for (const listener of [...this.#listeners]) {
      try {
        listener(event);
      } catch (error) {
        const fields = { kind: event.kind, reason: explain(error) };
        this.#deps.logger.error('runtime event listener failed', fields);
      }
    }
  }
}

/**
 * Starts the private containerd. If its disk or a downgrade prevents that, returns the snapshotter
 * that it used last: the runtime then opens without it, and `supervise` starts it when it can.
 */
async function ensureDaemon(
  daemon: PrivateContainerd | undefined,
  logger: Logger,
  signal: AbortSignal,
): Promise<string | undefined> {
  try {
    await daemon?.ensure(signal);
    return undefined;
  } catch (error) {
    const snapshotter = await daemon?.snapshotterIfWaiting();
    if (snapshotter === undefined) throw error;
    logger.error('containerd cannot start yet', { reason: explain(error) });
    return snapshotter;
  }
}

function openShimGroups(
  { dataRoot, execRoot }: ContainerdRuntimeOptions,
  deps: Pick<ShimGroupsDeps, 'clock' | 'logger' | 'runtimes'>,
): ShimGroups {
  const answers = join(execRoot, 'shim-answers');
  const launcher = new Launcher({ scripts: scriptsIn(dataRoot), answers, namespace });
  return new ShimGroups({ ...deps, launcher, parentOf, runsInstalledProgram });
}

function openShimWatch(deps: OpenedDeps): ShimWatch {
  const find = (): Promise<readonly Shim[]> => findShims(deps.socketPath, namespace);
  return new ShimWatch({ ...deps, findShims: find, ask: askShim });
}

const journalSocket = '/run/systemd/journal/socket';

function createForwarders(
  deps: Omit<ForwardersDeps, 'lookup' | 'journalSocket'>,
  signal: AbortSignal,
): LogForwarders {
  // A name server that is away blocks at most one thread.
  const lookup = sharedLookup(new LookupLimiter(1).lookup(() => signal));
  return new LogForwarders({ ...deps, lookup, journalSocket });
}

async function ensureNamespace(connection: Connection): Promise<void> {
  const request = { namespace: createNamespace({ name: connection.namespace, labels: {} }) };
  await unlessCode(connection.clients.namespaces.create(request, callOptions), 'already_exists');
}

/** Overlayfs does not work on top of overlayfs; `native` copies files and works everywhere. */
async function chooseSnapshotter(connection: Connection): Promise<string> {
  const filters = ['type==io.containerd.snapshotter.v1'];
  const { plugins } = await connection.clients.introspection.plugins({ filters }, callOptions);
  const usable = plugins.filter((plugin) => plugin.initErr === undefined).map(({ id }) => id);
  const chosen = ['overlayfs', 'native'].find((id) => usable.includes(id));
  if (chosen !== undefined) return chosen;
  throw new ShoalError('failed_precondition', 'containerd has no usable snapshotter');
}

/** Asks again only when the program has changed, because some clients call `info` very often. */
function findRunc(searchPath: string): ProgramFinder<string> {
  const paths = searchPath.split(delimiter).map((folder) => resolve(folder, 'runc'));
  const options = { ...smallJob, deadlineMs: versionWaitMsMax };
  return new ProgramFinder(paths, async (path) => {
    return (await askVersion(['runc', path, '--version'], /version (\S+)/, options)).version;
  });
}
