/**
 * The container runtime of a node. It uses the containerd at a given socket or starts a private
 * one. Containers do not depend on this process: they keep running when it exits or is killed, and
 * the next process finds them.
 */
import { execFile } from 'node:child_process';
import { setMaxListeners } from 'node:events';
import { mkdir } from 'node:fs/promises';
import { arch, hostname } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Clock } from '#lib/clock';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import { createNamespace } from '#proto/gen/containerd/namespaces';
import { ContainerdContent } from '../images/content/content.ts';
import type { ImageContent } from '../images/content/types.ts';
import type { ImageStore } from '../images/image-store.ts';
import { ContainerdImages } from '../images/images.ts';
import { LayerFiles } from '../images/layer-files.ts';
import { nodePlatform } from '../images/registry-client/platform.ts';
import { RegistryQueries } from '../images/registry-client/queries.ts';
import { type RegistrySettings, registrySettings } from '../images/registry-client/settings.ts';
import { RegistryCircuitBreaker } from '../images/registry-client/transport/circuit-breaker.ts';
import { RegistryClient } from '../images/registry-client/transport/http.ts';
import { LookupLimiter } from '../images/registry-client/transport/lookup.ts';
import { createImageTransfers, type ImageTransfers } from '../images/transfer/transfers.ts';
import { ImageViews } from '../images/view.ts';
import { type ForwardersDeps, LogForwarders } from '../logs/drivers/forwarders.ts';
import { sharedLookup } from '../logs/drivers/links/shared-lookup.ts';
import { findLogOrigin } from '../logs/drivers/origin.ts';
import { type LogLimits, logLimits } from '../logs/limits.ts';
import { LogCollector, watchFolder } from '../logs/log-collector.ts';
import { RemovedLogs } from '../logs/removed-logs.ts';
import { readCdiCatalog } from '../oci/cdi.ts';
import { cdiDirectories } from '../runtime/access.ts';
import type {
  Containers,
  Images,
  Registries,
  Runtime,
  RuntimeEvent,
  RuntimeFeatures,
} from '../runtime/types.ts';
import { loadWithParser } from './apparmor.ts';
import { Connection, callOptions } from './connection.ts';
import { ContainerdContainers } from './containers/containers.ts';
import { ImageMounts } from './containers/image-mounts.ts';
import { ImageUsers } from './containers/users.ts';
import { PrivateContainerd, type PrivateContainerdDeps } from './daemon/daemon.ts';
import { EventFeed, type EventFeedListener } from './event-feed.ts';
import { probeNode } from './probe.ts';
import { findShims } from './shims/find-shims.ts';
import { ShimExits } from './shims/shim-exits.ts';

/** Enough for the exit and the restart of every container of a node. */
const earlyEventsMax = 10_000;

const run = promisify(execFile);
const versionWaitMsMax = 5_000;
/** containerd's namespace for our images and containers. */
const namespace = 'shoal';
/** Measured: two starts per processor keep a machine busy, four are not faster. */
const startsMax = 8;
const execsMaxDefault = 8;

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
  /** By default `overlayfs` if the node supports it, else `native`. */
  readonly snapshotter?: string;
  readonly logLimits?: LogLimits;
}

export interface ContainerdRuntimeDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

export class ContainerdRuntime implements Runtime {
  readonly images: Images;
  /** For the removal of unused images. */
  readonly imageStore: ImageStore;
  readonly content: ImageContent;
  readonly imageTransfers: ImageTransfers;
  readonly containers: Containers;
  readonly registries: Registries;
  readonly features: RuntimeFeatures;
  /** The private containerd; undefined when a socket was given. */
  readonly daemon: PrivateContainerd | undefined;
  readonly #connection: Connection;
  readonly #client: RegistryClient;
  readonly #forwarders: LogForwarders;
  readonly #deps: ContainerdRuntimeDeps;
  readonly #listeners = new Set<(event: RuntimeEvent) => void>();
  readonly #stopping: AbortController;
  #loops: readonly Promise<void>[] = [];
  /** Undefined once they were taken. */
  #earlyEvents: RuntimeEvent[] | undefined = [];

  private constructor(
    connection: Connection,
    daemon: PrivateContainerd | undefined,
    parts: Parts,
    deps: ContainerdRuntimeDeps,
    stopping: AbortController,
  ) {
    this.#connection = connection;
    this.#deps = deps;
    this.#stopping = stopping;
    this.daemon = daemon;
    this.images = parts.images;
    this.imageStore = parts.images.store;
    this.content = parts.content;
    this.imageTransfers = parts.imageTransfers;
    this.registries = parts.registries;
    this.features = parts.features;
    this.#client = parts.client;
    this.#forwarders = parts.forwarders;
    this.containers = parts.createContainers((event) => this.emit(event));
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
    const beforeStart = (): Promise<void> => shims.ask();
    const daemon =
      options.socketPath === undefined
        ? createDaemon(options, { ...deps, beforeStart })
        : undefined;
    const socketPath = options.socketPath ?? daemon?.paths.socket ?? '';
    const snapshotter = await ensureDaemon(daemon, deps.logger, stopping.signal);
    const isWaiting = snapshotter !== undefined;
    const connection = new Connection({ socketPath, namespace });
    try {
      if (!isWaiting) await ensureNamespace(connection);
      const known = isWaiting ? { snapshotter, ...options } : options;
      const parts = await createParts(known, { ...deps, connection, shims }, stopping.signal);
      const runtime = new ContainerdRuntime(connection, daemon, parts, deps, stopping);
      if (!isWaiting) await runtime.imageStore.abandonedLeases.find();
      // Start this before `reconcile`, which waits for the remaining log of ended containers.
      const copyingLogs = parts.logs.run(stopping.signal);
      if (!isWaiting) await parts.reconcile();
      runtime.#loops = [
        copyingLogs,
        new EventFeed({ ...deps, connection }, parts.feedListener).run(stopping.signal),
        ...(daemon === undefined ? [] : [daemon.supervise(stopping.signal)]),
      ];
      return runtime;
    } catch (error) {
      stopping.abort(new ShoalError('cancelled', 'the container runtime was not opened'));
      connection.close();
      throw error;
    }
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

  async versions(): Promise<{ containerd: string; runc: string }> {
    const [{ version }, runc] = await Promise.all([
      this.#connection.clients.version.version({}, callOptions),
      runcVersion(),
    ]);
    return { containerd: version.replace(/^v/, '').replace(/~.*$/, ''), runc };
  }

  /** Ends the work of this object. Containers and containerd keep running. */
  async close(): Promise<void> {
    this.#stopping.abort(new ShoalError('cancelled', 'the container runtime was closed'));
    await Promise.all([...this.#loops, this.#forwarders.close()]);
    this.#connection.close();
    await this.#client.close();
  }

  emit(event: RuntimeEvent): void {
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

/** The components of a runtime, created before it. */
interface Parts {
  readonly content: ImageContent;
  readonly images: ContainerdImages;
  readonly registries: Registries;
  readonly features: RuntimeFeatures;
  readonly imageTransfers: ImageTransfers;
  readonly client: RegistryClient;
  readonly logs: LogCollector;
  readonly forwarders: LogForwarders;
  readonly feedListener: EventFeedListener;
  createContainers(emit: (event: RuntimeEvent) => void): Containers;
  reconcile(): Promise<void>;
}

function createDaemon(
  options: ContainerdRuntimeOptions,
  deps: PrivateContainerdDeps,
): PrivateContainerd {
  return new PrivateContainerd(
    {
      dataRoot: options.dataRoot,
      execRoot: options.execRoot,
      binary: options.containerdBinary ?? 'containerd',
      logLevel: 'warn',
    },
    deps,
  );
}

/**
 * Starts the private containerd. If only its disk prevents that, returns the snapshotter that it used
 * last: the runtime then opens without it, and `supervise` starts it once the disk takes writes.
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
    const snapshotter = await daemon?.snapshotterIfDiskRefuses();
    if (snapshotter === undefined) throw error;
    logger.error('containerd waits for its disk', { reason: explain(error) });
    return snapshotter;
  }
}

async function createParts(
  options: ContainerdRuntimeOptions,
  deps: ContainerdRuntimeDeps & { readonly connection: Connection; readonly shims: ShimExits },
  signal: AbortSignal,
): Promise<Parts> {
  const { dataRoot, execRoot } = options;
  const platform = nodePlatform(arch());
  const snapshotter = options.snapshotter ?? (await chooseSnapshotter(deps.connection));
  const { info, cgroups, warnings } = await probeNode(platform.architecture, '/', loadWithParser);
  for (const warning of warnings) deps.logger.warn(warning);
  const mountFolder = join(execRoot, 'image-mounts');
  await mkdir(mountFolder, { recursive: true, mode: 0o700 });
  const views = new ImageViews({ snapshotter, mountFolder }, deps);
  const users = new ImageUsers(views);
  const layerFiles = new LayerFiles({ ...deps, onRepaired: () => users.forget() });
  const registries = registrySettings(options.registries);
  const client = new RegistryClient(registries);
  const registryAccess = {
    fetch: client.fetch,
    breaker: new RegistryCircuitBreaker(client.fetch, deps.clock),
  };
  const images = new ContainerdImages(
    { platform, snapshotter, registries },
    { ...deps, ...registryAccess, views, layerFiles },
  );
  const logs = new LogCollector(
    { root: join(dataRoot, 'container-logs'), limits: options.logLimits ?? logLimits },
    { ...deps, watchFolder },
  );
  const originOf = (id: string) => findLogOrigin(id, deps.connection, hostname());
  const forwarders = createForwarders({ ...deps, logs, originOf }, signal);
  const { store } = images;
  const imageDeps = { ...deps, store, views, layerFiles };
  const imageMounts = new ImageMounts({ snapshotter }, imageDeps);
  let emit: (event: RuntimeEvent) => void = () => {};
  const containersDeps = {
    ...imageDeps,
    users,
    imageMounts,
    logs,
    removedLogs: new RemovedLogs({ ...deps, logs }, signal),
    forwarders,
    originOf,
    info,
    cgroups,
    emit: (event: RuntimeEvent) => emit(event),
  };
  const containers = new ContainerdContainers(
    containersOptionsOf(options, snapshotter),
    containersDeps,
    signal,
  );
  return {
    images,
    content: new ContainerdContent({ ...imageDeps, platform, snapshotter }),
    features: { ...info, hasAppArmor: info.appArmorProfile !== undefined, warnings },
    imageTransfers: createImageTransfers(registries, {
      ...imageDeps,
      ...registryAccess,
      platform,
      snapshotter,
    }),
    registries: new RegistryQueries(registries, registryAccess),
    client,
    logs,
    forwarders,
    feedListener: feedListenerOf(containers, containersDeps.emit),
    createContainers: (listener) => {
      emit = listener;
      return containers;
    },
    reconcile: async () => {
      await containers.reconcile();
      await containers.adoptProcesses();
    },
  };
}

function containersOptionsOf(
  options: ContainerdRuntimeOptions,
  snapshotter: string,
): ConstructorParameters<typeof ContainerdContainers>[0] {
  const { execRoot, cgroupParent = '/shoal' } = options;
  return {
    snapshotter,
    cgroupParent,
    // In memory, so that health checks work on a full disk.
    execFolder: join(execRoot, 'exec-output'),
    pipeFolder: join(execRoot, 'process-pipes'),
    rootMountPoint: join(execRoot, 'container-files'),
    sharedMemoryFolder: join(execRoot, 'shared-memory'),
    startsMax,
    execsMax: execsMaxDefault,
  };
}

function feedListenerOf(
  containers: ContainerdContainers,
  emit: (event: RuntimeEvent) => void,
): EventFeedListener {
  return {
    onDelete: (id) => containers.recordDeletion(id),
    onOpen: async () => {
      await containers.reconcile();
      emit({ kind: 'reconnected' });
    },
    onOom: (id) => {
      containers.recordOom(id);
      emit({ kind: 'oom', id });
    },
  };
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
  try {
    await connection.clients.namespaces.create(request, callOptions);
  } catch (error) {
    if (!isShoalError(error, 'already_exists')) throw error;
  }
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

async function runcVersion(): Promise<string> {
  const { stdout } = await run('runc', ['--version'], { timeout: versionWaitMsMax });
  return /runc version (\S+)/.exec(stdout)?.[1] ?? 'unknown';
}
