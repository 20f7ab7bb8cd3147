/**
 * Parses manifests and indexes: JSON documents of the OCI image specification and of Docker's
 * schema 2. They are untrusted input.
 */
import { ShoalError } from '#lib/errors';
import { type Fields, isObject } from '#lib/objects';
import type { Platform } from './platform.ts';

export const mediaTypes = {
  ociIndex: 'application/vnd.oci.image.index.v1+json',
  ociManifest: 'application/vnd.oci.image.manifest.v1+json',
  ociConfig: 'application/vnd.oci.image.config.v1+json',
  ociLayer: 'application/vnd.oci.image.layer.v1.tar',
  ociLayerGzip: 'application/vnd.oci.image.layer.v1.tar+gzip',
  ociLayerZstd: 'application/vnd.oci.image.layer.v1.tar+zstd',
  dockerList: 'application/vnd.docker.distribution.manifest.list.v2+json',
  dockerManifest: 'application/vnd.docker.distribution.manifest.v2+json',
  dockerConfig: 'application/vnd.docker.container.image.v1+json',
  dockerLayer: 'application/vnd.docker.image.rootfs.diff.tar',
  dockerLayerGzip: 'application/vnd.docker.image.rootfs.diff.tar.gzip',
} as const;

/** Registries refuse larger manifests; most have a few kilobytes. */
export const documentBytesMax = 4 * 1024 * 1024;
/** Overlayfs supports up to 500 lower layers; Docker's limit is 125. */
export const layersMax = 127;

export interface BlobDescriptor {
  readonly mediaType: string;
  readonly digest: string;
  readonly size: number;
  readonly annotations: Readonly<Record<string, string>>;
  readonly platform: Platform | undefined;
}

export type ManifestDocument =
  | { readonly kind: 'index'; readonly manifests: readonly BlobDescriptor[] }
  | {
      readonly kind: 'manifest';
      readonly config: BlobDescriptor;
      readonly layers: readonly BlobDescriptor[];
    };

function refuse(what: string, why: string): never {
  throw new ShoalError('data_loss', `${what} is not usable: ${why}`);
}

export function asObject(value: unknown): Fields {
  return isObject(value) ? value : {};
}

export const asText = (value: unknown): string => (typeof value === 'string' ? value : '');
export const asList = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
export const asCount = (value: unknown): number =>
  typeof value === 'number' && Number.isFinite(value) && value > 0 ? value : 0;
export const asTexts = (value: unknown): readonly string[] => asList(value).map(asText);

export function asTextMap(value: unknown): Record<string, string> {
  const entries = Object.entries(asObject(value)).map(([key, text]) => [key, asText(text)]);
  return Object.fromEntries(entries) as Record<string, string>;
}

/** Errors: data_loss if it is not JSON or too large. `what` names the document in the message. */
export function parseJson(bytes: Uint8Array, what: string): Fields {
  if (bytes.length > documentBytesMax) refuse(what, `it is larger than ${documentBytesMax} bytes`);
  try {
    return asObject(JSON.parse(Buffer.from(bytes).toString('utf8')));
  } catch (cause) {
    throw new ShoalError('data_loss', `${what} is not JSON`, { cause });
  }
}

export function platformOf(value: unknown): Platform {
  const json = asObject(value);
  return {
    os: asText(json.os),
    architecture: asText(json.architecture),
    variant: asText(json.variant),
  };
}

function parseDescriptor(value: unknown, what: string): BlobDescriptor {
  const json = asObject(value);
  const digest = asText(json.digest);
  const size = json.size;
  if (!/^sha256:[0-9a-f]{64}$/.test(digest)) refuse(what, 'a part has no sha256 digest');
  if (typeof size !== 'number' || !Number.isSafeInteger(size) || size < 0) {
    refuse(what, `part ${digest} has no size`);
  }
  return {
    mediaType: asText(json.mediaType),
    digest,
    size,
    annotations: asTextMap(json.annotations),
    platform: json.platform === undefined ? undefined : platformOf(json.platform),
  };
}

/** Errors: data_loss for anything that is neither an index nor a manifest of schema 2. */
export function parseManifest(bytes: Uint8Array, what: string): ManifestDocument {
  const json = parseJson(bytes, what);
  if (Array.isArray(json.manifests)) {
    const manifests = json.manifests.map((entry) => parseDescriptor(entry, what));
    return { kind: 'index', manifests };
  }
  if (!Array.isArray(json.layers) || json.config === undefined) {
    refuse(what, 'it is not a manifest of schema 2 (schema 1 images must be pushed again)');
  }
  if (json.layers.length > layersMax) refuse(what, `it has more than ${layersMax} layers`);
  return {
    kind: 'manifest',
    config: parseDescriptor(json.config, what),
    layers: json.layers.map((entry) => parseDescriptor(entry, what)),
  };
}

const ociTypes: ReadonlyMap<string, string> = new Map([
  [mediaTypes.dockerConfig, mediaTypes.ociConfig],
  [mediaTypes.dockerLayer, mediaTypes.ociLayer],
  [mediaTypes.dockerLayerGzip, mediaTypes.ociLayerGzip],
]);

export function describeBlob(
  mediaType: string,
  { digest, size }: Pick<BlobDescriptor, 'digest' | 'size'>,
): BlobDescriptor {
  return { mediaType, digest, size, annotations: {}, platform: undefined };
}

/**
 * Returns an OCI manifest. Its fields have a fixed order, so that the digest is reproducible. Some
 * tools refuse Docker's media types in it.
 */
export function renderManifest(config: BlobDescriptor, layers: readonly BlobDescriptor[]): Buffer {
  const plain = ({ mediaType, digest, size }: BlobDescriptor): object => ({
    mediaType: ociTypes.get(mediaType) ?? mediaType,
    digest,
    size,
  });
  const head = { schemaVersion: 2, mediaType: mediaTypes.ociManifest };
  return Buffer.from(JSON.stringify({ ...head, config: plain(config), layers: layers.map(plain) }));
}
