/** Describes what a restore would not bring back, for the command line and the dashboard. */
import type { BackupStatusJson } from '../api-types/backups.ts';

export type OmissionJson = NonNullable<BackupStatusJson['Omissions']>[number];

/** `imageName` is the short form of the name, if that is an image. */
export function omissionText(
  { Kind, Name, Place }: OmissionJson,
  imageName = Name.split('@')[0],
): string {
  const image = `image ${imageName}`;
  const texts = {
    volume: `volume ${Name} on ${Place}: it has no backup`,
    image: `${image}: it is not saved yet, which "shoal backup run --state" does`,
    'unpinned-image': `${image}: its service has no digest, so load it again after a restore`,
    'private-image': `${image}: it is not saved, so a restore needs a valid login at its registry`,
    bind: `the path ${Name} of service ${Place}: bind mounts get no backup`,
    'plugin-volume': `volume ${Name} of service ${Place}: its plugin keeps the data`,
    'anonymous-volume': `the files in ${Name} of service ${Place}: anonymous volumes get no backup, so mount a named one there`,
  };
  return texts[Kind];
}
