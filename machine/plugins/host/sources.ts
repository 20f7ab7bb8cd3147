/** Looks up the directories and devices of the node that the settings of a plugin name. */
import type { Disk } from '#lib/disk/disk';
import { ShoalError } from '#lib/errors';
import { mapDevices } from '../../oci/device-nodes.ts';
import { dockerVolumes, type NodePaths, resolveNodePath } from '../../volumes/node-paths.ts';
import type { PluginMount } from '../config.ts';
import { settingsOf } from '../settings.ts';
import type { PluginRecord } from '../types.ts';
import { isBind, type PluginSpecInput } from './spec.ts';

/** Many plugins keep their state there, because every Docker Engine has this directory. */
const dockerPlugins = /^\/var\/lib\/docker\/plugins\/?$/;

export type SourcePaths = Omit<NodePaths, 'hasDockerVolumes'>;

async function resolveMount(
  { name }: PluginRecord,
  mount: PluginMount,
  paths: SourcePaths,
  disk: Disk,
): Promise<PluginMount> {
  if (!isBind(mount)) return mount;
  const wanted = mount.Source ?? '';
  const setting = mount.Settable.includes('source')
    ? `run "docker plugin set ${name} ${mount.Name}.source=PATH"`
    : '';
  if (!wanted.startsWith('/')) {
    const why = `its mount at ${mount.Destination} needs an absolute path as its source`;
    throw new ShoalError('failed_precondition', `${why}${setting && `: ${setting}`}`);
  }
  const hasDockerVolumes = await disk.hasEntries(dockerVolumes);
  const source = resolveNodePath(wanted, { ...paths, hasDockerVolumes });
  if (dockerPlugins.test(source) || source === paths.volumes) {
    await disk.makeDirectory(source, 0o700);
  }
  if ((await disk.stat(source)) !== undefined) return { ...mount, Source: source };
  const why = `it mounts ${source}, which does not exist on this node`;
  throw new ShoalError('failed_precondition', `${why}: create it${setting && `, or ${setting}`}`);
}

/** Errors: failed_precondition for what the node lacks. */
export async function resolveSources(
  record: PluginRecord,
  paths: SourcePaths,
  disk: Disk,
): Promise<Pick<PluginSpecInput, 'settings' | 'devices' | 'networkFiles'>> {
  const settings = settingsOf(record.config, record.overrides);
  // Plugins give an optional mount an empty source.
  const wanted = settings.Mounts.filter((mount) => !isBind(mount) || mount.Source !== '');
  const mounts = wanted.map((mount) => resolveMount(record, mount, paths, disk));
  const Mounts = await Promise.all(mounts);
  const devices = settings.Devices.map(({ Path }) =>
    Path ? mapDevices({ source: Path, target: Path, permissions: 'rwm' }) : [],
  );
  const networkFiles = ['/etc/hosts', '/etc/resolv.conf'].map(async (path) =>
    (await disk.stat(path)) === undefined ? [] : [path],
  );
  return {
    settings: { ...settings, Mounts },
    devices: (await Promise.all(devices)).flat(),
    networkFiles: (await Promise.all(networkFiles)).flat(),
  };
}
