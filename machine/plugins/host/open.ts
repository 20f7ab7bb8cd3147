/** Opens the plugins of a real node. Without plugins, this reads one directory and starts nothing. */
import { join } from 'node:path';
import type { PluginHost } from '../../containerd/containerd.ts';
import { Plugins, type PluginsDeps } from '../plugins.ts';
import { NodePluginFiles } from './files.ts';
import { PluginMounts } from './mounts.ts';
import { PluginPaths } from './paths.ts';
import { ContainerdRunner } from './runner.ts';

export interface NodePluginsOptions {
  readonly dataRoot: string;
  readonly execRoot: string;
  readonly apiSocket: string;
}

export interface NodePluginsDeps extends Omit<PluginsDeps, 'runner' | 'files'> {
  readonly host: PluginHost;
}

export function openPlugins(options: NodePluginsOptions, deps: NodePluginsDeps): Promise<Plugins> {
  const { apiSocket, dataRoot } = options;
  const paths = new PluginPaths(options);
  const parts = { ...deps, ...deps.host, paths, mounts: new PluginMounts(deps) };
  const { cgroupParent } = deps.host;
  const volumes = join(dataRoot, 'volumes');
  const runner = new ContainerdRunner({ apiSocket, volumes, cgroupParent }, parts);
  return Plugins.open(paths, { ...deps, runner, files: new NodePluginFiles(parts) });
}
