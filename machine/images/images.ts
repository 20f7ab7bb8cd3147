/**
 * The images of a node: finds, pulls, imports and removes them. Only pulls contact a registry, and
 * concurrent pulls of the same image share one download.
 */
import { ShoalError } from '#lib/errors';
import { KeyedMutex } from '#lib/keyed-mutex';
import type { Logger } from '#lib/log';
import { abortable, ignoreRejection } from '#lib/signal';
import { copyOut } from './copy-out.ts';
import { ImageStore, type ImageStoreOptions } from './image-store.ts';
import { importArchive } from './import.ts';
import { LayerChecks } from './layer-checks.ts';
import type { LayerFiles } from './layer-files.ts';
import type { LayerSyncs } from './layer-syncs.ts';
import type { LeaseDeps } from './lease.ts';
import { pullImage } from './pull.ts';
import type { RegistryAuth } from './registry-client/credentials.ts';
import { openRepository } from './registry-client/mirrors.ts';
import { parsePlatform } from './registry-client/platform.ts';
import type { RegistryQueriesDeps } from './registry-client/queries.ts';
import { type ImageReference, parseReference, referenceName } from './registry-client/reference.ts';
import type { ImageSource } from './registry-client/registry.ts';
import type { RegistrySettings } from './registry-client/settings.ts';
import { withRetries } from './registry-client/transport/retry.ts';
import type {
  DamagedImage,
  ImageInfo,
  ImageOrigin,
  Images,
  PullOptions,
  PullProgress,
  RemovedImage,
  UserDatabase,
} from './types.ts';
import type { ImageViews } from './view.ts';

export interface ContainerdImagesOptions extends ImageStoreOptions {
  readonly registries: Pick<RegistrySettings, 'insecure' | 'mirrors'>;
}

export interface ContainerdImagesDeps extends LeaseDeps, RegistryQueriesDeps {
  readonly logger: Logger;
  readonly views: ImageViews;
  readonly users: { read(chainId: string): Promise<UserDatabase> };
  readonly layerFiles: LayerFiles;
  readonly layerSyncs: LayerSyncs;
}

interface PullRequest {
  readonly reference: ImageReference;
  readonly auth: RegistryAuth | undefined;
  readonly options: PullOptions;
}

/** A pull that several callers wait for. It is aborted when the last of them aborts. */
interface SharedPull {
  readonly result: Promise<ImageInfo>;
  readonly abort: AbortController;
  readonly listeners: Set<(progress: PullProgress) => void>;
  waiting: number;
}

export class ContainerdImages implements Images {
  readonly store: ImageStore;
  readonly layerChecks: LayerChecks;
  needsSignature?: (name: string) => boolean;
  readonly #options: ContainerdImagesOptions;
  readonly #deps: ContainerdImagesDeps;
  readonly #pulls = new Map<string, SharedPull>();
  readonly #transfers = new KeyedMutex();

  constructor(options: ContainerdImagesOptions, deps: ContainerdImagesDeps) {
    this.#options = options;
    this.#deps = deps;
    this.store = new ImageStore(options, deps);
    this.layerChecks = new LayerChecks({ ...deps, ...options, store: this.store });
  }

  find(reference: string): Promise<ImageInfo | undefined> {
    return this.store.find(reference);
  }

  list(): Promise<readonly ImageInfo[]> {
    return this.store.list();
  }

  damaged(): readonly DamagedImage[] {
    return this.store.damaged();
  }

  async pull(
    reference: string,
    auth: RegistryAuth | undefined,
    signal: AbortSignal,
    onProgress: (progress: PullProgress) => void = () => {},
    options: PullOptions = {},
  ): Promise<ImageInfo> {
    signal.throwIfAborted();
    const requested = { reference: parseReference(reference), auth, options };
    if (options.from !== undefined) return this.#pull(requested, signal, onProgress);
    // The key includes the credentials and the stack, so that no caller benefits from those of another.
    const key = JSON.stringify([referenceName(requested.reference), auth, options]);
    const shared = this.#pulls.get(key) ?? this.#startPull(key, requested);
    shared.waiting++;
    shared.listeners.add(onProgress);
    try {
      return await abortable(shared.result, signal);
    } finally {
      shared.listeners.delete(onProgress);
      shared.waiting--;
      if (shared.waiting === 0) {
        shared.abort.abort(new ShoalError('cancelled', `pull of ${reference} was cancelled`));
        // Keep new callers from joining the aborted pull.
        if (this.#pulls.get(key) === shared) this.#pulls.delete(key);
      }
    }
  }

  importArchive(
    archive: AsyncIterable<Uint8Array>,
    signal: AbortSignal,
    platforms: readonly string[] = [],
  ): Promise<readonly string[]> {
    const deps = { ...this.#deps, ...this.#options, store: this.store };
    return importArchive(deps, archive, signal, platforms.map(parsePlatform));
  }

  async copyOut(
    reference: string,
    path: string,
    target: string,
    signal: AbortSignal,
  ): Promise<boolean> {
    const chainId = await abortable(ignoreRejection(this.#checkedLayers(reference)), signal);
    const copy = (root: string): Promise<boolean> => copyOut(root, path, target, signal);
    return (await this.#deps.views.withRoot(chainId, copy)) ?? false;
  }

  async users(reference: string): Promise<UserDatabase> {
    return this.#deps.users.read(await this.#checkedLayers(reference));
  }

  /** Returns the chain id of the image, once its unpacked files are known to be whole. */
  async #checkedLayers(reference: string): Promise<string> {
    const image = await this.store.require(reference);
    const { chainId } = await this.store.details(image.targetDigest);
    await this.layerChecks.ensure(chainId);
    return chainId;
  }

  tag(reference: string, name: string, origin?: ImageOrigin): Promise<void> {
    return this.store.tag(reference, name, origin);
  }

  remove(reference: string, keepsImage = false): Promise<RemovedImage> {
    return this.store.remove(reference, keepsImage);
  }

  #startPull(key: string, requested: PullRequest): SharedPull {
    const abort = new AbortController();
    const listeners = new Set<(progress: PullProgress) => void>();
    const onProgress = (progress: PullProgress): void => {
      for (const listener of listeners) listener(progress);
    };
    const { reference, auth, options } = requested;
    const access = { domain: reference.domain, stack: options.stack, auth };
    const pulling = this.#deps.logins.attempt(access, abort.signal, (login) =>
      this.#pull({ ...requested, auth: login }, abort.signal, onProgress),
    );
    const result = pulling.finally(() => {
      if (this.#pulls.get(key)?.abort === abort) this.#pulls.delete(key);
    });
    // If all callers have aborted, none of them handles a failure.
    ignoreRejection(result);
    const shared = { result, abort, listeners, waiting: 0 };
    this.#pulls.set(key, shared);
    return shared;
  }

  async #pull(
    { reference, auth, options }: PullRequest,
    signal: AbortSignal,
    onProgress: (progress: PullProgress) => void,
  ): Promise<ImageInfo> {
    const name = referenceName(reference);
    const platform = options.platform ? parsePlatform(options.platform) : undefined;
    const { breaker, clock } = this.#deps;
    const fetch = options.isRefresh ? breaker.createFetch() : withRetries(this.#deps.fetch, clock);
    const access = { fetch, limits: options.stack === undefined ? undefined : this.#deps.limits };
    const origin = options.from?.origin ?? 'pull';
    const repository =
      options.from?.source ?? openRepository(reference, auth, this.#options.registries, access);
    const current = options.isRefresh && (await this.#findCurrent(reference, repository, signal));
    if (current) return current;
    const syncsLater = options.stack !== undefined || options.from !== undefined;
    const unpacksEarly = !this.needsSignature?.(name);
    await pullImage(
      { ...this.#deps, ...this.#options, store: this.store, transfers: this.#transfers },
      { reference, repository, origin, platform, syncsLater, unpacksEarly, signal, onProgress },
    );
    const info = await this.store.find(name);
    if (info !== undefined) return info;
    const message = `image ${name} was pulled but its content is not usable`;
    throw new ShoalError('data_loss', message);
  }

  /** Returns the local image if the registry still has the same digest for its tag. */
  async #findCurrent(
    reference: ImageReference,
    repository: ImageSource,
    signal: AbortSignal,
  ): Promise<ImageInfo | undefined> {
    const local = await this.store.find(referenceName(reference));
    if (local === undefined) return undefined;
    const digest = await repository.digestOf(reference.tag, signal);
    if (local.targetDigest === digest) return local;
    if (digest === undefined || local.digest !== '') return undefined;
    // An image of a Docker Engine has lost its manifest, and has the registry's digest as an alias.
    const alias = await this.store.find(referenceName({ ...reference, digest }));
    return alias?.configDigest === local.configDigest ? local : undefined;
  }
}
