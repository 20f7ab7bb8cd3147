/**
 * One host, with or without a swarm: its runtime, containers, images, volumes, builds and networks.
 * The daemon opens it once, for both the API and the agent.
 */

import type { Disks } from '#lib/disk/space';
import type { Environment } from '#lib/process/start';
import { Builds, type BuildsOptions } from './builds/builds.ts';
import type { NodeConditions } from './conditions/node-conditions.ts';
import {
  ContainerdRuntime,
  type ContainerdRuntimeOptions,
  namespace,
} from './containerd/containerd.ts';
import type { NodeDefaults } from './containers/defaults.ts';
import {
  type MachineCore,
  type MachineCoreDeps,
  type MachineCoreOptions,
  openMachineCore,
} from './core.ts';
import { nodePlatform } from './images/registry-client/platform.ts';
import { LocalRegistry } from './images/registry-server/local-registry.ts';
import { SignatureVerifier } from './images/signatures/verifier.ts';
import { openPlugins } from './plugins/host/open.ts';
import type { Plugins } from './plugins/plugins.ts';
import { RsyncCopier } from './volumes/copy/rsync-copier.ts';
import { systemPluginHost as pluginHost } from './volumes/plugins/system-host.ts';
import { systemVolumeHost } from './volumes/work/system-host.ts';

export interface MachineOptions
  extends MachineCoreOptions,
    Omit<BuildsOptions, 'platform' | 'cgroupRoot'> {
  readonly containerd: Omit<ContainerdRuntimeOptions, 'dataRoot' | 'execRoot'>;
}

export interface MachineDeps extends Omit<MachineCoreDeps, 'runtime'> {
  readonly conditions: NodeConditions;
  readonly defaults: NodeDefaults;
  readonly disks: Disks;
  /** The daemon's environment, which the programs of builds inherit. */
  readonly environment: Environment;
}

export interface Machine extends MachineCore {
  readonly runtime: ContainerdRuntime;
  readonly localRegistry: LocalRegistry;
  readonly builds: Builds;
  readonly plugins: Plugins;
  readonly verifier: SignatureVerifier;
}

/** Opens the machine's core on containerd, and adds its registry and its builder. */
export async function openMachine(options: MachineOptions, deps: MachineDeps): Promise<Machine> {
  const { dataRoot, execRoot } = options;
  const runtime = await ContainerdRuntime.open(
    { ...options.containerd, dataRoot, execRoot, runtimes: deps.defaults.runtimes },
    { ...deps, logger: deps.log },
  );
  const treeCopier = new RsyncCopier({ directory: `${dataRoot}/volume-copies` }, deps);
  const socketPath = options.containerd.socketPath ?? runtime.daemon?.paths.socket ?? '';
  const volumeHost = systemVolumeHost({ socketPath, namespace });
  // Plugins start first, because containers that restart at boot may need their volumes.
  const plugins = await openPlugins(options, {
    ...deps,
    host: runtime.pluginHost,
    usageOf: (driver) => core.pluginVolumes?.usageOf(driver) ?? { volumes: [], mounted: [] },
  });
  const verifier = new SignatureVerifier({ ...deps, registries: runtime.registries });
  const core: MachineCore = await openMachineCore(options, {
    ...deps,
    runtime,
    treeCopier,
    verifier,
    volumeHost,
    pluginHost,
    pluginSource: plugins,
  });
  const localRegistry = new LocalRegistry({ ...deps, content: runtime.content });
  const { images, imageTransfers } = runtime;
  const builds = new Builds(
    { ...options, platform: nodePlatform(process.arch), cgroupRoot: '/sys/fs/cgroup' },
    { ...deps, ...core, localRegistry, images, download: imageTransfers.download },
  );
  void builds.sweep();
  const stop = async (): Promise<void> => {
    await localRegistry.close();
    await core.stop();
    await plugins.close();
  };
  return { ...core, runtime, localRegistry, builds, plugins, verifier, stop };
}
