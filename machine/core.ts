/**
 * The part of a machine that runs containers: its networks, volumes and files. It reaches the host
 * only through `deps`, so tests open it on a fake runtime, a model kernel and a disk in memory.
 */

import { syncFileSystem } from '#lib/files/sync';
import type { Task } from '#proto/gen/swarm';
import { NodeContainers } from './containers/containers.ts';
import { DefaultUserns } from './containers/default-userns.ts';
import type { DefaultsDeps } from './containers/defaults.ts';
import type { MountParts } from './containers/mounts.ts';
import { type BridgeStatus, bridgesOf } from './containers/standalone/on-bridges.ts';
import { Standalone } from './containers/standalone/standalone.ts';
import type { StandaloneRecord } from './containers/standalone/types.ts';
import { TaskFiles, type TaskFilesDeps } from './containers/task-files.ts';
import type { EdgeProxy } from './edge/types.ts';
import type { FloatingHost } from './floating/types.ts';
import { ImageGate, type ImageGateDeps } from './images/signatures/gate.ts';
import type { ContainerStatus } from './network/attachment/container-status.ts';
import type { NetworksDeps, NetworksOptions } from './network/attachment/networks-deps.ts';
import { Networks } from './network/networks.ts';
import type { Runtime } from './runtime/types.ts';
import { CopyExpiry } from './volumes/anonymous/expiry.ts';
import { PluginVolumes, type PluginVolumesDeps } from './volumes/plugins/plugin-volumes.ts';
import { VolumeUnmounter } from './volumes/unmounter.ts';
import { VolumeArchives } from './volumes/volume-archives.ts';
import { LocalVolumes } from './volumes/volumes.ts';
import { Fences } from './volumes/work/fences.ts';
import type { VolumeTools } from './volumes/work/types.ts';
import { VolumeWork } from './volumes/work/volume-work.ts';

export interface MachineCoreOptions extends NetworksOptions {
  /** The API's socket, which containers get when they mount Docker's. */
  readonly apiSocket: string;
}

export interface MachineCoreDeps
  extends Omit<NetworksDeps, 'presence' | 'defaults'>,
    DefaultsDeps,
    Pick<ImageGateDeps, 'verifier'>,
    Pick<MountParts, 'refuseDockerUsers'>,
    Pick<TaskFilesDeps, 'readMark'>,
    Partial<Pick<PluginVolumesDeps, 'pluginHost' | 'pluginSource'>>,
    VolumeTools {
  readonly edgeProxy: EdgeProxy;
  readonly floating: FloatingHost;
  hostname(): string;
  /** Reads a file in /proc or of a cgroup; empty if it does not exist. */
  readKernelFile(path: string): string;
}

/** What the machine knows about a container but the runtime does not. */
export interface MachineContainerStatus extends ContainerStatus {
  /** Set for standalone containers, which do not belong to a task. */
  readonly standalone?: StandaloneRecord;
  /** The bridge networks of a standalone container. */
  readonly bridges?: readonly BridgeStatus[];
}

export interface MachineCore {
  readonly runtime: Runtime;
  readonly networks: Networks;
  /** Serves the routes of a swarm. It runs only while there are some. */
  readonly edgeProxy: EdgeProxy;
  readonly floating: FloatingHost;
  readonly volumes: LocalVolumes;
  /** Undefined on a machine without a `pluginHost`. */
  readonly pluginVolumes: PluginVolumes | undefined;
  readonly volumeArchives: VolumeArchives;
  /** The node's part of moves, restores and backups. */
  readonly volumeWork: VolumeWork;
  /** All containers, those of tasks included. */
  readonly containers: NodeContainers;
  /** The containers of `docker run`. */
  readonly standalone: Standalone;
  readonly taskFiles: TaskFiles;
  /** Admits the image of each new container. */
  readonly imageGate: ImageGate;
  readonly defaultUserns: DefaultUserns;
  /** The tasks that run their containers here, with the status that this node has seen last. */
  tasks(): readonly Task[];
  containerStatus(id: string): MachineContainerStatus;
  /** Stops managing the machine; containers keep running. The caller closes `runtime` last. */
  stop(): Promise<void>;
}

/** Finds the containers of an earlier run. Their networks wait for `join` or `leave`. */
export async function openMachineCore(
  options: MachineCoreOptions,
  deps: MachineCoreDeps,
): Promise<MachineCore> {
  const { dataRoot, execRoot, apiSocket, netnsDirectory, namespacePrefix } = options;
  const directory = `${dataRoot}/volumes`;
  // The fences must be known before any container starts.
  const fences = await Fences.open(directory, deps);
  const volumes = new LocalVolumes({ directory, apiSocket }, { ...deps, fences });
  const volumeWork = await VolumeWork.open({ ...deps, fences, volumes });
  const places = { dataRoot, execRoot, netnsDirectory, namespacePrefix };
  const { pluginHost } = deps;
  const pluginVolumes =
    pluginHost && (await PluginVolumes.open(options, { ...deps, pluginHost, volumes }));
  let loaded: Standalone | undefined;
  const networks = await Networks.open(places, { ...deps, presence: () => loaded?.presence });
  const imageGate = await ImageGate.open(dataRoot, { ...deps, images: deps.runtime.images });
  deps.runtime.images.needsSignature = (name: string): boolean => imageGate.covers(name);
  const rules = { imageGate, defaultUserns: await DefaultUserns.open(dataRoot, deps) };
  const all = { ...deps, ...rules, volumes, pluginVolumes, networks, bridges: networks.bridges };
  const standalone = await Standalone.open({ ...places, nodeHostname: deps.hostname }, all);
  loaded = standalone;
  const unmounter = new VolumeUnmounter(all);
  unmounter.start();
  const expiry = new CopyExpiry(all);
  expiry.start();
  const tasks = (): readonly Task[] =>
    networks.swarm?.tasks().map(({ task, status }) => ({ ...task, status })) ?? [];
  const holdVolumes = (names: readonly string[]) => volumes.hold(names);
  return {
    ...{ runtime: deps.runtime, edgeProxy: deps.edgeProxy, networks, volumes, standalone, tasks },
    floating: deps.floating,
    volumeWork,
    pluginVolumes,
    ...rules,
    volumeArchives: new VolumeArchives({ ...all, tasks, sync: syncFileSystem }),
    containers: new NodeContainers({ ...all, holdVolumes, own: standalone }),
    taskFiles: new TaskFiles(options, { ...all, volumeWork }),
    containerStatus: (id) => {
      const network = networks.status(id);
      const record = standalone.find(id);
      if (record === undefined) return { network, health: networks.swarm?.health(id) };
      const bridges = bridgesOf(record, networks.bridges);
      return { network, health: standalone.health(id), standalone: record, bridges };
    },
    stop: async () => {
      await volumeWork.stop();
      await standalone.stop();
      await deps.edgeProxy.close();
      await networks.close();
      await unmounter.stop();
      await expiry.stop();
      await pluginVolumes?.stop();
    },
  };
}
