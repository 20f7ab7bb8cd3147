/**
 * Pulls an image from its registry. Layers are downloaded in parallel, and unpacked in order as they
 * arrive. The image record is created last, so an image is complete or absent.
 */

import { must } from '#lib/assert';
import { backoffMs } from '#lib/backoff';
import { type Clock, sleep } from '#lib/clock';
import { isShoalError, ShoalError } from '#lib/errors';
import type { KeyedMutex } from '#lib/keyed-mutex';
import type { Logger } from '#lib/log';
import { abortable, ignoreRejection } from '#lib/signal';
import { isWasm } from '#model/base/platform';
import { type BlobWrite, ContentStore } from './content-store.ts';
import { type Unpack, unpackEarly } from './early-unpack.ts';
import { targetOf } from './image-store.ts';
import type { ImportDeps } from './import.ts';
import { indexLabels, manifestLabels } from './layers.ts';
import { type LeasedClients, withLease } from './lease.ts';
import { parseImageConfig } from './registry-client/image-config.ts';
import {
  type BlobDescriptor,
  describeBlob,
  type ManifestDocument,
  parseManifest,
} from './registry-client/manifest.ts';
import {
  choosePlatform,
  isImageFor,
  type Platform,
  platformText,
  runsOn,
} from './registry-client/platform.ts';
import { familiarName, type ImageReference, referenceName } from './registry-client/reference.ts';
import type { FetchedManifest, ImageSource } from './registry-client/registry.ts';
import type { ImageOrigin, PullProgress } from './types.ts';
import { type UnpackInput, unpackLayers } from './unpack.ts';

/** Docker's default. More downloads would only share the same bandwidth. */
const downloadsMax = 3;
/** A broken transfer is resumed after a delay that doubles with each attempt. */
const attemptsMax = 5;
const retryFirstMs = 500;

export interface PullDeps extends ImportDeps {
  readonly logger: Logger;
  /** Locks each digest across all pulls, because containerd refuses a second writer of a blob. */
  readonly transfers: KeyedMutex;
}

export interface PullInput {
  readonly reference: ImageReference;
  readonly repository: ImageSource;
  /** `registry` by default. */
  readonly origin?: ImageOrigin;
  /** Undefined for the platform of this node. */
  readonly platform: Platform | undefined;
  /** Whether the pull may end before the unpacked files are synced. */
  readonly syncsLater?: boolean;
  /** Whether a layer may be unpacked before its digest is verified. It is used only afterwards. */
  readonly unpacksEarly?: boolean;
  readonly signal: AbortSignal;
  readonly onProgress: (progress: PullProgress) => void;
}

/** The manifest to pull. `root` is the index that refers to it, or the manifest itself. */
interface Resolved {
  readonly root: FetchedManifest;
  readonly manifest: FetchedManifest;
  readonly config: BlobDescriptor;
  readonly layers: readonly BlobDescriptor[];
}

const refOf = (digest: string): string => `shoal-${digest}`;
export const shortDigest = (digest: string): string => digest.slice(7, 19);

export async function pullImage(deps: PullDeps, input: PullInput): Promise<void> {
  const { reference } = input;
  const name = referenceName(reference);
  const resolved = await resolveManifest(deps, input);
  await withLease(deps, async (clients) => {
    await new Pull(deps, input, clients).run(resolved);
    const { root } = resolved;
    const target = targetOf(root.mediaType, root.digest, root.bytes.length);
    await deps.store.put(name, target, input.origin ?? 'registry');
  });
}

async function resolveManifest(deps: PullDeps, input: PullInput): Promise<Resolved> {
  const { reference, repository, signal } = input;
  const name = familiarName(referenceName(reference));
  const root = await repository.manifest(reference.digest || reference.tag, signal);
  const document = parseManifest(root.bytes, `manifest of ${name}`);
  if (document.kind === 'manifest') return { root, manifest: root, ...document };
  const chosen = chooseManifest(document, name, input.platform ?? deps.platform);
  const manifest = await repository.manifest(chosen.digest, signal);
  const inner = parseManifest(manifest.bytes, `manifest of ${name}`);
  if (inner.kind === 'index') throw new ShoalError('data_loss', `${name}: an index in an index`);
  // Record the index only for this node's platform; for another one, record the manifest itself.
  const [preferred] = choosePlatform(document.manifests, deps.platform);
  return { root: preferred?.digest === chosen.digest ? root : manifest, manifest, ...inner };
}

function chooseManifest(
  { manifests }: Extract<ManifestDocument, { kind: 'index' }>,
  name: string,
  platform: Platform,
): BlobDescriptor {
  const [chosen] = choosePlatform(manifests, platform);
  if (chosen !== undefined) return chosen;
  const offered = manifests.flatMap((entry) =>
    entry.platform ? [platformText(entry.platform)] : [],
  );
  const platforms = [...new Set(offered)].filter((text) => !text.startsWith('unknown/'));
  const others = platforms.length === 0 ? '' : `, only for ${platforms.join(', ')}`;
  const message = `${name} has no image for ${platformText(platform)}${others}`;
  throw new ShoalError('not_found', message);
}

/** A pull under its lease. */
class Pull {
  readonly #deps: PullDeps;
  readonly #input: PullInput;
  readonly #clients: LeasedClients;
  readonly #content: ContentStore;
  /** Pulling an image again is the way to repair it. Other pulls trust the layers that they share. */
  #checksFiles = false;

  constructor(deps: PullDeps, input: PullInput, clients: LeasedClients) {
    this.#deps = deps;
    this.#input = input;
    this.#clients = clients;
    this.#content = new ContentStore(clients);
  }

  async run({ root, manifest, config, layers }: Resolved): Promise<void> {
    const { signal } = this.#input;
    this.#checksFiles = await this.#content.has(config.digest);
    await this.#download(config, () => {});
    const info = parseImageConfig(
      await this.#content.readDocument(config.digest),
      `configuration ${config.digest}`,
    );
    this.#checkPlatform(info.platform);
    await this.#pullLayers({ layers, diffIds: info.diffIds, configDigest: config.digest });
    await this.#writeDocument(manifest, manifestLabels(config, layers), signal);
    if (root.digest !== manifest.digest) {
      const { mediaType, digest, bytes } = manifest;
      const chosen = describeBlob(mediaType, { digest, size: bytes.length });
      await this.#writeDocument(root, indexLabels(chosen), signal);
    }
  }

  /** Checks the platform in the configuration: an image without an index has it only there. */
  #checkPlatform(offered: Platform): void {
    const { platform, reference } = this.#input;
    const fits = isWasm(offered) ? isImageFor : runsOn;
    if (platform === undefined || fits(offered, platform)) return;
    const name = familiarName(referenceName(reference));
    const message = `${name} has no image for ${platformText(platform)}, only for ${platformText(offered)}`;
    throw new ShoalError('not_found', message);
  }

  /** Downloads and unpacks the layers concurrently. The first failure ends both. */
  async #pullLayers(image: UnpackInput): Promise<void> {
    const { signal, syncsLater = false } = this.#input;
    const stored = new Map<string, Promise<void>>();
    const waiting = [...new Map(image.layers.map((layer) => [layer.digest, layer])).values()];
    const lanes: Promise<void>[] = Array.from({ length: downloadsMax }, () => Promise.resolve());
    waiting.forEach((layer, index) => {
      const lane = index % downloadsMax;
      const done = (lanes[lane] ?? Promise.resolve()).then(() => this.#download(layer));
      // `whenReadable` and the final `Promise.all` report the failure.
      ignoreRejection(done);
      lanes[lane] = done;
      stored.set(layer.digest, done);
    });
    const onLayer = (layer: BlobDescriptor): void =>
      this.#input.onProgress({ id: shortDigest(layer.digest), status: 'Pull complete' });
    const whenReadable = <T>(layer: BlobDescriptor, unpack: Unpack<T>): Promise<T> =>
      this.#unpack(layer, must(stored.get(layer.digest), 'each layer is downloaded'), unpack);
    const input = {
      ...image,
      whenReadable,
      onLayer,
      checksFiles: this.#checksFiles,
      syncsLater,
      signal,
    };
    await Promise.all([unpackLayers(this.#clients, this.#deps, input), ...stored.values()]);
  }

  async #unpack<T>(layer: BlobDescriptor, stored: Promise<void>, unpack: Unpack<T>): Promise<T> {
    const { signal, unpacksEarly } = this.#input;
    if (unpacksEarly !== true) return stored.then(() => unpack(layer, signal));
    const download = { layer, ref: refOf(layer.digest), stored, signal };
    return unpackEarly({ ...this.#deps, content: this.#content }, download, unpack);
  }

  async #writeDocument(
    document: FetchedManifest,
    labels: Readonly<Record<string, string>>,
    signal: AbortSignal,
  ): Promise<void> {
    const { digest, bytes } = document;
    const write = { ref: refOf(digest), size: bytes.length, digest, labels };
    await this.#withLock(digest, () => this.#content.writeBytes(bytes, write, signal));
    // `writeBytes` does not set labels on an existing blob.
    await this.#content.addLabels(digest, labels);
  }

  #download({ digest, size }: BlobDescriptor, onProgress = this.#input.onProgress): Promise<void> {
    const trustsSize = !this.#checksFiles;
    const blob = { ref: refOf(digest), size, digest, labels: {}, trustsSize, isDirect: true };
    const write: ContentStore['write'] = (...args) =>
      this.#withLock(digest, () => this.#content.write(...args));
    return downloadBlob(blob, { ...this.#input, onProgress }, { write }, this.#deps.clock);
  }

  /**
   * Locks the digest. Another pull may have stored the blob meanwhile, or a part to continue from.
   */
  #withLock<T>(digest: string, work: () => Promise<T>): Promise<T> {
    const { signal } = this.#input;
    const done = this.#deps.transfers.run(digest, async () => {
      signal.throwIfAborted();
      return work();
    });
    return abortable(ignoreRejection(done), signal);
  }
}

export async function downloadBlob(
  blob: BlobWrite,
  { repository, signal, onProgress }: Pick<PullInput, 'repository' | 'signal' | 'onProgress'>,
  content: Pick<ContentStore, 'write'>,
  clock: Clock,
): Promise<void> {
  const id = shortDigest(blob.digest);
  for (let attempt = 1; ; attempt++) {
    try {
      const existed = await content.write(
        blob,
        (offset) => repository.blob(blob.digest, offset, signal),
        signal,
        (current) => onProgress({ id, status: 'Downloading', current, total: blob.size }),
      );
      return onProgress({ id, status: existed ? 'Already exists' : 'Download complete' });
    } catch (error) {
      signal.throwIfAborted();
      if (!isShoalError(error, 'unavailable') || attempt === attemptsMax) throw error;
      onProgress({ id, status: `Retrying after: ${error.message}` });
      await sleep(clock, backoffMs({ firstMs: retryFirstMs }, attempt - 1), signal);
    }
  }
}
