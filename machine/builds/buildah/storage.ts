/**
 * Reads buildah's storage, which saves starting buildah for each question. The layout is not a
 * promise of buildah, so callers must expect the answer undefined.
 */
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { sha256Hex } from '#lib/sha256';

interface StoredImage {
  readonly id: string;
  /** The id of its top layer. */
  readonly layer?: string;
  readonly 'big-data-names'?: readonly string[];
}

interface StoredLayer {
  readonly id: string;
  readonly parent?: string;
}

export interface ImageLayers {
  /** Of the image. */
  readonly id: string;
  /** The files of each layer, the top one first. */
  readonly directories: readonly string[];
}

export function imageIdOf(config: string | Uint8Array): string {
  return sha256Hex(config);
}

function configPath(storage: string, id: string): string {
  return join(storage, 'overlay-images', id, `=${Buffer.from(`sha256:${id}`).toString('base64')}`);
}

/** The configuration of an image; undefined unless the storage has the whole image. */
export async function storedConfig(storage: string, id: string): Promise<string | undefined> {
  try {
    const config = await readFile(configPath(storage, id));
    // buildah adds the manifest after the layers.
    const images = await readList<StoredImage>(storage, 'images');
    const isListed = images
      .find((each) => each.id === id)
      ?.['big-data-names']?.includes('manifest');
    return isListed && imageIdOf(config) === id ? config.toString() : undefined;
  } catch {
    return undefined;
  }
}

/** buildah replaces these files atomically. */
async function readList<T>(storage: string, kind: 'images' | 'layers'): Promise<readonly T[]> {
  return JSON.parse(await readFile(join(storage, `overlay-${kind}`, `${kind}.json`), 'utf8'));
}

/** Takes the beginnings of ids, and returns the layers of each image. */
export async function storedLayers(
  storage: string,
  ids: readonly string[],
): Promise<readonly (ImageLayers | undefined)[]> {
  const images = await readList<StoredImage>(storage, 'images').catch(() => []);
  const layers = await readList<StoredLayer>(storage, 'layers').catch(() => []);
  const parents = new Map(layers.map(({ id, parent }) => [id, parent]));
  return ids.map((start) => {
    const image = images.find(({ id }) => start !== '' && id.startsWith(start));
    const directories: string[] = [];
    for (let layer = image?.layer; layer; layer = parents.get(layer)) {
      // A damaged list may lack a layer, or lead in a circle.
      if (!parents.has(layer) || directories.length === parents.size) return undefined;
      directories.push(join(storage, 'overlay', layer, 'diff'));
    }
    return image && { id: image.id, directories };
  });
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
