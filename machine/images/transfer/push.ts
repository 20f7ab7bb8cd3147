/**
 * Pushes an image to its registry. The manifest goes last, so the tag in the registry changes only
 * once the image is complete. The image then gets the record `repository@digest`.
 */
import { Limiter } from '#lib/limiter';
import { BlobReader } from '../content/blobs.ts';
import { ContentStore } from '../content-store.ts';
import { targetOf } from '../image-store.ts';
import type { LoadDeps } from '../import.ts';
import { manifestLabels } from '../layers.ts';
import { withLease } from '../lease.ts';
import { type BlobDescriptor, mediaTypes, renderManifest } from '../registry-client/manifest.ts';
import {
  type ImageReference,
  parseReference,
  referenceName,
} from '../registry-client/reference.ts';
import { type FetchedManifest, sha256Digest } from '../registry-client/registry.ts';
import type { RepositorySession } from '../registry-client/session.ts';
import { uploadBlob, uploadManifest } from '../registry-client/upload.ts';
import {
  leavingTimeToRefuse,
  type RetryContext,
  retryUpload,
} from '../registry-client/upload-retry.ts';
import type { PullProgress } from '../types.ts';
import { compressLayer, type Leased } from './compress.ts';
import { leaseImage } from './leased-image.ts';

/** Compression takes a thread of Node.js's pool of four, which file access needs, too. */
const layersAtOnceMax = 3;

export interface PushInput {
  readonly reference: ImageReference;
  readonly session: RepositorySession;
  readonly signal: AbortSignal;
  readonly onProgress: (progress: PullProgress) => void;
}

/** The manifest that the registry has now. */
export type PushedImage = Pick<BlobDescriptor, 'digest' | 'size'>;

type Report = (progress: Omit<PullProgress, 'id'>) => void;

export function pushImage(deps: LoadDeps, input: PushInput): Promise<PushedImage> {
  return withLease(deps, (clients, addToLease) =>
    new Push(deps, input, { clients, addToLease }).run(),
  );
}

/** A push under its lease. */
class Push {
  readonly #deps: LoadDeps;
  readonly #input: PushInput;
  readonly #leased: Leased;
  readonly #failure = new AbortController();
  readonly #signal: AbortSignal;

  constructor(deps: LoadDeps, input: PushInput, leased: Leased) {
    this.#deps = deps;
    this.#input = input;
    this.#leased = leased;
    this.#signal = AbortSignal.any([input.signal, this.#failure.signal]);
  }

  async run(): Promise<PushedImage> {
    const { reference, session } = this.#input;
    const image = await leaseImage(this.#deps, referenceName(reference), this.#leased.addToLease);
    // This small blob goes first, to find a wrong address or login before any layer is compressed.
    await this.#upload(image.config, undefined, () => {}, this.#reporter(image.config));
    const layers = await this.#pushLayers(image.layers);
    const isSame = layers.every(({ digest }, index) => digest === image.layers[index]?.digest);
    const manifest = isSame ? image.manifest : await this.#storeManifest(image.config, layers);
    await retryUpload(this.#retries(this.#reporter(manifest)), () =>
      uploadManifest(session, reference.tag, manifest, this.#signal),
    );
    const { mediaType, digest, bytes } = manifest;
    const target = targetOf(mediaType, digest, bytes.length);
    await this.#deps.store.put(referenceName({ ...reference, digest }), target, 'registry');
    return { digest, size: bytes.length };
  }

  /** Returns the layers as the registry has them. The first failure ends all uploads. */
  async #pushLayers(layers: readonly BlobDescriptor[]): Promise<readonly BlobDescriptor[]> {
    const sources = await this.#otherRepositories();
    const limiter = new Limiter(layersAtOnceMax);
    const pushed = new Map(layers.map((layer) => [layer.digest, layer]));
    const uploads = [...pushed.values()].map((layer) => {
      const report = this.#reporter(layer);
      report({ status: 'Preparing' });
      const work = async (): Promise<void> => {
        const blob = await compressLayer(this.#leased, layer, this.#newRef(), this.#signal);
        await this.#upload(blob, sources.get(blob.digest), report);
        pushed.set(layer.digest, blob);
      };
      return limiter.run(work, this.#signal).catch((error) => this.#failure.abort(error));
    });
    await Promise.all(uploads);
    this.#failure.signal.throwIfAborted();
    return layers.map((layer) => pushed.get(layer.digest) ?? layer);
  }

  /** For each layer, another repository of the registry that it was pulled from or pushed to. */
  async #otherRepositories(): Promise<ReadonlyMap<string, string>> {
    const { store } = this.#deps;
    const { domain, path } = this.#input.reference;
    const sources = new Map<string, string>();
    for (const { name, digest } of await store.list()) {
      if (digest === '' || !name.startsWith(`${domain}/`)) continue;
      const other = parseReference(name).path;
      if (other === path) continue;
      for (const layer of (await store.details(digest)).layers) sources.set(layer.digest, other);
    }
    return sources;
  }

  async #upload(
    { digest, size }: BlobDescriptor,
    mountFrom: string | undefined,
    report: Report,
    reportRetry: Report = report,
  ): Promise<void> {
    const blobs = new BlobReader(this.#leased.clients);
    const signal = this.#signal;
    async function* open(): AsyncGenerator<Uint8Array> {
      let current = 0;
      for await (const chunk of blobs.read(digest, 0, signal)) {
        yield chunk;
        current += chunk.length;
        report({ status: 'Pushing', current, total: size });
      }
    }
    const retries = this.#retries(reportRetry);
    const reopen = (): AsyncIterable<Uint8Array> => leavingTimeToRefuse(open(), retries);
    const outcome = await retryUpload(retries, (isRepeated) => {
      const blob = { digest, size, mountFrom, open: isRepeated ? reopen : open };
      return uploadBlob(this.#input.session, blob, signal);
    });
    const texts = {
      existed: 'Layer already exists',
      mounted: `Mounted from ${mountFrom}`,
      sent: 'Pushed',
    };
    report({ status: texts[outcome] });
  }

  #reporter({ digest }: Pick<BlobDescriptor, 'digest'>): Report {
    return (progress) => this.#input.onProgress({ id: digest.slice(7, 19), ...progress });
  }

  #retries(report: Report): RetryContext {
    const { session } = this.#input;
    const { clock } = this.#deps;
    return { session, clock, signal: this.#signal, onRetry: (status) => report({ status }) };
  }

  async #storeManifest(
    config: BlobDescriptor,
    layers: readonly BlobDescriptor[],
  ): Promise<FetchedManifest> {
    const bytes = renderManifest(config, layers);
    const digest = sha256Digest(bytes);
    const labels = manifestLabels(config, layers);
    const content = new ContentStore(this.#leased.clients);
    const write = { ref: this.#newRef(), size: bytes.length, digest, labels };
    await content.writeBytes(bytes, write, this.#signal);
    await content.addLabels(digest, labels);
    return { mediaType: mediaTypes.ociManifest, digest, bytes };
  }

  #newRef(): string {
    return `shoal-push-${Buffer.from(this.#deps.random.bytes(8)).toString('hex')}`;
  }
}
