/**
 * The image records of containerd: finds images by name, digest or id, reads their manifests and
 * configurations, and adds and removes records.
 */
import type { Clock } from '#lib/clock';
import { RecentMap } from '#lib/collections';
import { isShoalError, ShoalError, unlessMissing } from '#lib/errors';
import { KeyedMutex } from '#lib/keyed-mutex';
import type { Logger } from '#lib/log';
import type { CallOptions } from '#lib/rpc/types';
import { refusedAs } from '#model/reasons/refusals';
import { createImage, type Image } from '#proto/gen/containerd/images';
import { createDescriptor, type Descriptor } from '#proto/gen/containerd/types';
import { createFieldMask } from '#proto/gen/google';
import { type Connection, callOptions } from '../containerd-client/connection.ts';
import { ContentStore } from './content-store.ts';
import { chainIds } from './layers.ts';
import { AbandonedLeases } from './lease.ts';
import { fullName, isIdOf, matchImages, repositoryOf } from './match.ts';
import { planNaming } from './naming.ts';
import { NamingTimes } from './naming-times.ts';
import { type ImageConfig, parseImageConfig } from './registry-client/image-config.ts';
import { type BlobDescriptor, mediaTypes, parseManifest } from './registry-client/manifest.ts';
import { choosePlatform, type Platform, platformText } from './registry-client/platform.ts';
import type { DamagedImage, ImageInfo, ImageOrigin, RemovedImage } from './types.ts';

/** The immutable data of an image: its digest determines all of it. */
export interface ImageDetails {
  readonly config: ImageConfig;
  readonly configDigest: string;
  /** For an index, that of the manifest that this node uses. */
  readonly manifestDigest: string;
  readonly manifestSize: number;
  readonly layers: readonly BlobDescriptor[];
  /** The configuration and the layers. */
  readonly blobs: readonly BlobDescriptor[];
  readonly chainId: string;
  /** The disk usage of each layer. */
  readonly layerBytes: readonly number[];
}

/** Marks images that did not come from a registry: their digest has no meaning on other nodes. */
const importedLabel = 'shoal/imported';
/** Marks images that this node has pulled from a registry itself. Version 0.2.0 did not set it. */
const pulledLabel = 'shoal/pulled';
/** Marks the imported images whose names a takeover has copied from a Docker Engine. */
const takenOverLabel = 'shoal/taken-over';
/** Marks the imported images that a deployment has built, and their copies. */
const deploymentLabel = 'shoal/deployment';

/** Adds the digest of the record's target, which is also set when `digest` is empty. */
export interface LocalImage extends ImageInfo {
  readonly targetDigest: string;
  readonly target: Descriptor;
  readonly origin: ImageOrigin;
}

const originLabels: Readonly<Record<ImageOrigin, Readonly<Record<string, string>>>> = {
  pull: { [pulledLabel]: 'true' },
  registry: {},
  import: { [importedLabel]: 'true' },
  takeover: { [importedLabel]: 'true', [takenOverLabel]: 'true' },
  deployment: { [importedLabel]: 'true', [deploymentLabel]: 'true' },
};

/** These errors are about the connection to containerd and say nothing about an image. */
const connectionErrors: readonly string[] = ['unavailable', 'deadline_exceeded', 'cancelled'];

/** Cache size: more images than a node usually has. */
const detailsMax = 512;

export interface ImageStoreOptions {
  readonly platform: Platform;
  readonly snapshotter: string;
}

export interface ImageStoreDeps {
  readonly connection: Connection;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class ImageStore {
  /** Set by the daemon. It is called when the node has got an image that a deployment has built. */
  onBuilt?: () => void;
  /** Set by the daemon. It is called when a tag was set or removed. */
  onTagChanged?: () => void;
  readonly namingTimes: NamingTimes;
  readonly abandonedLeases: AbandonedLeases;
  readonly #options: ImageStoreOptions;
  readonly #deps: ImageStoreDeps;
  readonly #connection: Connection;
  readonly #content: ContentStore;
  readonly #details = new RecentMap<string, Promise<ImageDetails>>(detailsMax);
  readonly #changes = new KeyedMutex();
  /** Replicas that start together share a running lookup, unless a record has changed since. */
  readonly #lookups = new Map<string, Promise<LocalImage | undefined>>();
  /** The reason by the name of each record whose image cannot be read. */
  readonly #damaged = new Map<string, string>();
  /** When each image was last stored or found, by id, in monotonic time. */
  readonly #usedAtMs = new Map<string, number>();
  /** The id of the image that `removeIfIdle` is removing. */
  #leavingId: string | undefined;

  constructor(options: ImageStoreOptions, deps: ImageStoreDeps) {
    this.#options = options;
    this.#deps = deps;
    this.namingTimes = new NamingTimes(deps.clock);
    this.abandonedLeases = new AbandonedLeases(deps.connection);
    this.#connection = deps.connection;
    this.#content = new ContentStore(deps.connection.clients);
  }

  async list(): Promise<readonly LocalImage[]> {
    const response = await this.#connection.clients.images.list({ filters: [] }, callOptions);
    const info = await Promise.all(response.images.map((image) => this.#info(image)));
    return info.filter((entry) => entry !== undefined);
  }

  /** The records that `list` and `find` have left out because their image cannot be read. */
  damaged(): readonly DamagedImage[] {
    return [...this.#damaged].map(([name, reason]) => ({ name, reason }));
  }

  /** The time since the image was stored or found; infinite if it was not since the start. */
  idleMs(id: string): number {
    return this.#deps.clock.monotonic() - (this.#usedAtMs.get(id) ?? Number.NEGATIVE_INFINITY);
  }

  /** A directory on the disk that has the images; undefined if this process cannot reach it. */
  directory(): Promise<string | undefined> {
    return this.#content.files.root();
  }

  /** Finds an image by name, `name@digest`, digest, id or a prefix of the id. */
  find(reference: string): Promise<LocalImage | undefined> {
    const lookup =
      this.#lookups.get(reference) ??
      this.#lookUp(reference).finally(() => this.#lookups.delete(reference));
    this.#lookups.set(reference, lookup);
    return lookup;
  }

  async #lookUp(reference: string): Promise<LocalImage | undefined> {
    const name = fullName(reference);
    const byName = name === undefined ? undefined : await this.#get(name);
    const found = byName ?? matchImages(reference, await this.list())[0];
    if (found === undefined || found.configDigest === this.#leavingId) return undefined;
    this.#usedAtMs.set(found.configDigest, this.#deps.clock.monotonic());
    return found;
  }

  /** Errors: not_found. */
  async require(reference: string): Promise<LocalImage> {
    const image = await this.find(reference);
    if (image === undefined)
      throw new ShoalError('not_found', `No such image: ${reference}`, {
        details: refusedAs('no-image'),
      });
    return image;
  }

  /** Errors: not_found if the content of the image is gone. */
  details(digest: string): Promise<ImageDetails> {
    const known = this.#details.get(digest);
    if (known !== undefined) return known;
    const loading = this.#load(digest);
    this.#details.set(digest, loading);
    loading.catch(() => this.#details.delete(digest));
    return loading;
  }

  /**
   * Creates or replaces the record `name`, which refers to a manifest or index. `name` is the id for
   * an image without a name. An image that had the name stays: see naming.ts.
   */
  put(name: string, target: Descriptor, origin: ImageOrigin): Promise<void> {
    return this.#change(() => this.#put(name, target, origin));
  }

  tag(reference: string, name: string, origin?: ImageOrigin): Promise<void> {
    return this.#change(async () => {
      const image = await this.require(reference);
      const present = await this.#get(name);
      if (present?.configDigest !== image.configDigest) {
        await this.#put(name, image.target, origin ?? originOfName(image, name));
      } else if (present.origin === 'import' || present.origin === 'deployment') {
        // The node that has set a tag last says what it means in the swarm.
        await this.#write(name, present.target, present.origin);
      }
    });
  }

  remove(reference: string, keepsImage: boolean): Promise<RemovedImage> {
    return this.#change(async () => {
      const damaged = [reference, fullName(reference)].find((name) =>
        this.#damaged.has(name ?? ''),
      );
      if (damaged !== undefined) {
        await this.delete(damaged, true);
        return { untagged: [damaged], deleted: [] };
      }
      const image = await this.require(reference);
      const id = image.configDigest;
      const records = (await this.list()).filter(({ configDigest }) => configDigest === id);
      const names = records.map(({ name }) => name).filter((name) => name !== id);
      const untagged = isIdOf(image, reference) ? names : [image.name];
      const isLast = untagged.length === names.length;
      if (isLast && keepsImage) await this.#write(id, image.target, 'import');
      const isGone = isLast && !keepsImage;
      const doomed = isGone ? records.map(({ name }) => name) : untagged;
      for (const name of doomed) await this.delete(name, isGone && name === doomed.at(-1));
      if (isGone) this.#usedAtMs.delete(id);
      return { untagged, deleted: isGone ? [id] : [] };
    });
  }

  /**
   * Removes an image with all its names, unless it was used within `idleMsMin` or has a record of
   * another origin. Returns whether it did. A caller that has found an image has that long to use it.
   */
  removeIfIdle(id: string, origin: ImageOrigin, idleMsMin: number): Promise<boolean> {
    return this.#change(async () => {
      const records = (await this.list()).filter(({ configDigest }) => configDigest === id);
      const mayGo = records.length > 0 && records.every((record) => record.origin === origin);
      if (!mayGo || this.idleMs(id) < idleMsMin) return false;
      this.#leavingId = id;
      try {
        for (const record of records) await this.delete(record.name, record === records.at(-1));
        this.#usedAtMs.delete(id);
        return true;
      } finally {
        this.#leavingId = undefined;
      }
    });
  }

  /** Changes run one at a time, because each depends on the other records. */
  #change<T>(work: () => Promise<T>): Promise<T> {
    return this.#changes.run('records', work);
  }

  async #put(name: string, target: Descriptor, origin: ImageOrigin): Promise<void> {
    const { configDigest: id } = await this.details(target.digest);
    this.#usedAtMs.set(id, this.#deps.clock.monotonic());
    const wanted = { name, configDigest: id, targetDigest: target.digest };
    const { keep, writes, dropsId } = planNaming(await this.list(), wanted);
    if (keep !== undefined) await this.#write(keep.name, keep.target, keep.origin);
    if (writes) await this.#write(name, target, origin);
    if (dropsId) await this.delete(id, false);
    if (origin === 'deployment') this.onBuilt?.();
  }

  async #write(name: string, target: Descriptor, origin: ImageOrigin): Promise<void> {
    const { images } = this.#connection.clients;
    const image = createImage({ name, target, labels: originLabels[origin] });
    try {
      await images.create({ image, sourceDateEpoch: undefined }, callOptions);
    } catch (error) {
      if (!isShoalError(error, 'already_exists')) throw error;
      const updateMask = createFieldMask({ paths: ['target', 'labels'] });
      await images.update({ image, updateMask, sourceDateEpoch: undefined }, callOptions);
    } finally {
      this.#lookups.clear();
    }
    this.#damaged.delete(name);
    this.namingTimes.note(name);
    this.#noteChange(name);
  }

  #noteChange(name: string): void {
    if (!name.includes('@') && !name.startsWith('sha256:')) this.onTagChanged?.();
  }

  /** With `sync`, this waits until the garbage collector has removed the unused content. */
  async delete(name: string, sync: boolean): Promise<void> {
    if (sync) await this.abandonedLeases.release();
    this.namingTimes.forget(name);
    const request = { name, sync, target: undefined };
    const deleted = this.#connection.clients.images.delete(request, callOptions);
    await unlessMissing(deleted).finally(() => this.#lookups.clear());
    this.#damaged.delete(name);
    this.#noteChange(name);
  }

  async #get(name: string): Promise<LocalImage | undefined> {
    const found = await unlessMissing(this.#connection.clients.images.get({ name }, callOptions));
    return found?.image && unlessMissing(this.#info(found.image));
  }

  /** Returns undefined if the image is damaged, or not for this platform. */
  async #info(image: Image): Promise<LocalImage | undefined> {
    const { target = createDescriptor() } = image;
    const { digest } = target;
    try {
      const details = await this.details(digest);
      const { config, configDigest, layerBytes, blobs } = details;
      this.#damaged.delete(image.name);
      const origin = originOf(image);
      return {
        name: image.name,
        digest: origin === 'pull' || origin === 'registry' ? digest : '',
        targetDigest: digest,
        target,
        origin,
        configDigest,
        sizeBytes: layerBytes.reduce((sum, size) => sum + size, 0),
        createdAt: config.createdAt,
        labels: config.labels,
        architecture: config.platform.architecture,
        os: config.platform.os,
        healthcheck: config.healthcheck,
        volumes: config.volumes,
        config,
        layerBytes,
        blobs,
        manifest: { digest: details.manifestDigest, size: details.manifestSize },
      };
    } catch (error) {
      if (!isShoalError(error) || connectionErrors.includes(error.code)) throw error;
      // Other clients of containerd create records for other platforms.
      if (error.details.platform === undefined) await this.#noteDamage(image, error.message);
      return undefined;
    }
  }

  async #noteDamage({ name, target }: Image, reason: string): Promise<void> {
    if (this.#damaged.has(name)) return;
    // The content is also missing if the image was removed after its record was read.
    const { images } = await this.#connection.clients.images.list(
      { filters: [`name==${JSON.stringify(name)}`] },
      callOptions,
    );
    if (images[0]?.target?.digest !== target?.digest || this.#damaged.has(name)) return;
    this.#damaged.set(name, reason);
    this.#deps.logger.error('an image is damaged: pull or load it again', { image: name, reason });
  }

  async #load(digest: string): Promise<ImageDetails> {
    const bytes = await this.#content.readDocument(digest);
    const document = parseManifest(bytes, `image ${digest}`);
    if (document.kind === 'index') return this.#loadIndexed(digest, document.manifests);
    const what = `configuration ${document.config.digest}`;
    const config = parseImageConfig(await this.#content.readDocument(document.config.digest), what);
    const chain = chainIds(config.diffIds);
    return {
      config,
      configDigest: document.config.digest,
      manifestDigest: digest,
      manifestSize: bytes.length,
      layers: document.layers,
      blobs: [document.config, ...document.layers],
      chainId: chain.at(-1) ?? '',
      // This is fast: containerd caches the size of a layer.
      layerBytes: await Promise.all(chain.map((key) => this.snapshotBytes(key, callOptions))),
    };
  }

  /** Loads the first manifest for this platform that is on this node. */
  async #loadIndexed(digest: string, manifests: readonly BlobDescriptor[]): Promise<ImageDetails> {
    for (const manifest of choosePlatform(manifests, this.#options.platform)) {
      if (await this.#content.has(manifest.digest)) return this.details(manifest.digest);
    }
    const platform = platformText(this.#options.platform);
    const message = `index ${digest} has no local image for ${platform}`;
    throw new ShoalError('not_found', message, { details: { platform } });
  }

  /**
   * Returns the disk usage of a layer or container; 0 if it does not exist. For a container,
   * containerd counts every file, which may take long: limit it with `options`.
   */
  async snapshotBytes(key: string, options: CallOptions): Promise<number> {
    const request = { snapshotter: this.#options.snapshotter, key };
    const { snapshots } = this.#connection.clients;
    return (await unlessMissing(snapshots.usage(request, options)))?.size ?? 0;
  }
}

/** A user's tag takes a built image from the swarm. Only the node names an image by its digest. */
function originOfName({ name: known, digest, origin }: LocalImage, name: string): ImageOrigin {
  if (origin === 'deployment' && name.includes('@')) return origin;
  // Only the repository that the image came from is known to have its digest.
  return digest !== '' && repositoryOf(name) === repositoryOf(known) ? 'registry' : 'import';
}

function originOf({ labels }: Image): ImageOrigin {
  if (labels[deploymentLabel] !== undefined) return 'deployment';
  if (labels[takenOverLabel] !== undefined) return 'takeover';
  if (labels[importedLabel] !== undefined) return 'import';
  return labels[pulledLabel] === undefined ? 'registry' : 'pull';
}

/** Returns the descriptor for an image record. */
export function targetOf(mediaType: string, digest: string, size: number): Descriptor {
  return createDescriptor({ mediaType: mediaType || mediaTypes.ociManifest, digest, size });
}
