/**
 * Writes the archive of `docker save` as a stream: an OCI image layout that also has Docker's
 * manifest.json. Layers stay compressed as they are stored, and shared ones are written once.
 */
import { pipeline } from 'node:stream/promises';
import { type Pack, pack } from 'tar-stream';
import { mediaTypes, renderManifest } from '../registry-client/manifest.ts';
import { familiarName, parseReference } from '../registry-client/reference.ts';
import { sha256Digest } from '../registry-client/registry.ts';
import type { LeasedImage } from './leased-image.ts';

export interface SavedImage extends LeasedImage {
  /** A tag in full form; undefined to save the image without a name. */
  readonly name: string | undefined;
}

export type ReadBlob = (digest: string, image: SavedImage) => AsyncIterable<Uint8Array>;

const pathOf = ({ digest }: { readonly digest: string }): string =>
  `blobs/${digest.replace(':', '/')}`;

/** Readers of OCI layouts skip manifests of Docker's media type. */
function withOciManifest(image: SavedImage): SavedImage {
  const mediaType = mediaTypes.ociManifest;
  if (image.manifest.mediaType === mediaType) return image;
  const bytes = renderManifest(image.config, image.layers);
  return { ...image, manifest: { mediaType, digest: sha256Digest(bytes), bytes } };
}

function indexEntry({ name, manifest: { mediaType, digest, bytes } }: SavedImage): object {
  const entry = { mediaType, digest, size: bytes.length };
  if (name === undefined) return entry;
  const annotations = {
    'io.containerd.image.name': name,
    'org.opencontainers.image.ref.name': parseReference(name).tag,
  };
  return { ...entry, annotations };
}

/** One entry for each image, with all its tags. */
function dockerEntries(images: readonly SavedImage[]): readonly object[] {
  const byId = new Map(images.map((image) => [image.config.digest, image]));
  return [...byId].map(([id, { config, layers }]) => {
    const names = images.flatMap((image) => (image.config.digest === id ? (image.name ?? []) : []));
    const RepoTags = names.length === 0 ? null : names.map(familiarName);
    return { Config: pathOf(config), RepoTags, Layers: layers.map(pathOf) };
  });
}

/** Errors: those of `read`, or the one with which the reader destroyed `tar`. */
export async function writeArchive(
  tar: Pack,
  saved: readonly SavedImage[],
  read: ReadBlob,
): Promise<void> {
  const images = saved.map(withOciManifest);
  // With a fixed time, the same images give the same archive.
  const mtime = new Date(0);
  const written = new Set<string>();
  const add = async (
    name: string,
    size: number,
    open: () => Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
  ): Promise<void> => {
    if (written.has(name)) return;
    written.add(name);
    await pipeline(open(), tar.entry({ name, size, mtime }));
  };
  for (const name of ['blobs/', 'blobs/sha256/']) tar.entry({ name, type: 'directory', mtime });
  for (const image of images) {
    const { manifest, config, layers } = image;
    for (const blob of [...layers, config])
      await add(pathOf(blob), blob.size, () => read(blob.digest, image));
    await add(pathOf(manifest), manifest.bytes.length, () => [manifest.bytes]);
  }
  const documents = {
    'index.json': {
      schemaVersion: 2,
      mediaType: mediaTypes.ociIndex,
      manifests: images.map(indexEntry),
    },
    'manifest.json': dockerEntries(images),
    'oci-layout': { imageLayoutVersion: '1.0.0' },
  };
  for (const [name, document] of Object.entries(documents)) {
    const bytes = Buffer.from(JSON.stringify(document));
    await add(name, bytes.length, () => [bytes]);
  }
}

/** Yields what `write` packs, as fast as the caller reads. A failure leaves the archive unfinished. */
export async function* packed(write: (tar: Pack) => Promise<void>): AsyncGenerator<Uint8Array> {
  const tar = pack();
  const writing = write(tar).then(
    () => tar.finalize(),
    (error: Error) => tar.destroy(error),
  );
  try {
    yield* tar as AsyncIterable<Uint8Array>;
  } finally {
    await writing;
  }
}
