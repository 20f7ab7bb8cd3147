/** Describes a volume of this node, for its own API and for managers. */
import { ShoalError, unlessMissing } from '#lib/errors';
import type { Handlers } from '#lib/rpc/types';
import type { PluginVolume } from '#machine/volumes/plugins/requests';
import type { Volume } from '#machine/volumes/volumes';
import type { AgentService } from '#proto/gen/shoal';
import type { Backend, VolumeInfo } from '../../backend.ts';

export type ListedVolume = VolumeInfo &
  Pick<Volume, 'damage' | 'link'> &
  Partial<Pick<PluginVolume, 'scope' | 'status'>>;

export function volumeJson(volume: ListedVolume) {
  const status = volume.damage === undefined ? volume.status : { Damaged: volume.damage };
  return {
    CreatedAt: volume.createdAt,
    Driver: volume.driver,
    Labels: volume.labels,
    Mountpoint: volume.mountpoint,
    Name: volume.name,
    Options: Object.keys(volume.options).length === 0 ? null : volume.options,
    Scope: volume.scope ?? 'local',
    ...(status === undefined ? {} : { Status: status }),
  };
}

export async function findVolume(
  { localVolumes, pluginVolumes }: Backend,
  name: string,
): Promise<ListedVolume | undefined> {
  return (await unlessMissing(localVolumes.inspect(name))) ?? pluginVolumes?.inspect(name);
}

export async function describeVolume(backend: Backend, name: string) {
  const volume = await findVolume(backend, name);
  if (volume === undefined) throw new ShoalError('not_found', `get ${name}: no such volume`);
  return volumeJson(volume);
}

export function inspectionCalls(backend: () => Backend): Handlers<typeof AgentService> {
  return {
    async inspectVolume({ name }) {
      const volume = await findVolume(backend(), name);
      return { json: volume === undefined ? '' : JSON.stringify(volumeJson(volume)) };
    },
  };
}
