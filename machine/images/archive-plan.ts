/**
 * Finds the images in an archive: reads from its JSON files which configuration, layers and names
 * belong together. Supports archives of `docker save` and OCI image layouts.
 */
import { posix } from 'node:path';
import { must } from '#lib/assert';
import { ShoalError, unlessInvalid } from '#lib/errors';
import { tryParseJson } from '#lib/objects';
import {
  type BlobDescriptor,
  describeBlob,
  layersMax,
  type ManifestDocument,
  mediaTypes,
  parseManifest,
  renderManifest,
} from './registry-client/manifest.ts';
import { choosePlatform, type Platform, platformText } from './registry-client/platform.ts';
import { parseReference, referenceName } from './registry-client/reference.ts';
import { sha256Digest } from './registry-client/registry.ts';

export type Compression = 'none' | 'gzip' | 'zstd';

/** A file of the archive. Its content is already in the content store. */
export interface StoredFile {
  readonly digest: string;
  readonly size: number;
  readonly compression: Compression;
  /** Only for files that look like JSON and are not too large. */
  readonly bytes: Buffer | undefined;
}

export interface ArchiveFiles {
  readonly files: ReadonlyMap<string, StoredFile>;
  /** Hard and symbolic links. Old versions of `docker save` link layers that images share. */
  readonly links: ReadonlyMap<string, string>;
}

/** An image to unpack and name. */
export interface ArchivedImage {
  readonly names: readonly string[];
  readonly manifestBytes: Buffer;
  readonly manifestType: string;
  readonly manifestDigest: string;
  readonly config: BlobDescriptor;
  readonly configBytes: Buffer;
  readonly layers: readonly BlobDescriptor[];
}

/** A longer chain of links is a loop. */
const linksMax = 8;
/** Ample: builders nest two indexes at most, one per tag and one per platform. */
const nestingMax = 8;

const layerTypes: Readonly<Record<Compression, string>> = {
  none: mediaTypes.ociLayer,
  gzip: mediaTypes.ociLayerGzip,
  zstd: mediaTypes.ociLayerZstd,
};

function refuse(why: string): never {
  throw new ShoalError('invalid_argument', `the image archive cannot be loaded: ${why}`);
}

function fileAt(archive: ArchiveFiles, path: string): StoredFile {
  let at = posix.normalize(path);
  for (let count = 0; count < linksMax; count++) {
    const file = archive.files.get(at);
    if (file !== undefined) return file;
    const link = archive.links.get(at);
    if (link === undefined) break;
    at = link;
  }
  return refuse(`${JSON.stringify(path)} is missing`);
}

function documentOf({ bytes }: StoredFile, what: string): Buffer {
  return bytes ?? refuse(`${what} is not JSON, or too large`);
}

function jsonAt(archive: ArchiveFiles, path: string): unknown {
  const bytes = documentOf(fileAt(archive, path), path);
  const value = tryParseJson(bytes.toString('utf8'));
  return value === undefined ? refuse(`${path} is not JSON`) : value;
}

function normalizeName(name: string): string {
  return referenceName(parseReference(name));
}

interface DockerEntry {
  readonly Config?: unknown;
  readonly RepoTags?: unknown;
  readonly Layers?: unknown;
}

const textsOf = (value: unknown): string[] =>
  Array.isArray(value) ? value.filter((entry) => typeof entry === 'string') : [];

function planDockerEntry(archive: ArchiveFiles, entry: DockerEntry): ArchivedImage {
  if (typeof entry?.Config !== 'string') refuse('an entry of manifest.json has no Config');
  const configFile = fileAt(archive, entry.Config);
  const configBytes = documentOf(configFile, entry.Config);
  const config = describeBlob(mediaTypes.ociConfig, configFile);
  const paths = textsOf(entry.Layers);
  if (paths.length > layersMax) refuse(`${entry.Config} has more than ${layersMax} layers`);
  const layers = paths.map((path) => {
    const file = fileAt(archive, path);
    return describeBlob(layerTypes[file.compression], file);
  });
  const names = textsOf(entry.RepoTags).map(normalizeName);
  return withManifest({ names, config, configBytes, layers });
}

/** Completes an image that has no manifest of its own. */
export function withManifest(
  image: Pick<ArchivedImage, 'names' | 'config' | 'configBytes' | 'layers'>,
): ArchivedImage {
  const manifestBytes = renderManifest(image.config, image.layers);
  const manifestDigest = sha256Digest(manifestBytes);
  return { ...image, manifestBytes, manifestType: mediaTypes.ociManifest, manifestDigest };
}

function blobAt(archive: ArchiveFiles, digest: string): StoredFile {
  const file = fileAt(archive, `blobs/${digest.replace(':', '/')}`);
  if (file.digest !== digest) refuse(`blob ${digest} is damaged`);
  return file;
}

/** containerd and Docker annotate the full name; other tools only a tag. */
function namesOf(annotations: Readonly<Record<string, string>>): string[] {
  const full = annotations['io.containerd.image.name'];
  if (full !== undefined) return [normalizeName(full)];
  const ref = annotations['org.opencontainers.image.ref.name'];
  if (ref === undefined) return [];
  return unlessInvalid(() => [normalizeName(ref)]) ?? [];
}

/** Plans the images of an OCI layout. Parses each manifest and index only once. */
export class LayoutPlanner {
  readonly #archive: ArchiveFiles;
  readonly #platform: Platform;
  readonly #planned = new Map<string, ArchivedImage>();

  constructor(archive: ArchiveFiles, platform: Platform) {
    this.#archive = archive;
    this.#platform = platform;
  }

  /** Plans the image of a manifest or index among the blobs. Errors: invalid_argument. */
  plan(entry: BlobDescriptor): ArchivedImage {
    return { ...this.#planBlob(entry, 0), names: namesOf(entry.annotations) };
  }

  #planBlob(blob: BlobDescriptor, depth: number): ArchivedImage {
    const known = this.#planned.get(blob.digest);
    if (known !== undefined) return known;
    if (depth > nestingMax) refuse(`it has more than ${nestingMax} nested indexes`);
    const what = `manifest ${blob.digest}`;
    const bytes = documentOf(blobAt(this.#archive, blob.digest), what);
    const document = parseManifest(bytes, what);
    const image =
      document.kind === 'index'
        ? this.#planBlob(this.#choose(document.manifests), depth + 1)
        : this.#planManifest(blob, bytes, document);
    this.#planned.set(blob.digest, image);
    return image;
  }

  /** Returns the best manifest for the platform among those that the archive contains. */
  #choose(manifests: readonly BlobDescriptor[]): BlobDescriptor {
    const chosen = choosePlatform(manifests, this.#platform).find(({ digest }) =>
      this.#archive.files.has(`blobs/${digest.replace(':', '/')}`),
    );
    return chosen ?? refuse(`it has no image for ${platformText(this.#platform)}`);
  }

  #planManifest(
    { digest, mediaType }: BlobDescriptor,
    manifestBytes: Buffer,
    { config, layers }: Extract<ManifestDocument, { kind: 'manifest' }>,
  ): ArchivedImage {
    const configBytes = documentOf(blobAt(this.#archive, config.digest), config.digest);
    for (const layer of layers) blobAt(this.#archive, layer.digest);
    return {
      names: [],
      manifestBytes,
      manifestType: mediaType || mediaTypes.ociManifest,
      manifestDigest: digest,
      config,
      configBytes,
      layers,
    };
  }
}

/** Merges entries with the same manifest: they are one image with several tags. */
function mergeNames(images: readonly ArchivedImage[]): readonly ArchivedImage[] {
  const groups = Map.groupBy(images, ({ manifestDigest }) => manifestDigest);
  return [...groups.values()].map((same) => ({
    ...must(same[0], 'a group has an image'),
    names: [...new Set(same.flatMap(({ names }) => names))],
  }));
}

/**
 * Returns all images of the archive. Recent archives have both formats; manifest.json is preferred,
 * because it lists every tag. Errors: invalid_argument if a file is missing or damaged.
 */
export function planArchive(archive: ArchiveFiles, platform: Platform): readonly ArchivedImage[] {
  if (archive.files.has('manifest.json')) {
    const entries = jsonAt(archive, 'manifest.json');
    if (!Array.isArray(entries)) return refuse('manifest.json is not a list');
    return mergeNames(entries.map((entry: DockerEntry) => planDockerEntry(archive, entry)));
  }
  if (!archive.files.has('index.json')) {
    return refuse('it has neither manifest.json (docker save) nor index.json (OCI layout)');
  }
  const bytes = documentOf(fileAt(archive, 'index.json'), 'index.json');
  const index = parseManifest(bytes, 'index.json');
  if (index.kind !== 'index') return refuse('index.json is not an index');
  const planner = new LayoutPlanner(archive, platform);
  return mergeNames(index.manifests.map((entry) => planner.plan(entry)));
}
