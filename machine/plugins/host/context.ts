/** Makes the blobs and the root directory of a plugin from the upload of `docker plugin create`. */
import { lstat, open, readFile, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline, Readable } from 'node:stream';
import { createGzip } from 'node:zlib';
import { ShoalError, unlessMissing } from '#lib/errors';
import { pack } from '#lib/files/pack';
import { type BlobDescriptor, mediaTypes } from '../../images/registry-client/manifest.ts';
import { configBytesMax, type PluginConfig, parseConfig } from '../config.ts';
import type { TreeContent } from '../types.ts';
import type { LeasedBlobs } from './blobs.ts';
import { configMediaType } from './registry.ts';

export interface ContextInput {
  readonly name: string;
  readonly archive: AsyncIterable<Uint8Array>;
  /** An empty directory, which the caller removes afterwards. */
  readonly scratch: string;
  /** An empty directory, which becomes the plugin's root. */
  readonly root: string;
  readonly signal: AbortSignal;
}

/** Links are refused, because they would be followed on the node. */
async function readContext({ name, scratch }: ContextInput): Promise<PluginConfig> {
  const refuse = (why: string): ShoalError =>
    new ShoalError('invalid_argument', `plugin ${name} cannot be created: ${why}`);
  const path = join(scratch, 'config.json');
  const file = await unlessMissing(lstat(path));
  if (!file?.isFile()) throw refuse('its directory has no file config.json');
  if (file.size > configBytesMax) {
    throw refuse(`its config.json is larger than ${configBytesMax} bytes`);
  }
  const root = await unlessMissing(lstat(join(scratch, 'rootfs')));
  if (!root?.isDirectory()) throw refuse('its directory has no directory rootfs');
  return parseConfig(await readFile(path), `plugin ${name}`);
}

async function packLayer(
  { root, signal }: ContextInput,
  blobs: LeasedBlobs,
): Promise<BlobDescriptor> {
  const directory = await open(root);
  const gzip = createGzip();
  try {
    // The reader of `gzip` gets the error.
    pipeline(Readable.from(pack({ directory, name: '.' }, undefined, signal)), gzip, () => {});
    return await blobs.addStream(mediaTypes.dockerLayerGzip, gzip, signal);
  } finally {
    gzip.destroy();
    await directory.close();
  }
}

/** Registries accept the config of a plugin only in Docker's own kind of manifest. */
function renderManifest(config: BlobDescriptor, layer: BlobDescriptor): Buffer {
  const plain = ({ mediaType, digest, size }: BlobDescriptor): object => ({
    mediaType,
    digest,
    size,
  });
  const head = { schemaVersion: 2, mediaType: mediaTypes.dockerManifest };
  return Buffer.from(JSON.stringify({ ...head, config: plain(config), layers: [plain(layer)] }));
}

/** Errors: invalid_argument, and those of `readConfig`. */
export async function unpackContext(input: ContextInput, blobs: LeasedBlobs): Promise<TreeContent> {
  const { archive, scratch, root, signal } = input;
  // For this type, containerd recognizes a compression by itself.
  const upload = await blobs.addStream(mediaTypes.dockerLayer, archive, signal);
  await blobs.unpack(upload, scratch, signal);
  await blobs.release(upload);
  const given = await readContext(input);
  await rename(join(scratch, 'rootfs'), root);
  const layer = await packLayer(input, blobs);
  const config = { ...given, rootfs: { diff_ids: [layer.digest], type: 'layers' } };
  const stored = await blobs.addBytes(configMediaType, Buffer.from(JSON.stringify(config)), signal);
  const bytes = renderManifest(stored, layer);
  const { mediaType, digest } = await blobs.addBytes(mediaTypes.dockerManifest, bytes, signal);
  return { config, manifest: { mediaType, digest } };
}
