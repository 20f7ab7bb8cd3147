/**
 * Loads one image from the archive of a Docker Engine, so that it keeps the Engine's id. That is the
 * digest of the configuration or, in the Engine's containerd store, of the manifest or index.
 */
import { ShoalError, unlessInvalid } from '#lib/errors';
import {
  type ArchivedImage,
  type ArchiveFiles,
  LayoutPlanner,
  planArchive,
} from './archive-plan.ts';
import { mediaTypeOf } from './content/documents.ts';
import { ContentStore } from './content-store.ts';
import { targetOf } from './image-store.ts';
import { type ImportDeps, storeImage } from './import.ts';
import { indexLabels } from './layers.ts';
import { withLease } from './lease.ts';
import { describeBlob, parseManifest } from './registry-client/manifest.ts';
import type { Platform } from './registry-client/platform.ts';
import { readArchive } from './transfer/archive-read.ts';

export interface AdoptedImage {
  /** The Engine's id. */
  readonly id: string;
  /** Full names. One with a digest is an alias, unless the archive has that very manifest. */
  readonly names: readonly string[];
}

export type AdoptImage = (
  archive: AsyncIterable<Uint8Array>,
  image: AdoptedImage,
  signal: AbortSignal,
) => Promise<void>;

export interface AdoptionPlan {
  readonly image: ArchivedImage;
  /** The index that the id names; it lists the manifest of `image`. */
  readonly index?: Buffer;
}

/** The Engine's containerd store keeps an image without a name under this one, too. */
function namelessRecord(id: string): string {
  return `docker.io/library/moby-dangling@${id}`;
}

/** Errors: invalid_argument if the archive does not have exactly the image with that id. */
export function planAdoption(archive: ArchiveFiles, id: string, platform: Platform): AdoptionPlan {
  const [listed, ...others] = planArchive(archive, platform);
  const root = archive.files.get(`blobs/${id.replace(':', '/')}`);
  if (listed === undefined || others.length > 0 || (listed.config.digest !== id && !root?.bytes)) {
    throw new ShoalError('invalid_argument', `the archive is not that of image ${id}`);
  }
  if (listed.config.digest === id || root?.bytes === undefined) return { image: listed };
  // An index may lack this node's platform, or lead to the manifest through another index.
  const blob = describeBlob(mediaTypeOf(root.bytes), root);
  const image = unlessInvalid(() => new LayoutPlanner(archive, platform).plan(blob));
  const document = parseManifest(root.bytes, `image ${id}`);
  if (image === undefined) return { image: listed };
  if (document.kind === 'manifest') return { image };
  const isListed = document.manifests.some(({ digest }) => digest === image.manifestDigest);
  return isListed ? { image, index: root.bytes } : { image };
}

/** Errors: invalid_argument (not the archive of that image), data_loss (damaged). */
export function adoptImage(
  deps: ImportDeps,
  archive: AsyncIterable<Uint8Array>,
  { id, names }: AdoptedImage,
  signal: AbortSignal,
): Promise<void> {
  return withLease(deps, async (clients) => {
    const importId = Buffer.from(deps.random.bytes(8)).toString('hex');
    const content = new ContentStore(clients);
    const files = await readArchive(archive, { content, importId }, signal);
    const { image, index } = planAdoption(files, id, deps.platform);
    let target = await storeImage(image, clients, deps, signal);
    if (index !== undefined) {
      await content.addLabels(id, indexLabels(describeBlob(target.mediaType, target)));
      target = targetOf(mediaTypeOf(index), id, index.length);
    }
    const nameless = image.config.digest === id ? id : namelessRecord(id);
    for (const name of names.length > 0 ? names : [nameless]) {
      await deps.store.put(name, target, 'takeover');
    }
  });
}
