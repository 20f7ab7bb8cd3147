/** Chooses the images of an archive for the platforms that `docker load --platform` names. */
import { isShoalError, ShoalError } from '#lib/errors';
import { type ArchivedImage, type ArchiveFiles, planArchive } from './archive-plan.ts';
import { parseImageConfig } from './registry-client/image-config.ts';
import { isImageFor, type Platform, platformText, runsOn } from './registry-client/platform.ts';

/** manifest.json lists one platform of each image. An OCI layout beside it may have more. */
function readingsOf(archive: ArchiveFiles): readonly ArchiveFiles[] {
  const { files } = archive;
  if (!files.has('manifest.json') || !files.has('index.json')) return [archive];
  const layout = new Map([...files].filter(([path]) => path !== 'manifest.json'));
  return [archive, { ...archive, files: layout }];
}

function platformOf({ config, configBytes }: ArchivedImage): Platform {
  return parseImageConfig(configBytes, `configuration ${config.digest}`).platform;
}

/**
 * A name has one platform on a node, so this takes the first of `wanted` that the archive has, and
 * prefers those that run on the `node`. Errors: not_found, and those of `planArchive`.
 */
export function planForPlatforms(
  archive: ArchiveFiles,
  node: Platform,
  wanted: readonly Platform[],
): readonly ArchivedImage[] {
  if (wanted.length === 0) return planArchive(archive, node);
  const rank = (platform: Platform): number => (runsOn(platform, node) ? 0 : 1);
  const ordered = [...wanted].sort((a, b) => rank(a) - rank(b));
  const readings = readingsOf(archive);
  let reason: string | undefined;
  // The last round is for archives whose images have different platforms.
  for (const platforms of [...ordered.map((platform) => [platform]), ordered]) {
    const isWanted = (image: ArchivedImage): boolean =>
      platforms.some((platform) => isImageFor(platformOf(image), platform));
    for (const reading of readings) {
      try {
        const images = planArchive(reading, platforms[0] ?? node);
        const other = images.find((image) => !isWanted(image));
        if (other === undefined) return images;
        const name = other.names[0] ?? other.config.digest;
        reason ??= `its image ${name} is for ${platformText(platformOf(other))}`;
      } catch (error) {
        if (!isShoalError(error, 'invalid_argument')) throw error;
        reason ??= error.message;
      }
    }
  }
  const names = wanted.map(platformText).join(' or ');
  throw new ShoalError('not_found', `nothing was loaded for ${names}: ${reason}`);
}
