/**
 * One host, with or without a swarm: its runtime, containers, images, volumes, builds and networks.
 * The daemon opens it once, for both the API and the agent.
 */

import { hostname } from 'node:os';
import { syncFileSystem } from '#lib/files/sync';
import type { Task } from '#proto/gen/swarm';
import { Builds, type BuildsOptions } from './builds/builds.ts';
import type { Environment } from './builds/program.ts';
import type { NodeConditions } from './conditions/node-conditions.ts';
import { ContainerdRuntime, type ContainerdRuntimeOptions } from './containerd/containerd.ts';
import { NodeContainers } from './containers/containers.ts';
import type { NodeDefaults } from './containers/defaults.ts';
import { type BridgeStatus, bridgesOf } from './containers/standalone/on-bridges.ts';
import { Standalone } from './containers/standalone/standalone.ts';
import type { StandaloneRecord } from './containers/standalone/types.ts';
import { TaskFiles } from './containers/task-files.ts';
import { nodePlatform } from './images/registry-client/platform.ts';
import { LocalRegistry } from './images/registry-server/local-registry.ts';
import type { ContainerStatus } from './network/attachment/container-status.ts';
import type { NetworksDeps, NetworksOptions } from './network/attachment/networks-deps.ts';
import { Networks } from './network/networks.ts';
import { VolumeUnmounter } from './volumes/unmounter.ts';
import { VolumeArchives } from './volumes/volume-archives.ts';
import { LocalVolumes } from './volumes/volumes.ts';

export interface MachineOptions
  extends NetworksOptions,
    Omit<BuildsOptions, 'platform' | 'cgroupRoot'> {
  readonly containerd: Omit<ContainerdRuntimeOptions, 'dataRoot' | 'execRoot'>;
  /** The API's socket, which containers get when they mount Docker's. */
  readonly apiSocket: string;
}

export interface MachineDeps extends Omit<NetworksDeps, 'runtime' | 'presence'> {
  readonly conditions: NodeConditions;
  readonly defaults: NodeDefaults;
  /** The daemon's environment, which the programs of builds inherit. */
  readonly environment: Environment;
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

export class Machine {
  readonly runtime: ContainerdRuntime;
  readonly networks: Networks;
  readonly volumes: LocalVolumes;
  readonly volumeArchives: VolumeArchives;
  /** All containers, those of tasks included. */
  readonly containers: NodeContainers;
  /** The containers of `docker run`. */
  readonly standalone: Standalone;
  readonly taskFiles: TaskFiles;
  readonly localRegistry: LocalRegistry;
  readonly builds: Builds;
  readonly #unmounter: VolumeUnmounter;

  /** Finds the containers of an earlier run. Their networks wait for `join` or `leave`. */
  static async open(options: MachineOptions, deps: MachineDeps): Promise<Machine> {
    const { dataRoot, execRoot, apiSocket, netnsDirectory, namespacePrefix } = options;
    const runtime = await ContainerdRuntime.open(
      { ...options.containerd, dataRoot, execRoot },
      { ...deps, logger: deps.log },
    );
    const volumes = new LocalVolumes({ directory: `${dataRoot}/volumes`, apiSocket }, deps);
    const places = { dataRoot, execRoot, netnsDirectory, namespacePrefix };
    let standalone: Standalone | undefined;
    const presence = () => standalone?.presence;
    const networks = await Networks.open(places, { ...deps, runtime, presence });
    standalone = await Standalone.open(
      { ...places, nodeHostname: hostname },
      { ...deps, runtime, volumes, networks, bridges: networks.bridges },
    );
    return new Machine(options, deps, { runtime, volumes, networks, standalone });
  }

  private constructor(
    options: MachineOptions,
    deps: MachineDeps,
    parts: Pick<Machine, 'runtime' | 'volumes' | 'networks' | 'standalone'>,
  ) {
    const { runtime, volumes, networks, standalone } = parts;
    const all = { ...deps, ...parts };
    this.runtime = runtime;
    this.volumes = volumes;
    this.networks = networks;
    this.standalone = standalone;
    this.#unmounter = VolumeUnmounter.start(all);
    const tasks = (): readonly Task[] => this.tasks();
    this.volumeArchives = new VolumeArchives({ ...all, tasks, sync: syncFileSystem });
    const holdVolumes = (names: readonly string[]) => volumes.hold(names);
    this.containers = new NodeContainers({ ...all, holdVolumes, own: standalone });
    this.taskFiles = new TaskFiles(options, all);
    const localRegistry = new LocalRegistry({ ...deps, content: runtime.content });
    this.localRegistry = localRegistry;
    const { images, imageTransfers } = runtime;
    this.builds = new Builds(
      { ...options, platform: nodePlatform(process.arch), cgroupRoot: '/sys/fs/cgroup' },
      { ...all, localRegistry, images, download: imageTransfers.download },
    );
    void this.builds.sweep();
  }

  /** The tasks that run their containers here. */
  tasks(): readonly Task[] {
    return this.networks.swarm?.tasks().map(({ task }) => task) ?? [];
  }

  containerStatus(id: string): MachineContainerStatus {
    const { networks } = this;
    const network = networks.status(id);
    const standalone = this.standalone.find(id);
    if (standalone === undefined) return { network, health: networks.swarm?.health(id) };
    const bridges = bridgesOf(standalone, networks.bridges);
    return { network, health: this.standalone.health(id), standalone, bridges };
  }

  /** Stops managing the machine; containers keep running. The caller closes `runtime` last. */
  async stop(): Promise<void> {
    await this.localRegistry.close();
    await this.standalone.stop();
    await this.networks.close();
    await this.#unmounter.stop();
  }
}
