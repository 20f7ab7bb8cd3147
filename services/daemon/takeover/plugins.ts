/**
 * Gives Shoal the volume plugins of the Docker Engine beside it, and their volumes. Both systems use
 * a plugin that runs on its own. Of a plugin that Docker runs, Shoal runs a copy.
 */
import { isShoalError } from '#lib/errors';
import { driverKey } from '#machine/volumes/plugins/drivers';
import type { PluginVolumes } from '#machine/volumes/plugins/plugin-volumes';
import type { Client } from '#services/shared/client/client';
import { isTask } from './containers/docker-json.ts';
import { listContainers } from './containers/source.ts';
import { type DockerVolume, isAnonymous, listVolumes } from './docker-volumes.ts';
import type { Progress, UnsharedVolume } from './steps.ts';

export interface DockerPlugin {
  readonly Id: string;
  readonly Name: string;
  readonly Enabled: boolean;
  readonly Config?: { readonly Interface?: { readonly Types?: readonly unknown[] | null } };
}

export interface PluginDeps {
  readonly pluginVolumes: Pick<PluginVolumes, 'share'> | undefined;
  /** Installs a copy of Docker's plugin, once. `hasFiles`: it keeps files in its own directory. */
  adopt(id: string): Promise<{ readonly hasFiles: boolean }>;
}

export async function listPlugins(engine: Pick<Client, 'get'>): Promise<readonly DockerPlugin[]> {
  return (await engine.get<readonly DockerPlugin[] | null>('/plugins')) ?? [];
}

export function isVolumePlugin({ Config }: DockerPlugin): boolean {
  return Config?.Interface?.Types?.includes('docker.volumedriver/1.0') === true;
}

/**
 * The volumes of plugins, without the anonymous ones that Docker removes with their tasks. A moved
 * container has only the name of its anonymous volume, and would get a new one without a record.
 */
async function lastingVolumes(engine: Pick<Client, 'get'>): Promise<readonly DockerVolume[]> {
  const all = (await listVolumes(engine)).volumes.filter(({ Driver }) => Driver !== 'local');
  if (!all.some(({ Name }) => isAnonymous(Name))) return all;
  const standalone = (await listContainers(engine)).filter((container) => !isTask(container));
  const used = new Set(standalone.flatMap(({ Mounts }) => Mounts ?? []).map(({ Name }) => Name));
  return all.filter(({ Name }) => !isAnonymous(Name) || used.has(Name));
}

/** Returns why some volumes could not be shared. A plugin that fails holds up only its volumes. */
export async function sharePlugins(
  engine: Pick<Client, 'get'>,
  deps: PluginDeps,
  progress: Progress,
  signal: AbortSignal,
): Promise<readonly UnsharedVolume[]> {
  const failures = new Map<string, string>();
  const withFiles = new Set<string>();
  for (const { Id, Name } of (await listPlugins(engine)).filter(isVolumePlugin)) {
    try {
      if ((await deps.adopt(Id)).hasFiles) withFiles.add(driverKey(Name));
    } catch (error) {
      signal.throwIfAborted();
      if (!isShoalError(error)) throw error;
      const remedy = `Repair Shoal's copy on this node with "shoal plugin set ${Name}", and try again`;
      failures.set(driverKey(Name), `${error.message}. ${remedy}`);
      progress(`plugin ${Name} does not run in Shoal: ${error.message}`);
    }
  }
  const problems: UnsharedVolume[] = [];
  for (const { Name: name, Driver: driver, Labels, Options } of await lastingVolumes(engine)) {
    signal.throwIfAborted();
    const key = driverKey(driver);
    const request = { name, driver, labels: Labels ?? {}, options: Options ?? {}, ownerTaskId: '' };
    let reason = failures.get(key);
    try {
      if (reason === undefined) await deps.pluginVolumes?.share(request, withFiles.has(key));
    } catch (error) {
      if (!isShoalError(error)) throw error;
      reason = error.message;
      // Each further call would wait for its deadline.
      if (error.code === 'unavailable') failures.set(key, reason);
    }
    if (reason !== undefined) problems.push({ name, problem: `volume ${name}: ${reason}` });
  }
  return problems;
}
