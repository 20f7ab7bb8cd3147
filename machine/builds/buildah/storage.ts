/**
 * Reads buildah's storage, which saves starting buildah for each question. The layout is not a
 * promise of buildah, so callers ask the program whenever the answer is undefined.
 */
import { createHash } from 'node:crypto';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

interface StoredImage {
  readonly id: string;
  readonly 'big-data-names'?: readonly string[];
}

export function imageIdOf(config: string | Uint8Array): string {
  return createHash('sha256').update(config).digest('hex');
}

function configPath(storage: string, id: string): string {
  return join(storage, 'overlay-images', id, `=${Buffer.from(`sha256:${id}`).toString('base64')}`);
}

/** The configuration of an image; undefined unless the storage has the whole image. */
export async function storedConfig(storage: string, id: string): Promise<string | undefined> {
  const directory = join(storage, 'overlay-images');
  try {
    const config = await readFile(configPath(storage, id));
    // buildah replaces this file atomically, and adds the manifest after the layers.
    const images: readonly StoredImage[] = JSON.parse(
      await readFile(join(directory, 'images.json'), 'utf8'),
    );
    const isListed = images
      .find((each) => each.id === id)
      ?.['big-data-names']?.includes('manifest');
    return isListed && imageIdOf(config) === id ? config.toString() : undefined;
  } catch {
    return undefined;
  }
}

/** Writes an image for `buildah pull dir:PATH`. It has no layers: the storage finds them by digest. */
export async function writeImageDirectory(
  path: string,
  config: string,
  diffIds: readonly string[],
): Promise<void> {
  const id = imageIdOf(config);
  const mediaType = 'application/vnd.docker.image.rootfs.diff.tar';
  const manifest = {
    schemaVersion: 2,
    mediaType: 'application/vnd.docker.distribution.manifest.v2+json',
    config: {
      mediaType: 'application/vnd.docker.container.image.v1+json',
      size: Buffer.byteLength(config),
      digest: `sha256:${id}`,
    },
    layers: diffIds.map((digest) => ({ mediaType, size: 0, digest })),
  };
  await mkdir(path, { recursive: true });
  await writeFile(join(path, 'version'), 'Directory Transport Version: 1.1\n');
  await writeFile(join(path, 'manifest.json'), JSON.stringify(manifest));
  await writeFile(join(path, id), config);
}
