/**
 * Unpacks layers into snapshots. Each layer is applied on top of the previous one and committed
 * under its chain id, so layers that images share are unpacked only once. The files of all layers
 * are synced together at the end.
 */

import { explain, isShoalError, ShoalError, unlessMissing } from '#lib/errors';
import type { Random } from '#lib/random';
import { createDescriptor } from '#proto/gen/containerd/types';
import { callOptions } from '../containerd-client/connection.ts';
import { ContentStore } from './content-store.ts';
import { downloadType, type Unpack } from './early-unpack.ts';
import { type LayerFiles, lateSyncLabel, syncedBytesLabel, topDirectory } from './layer-files.ts';
import type { LayerSyncs } from './layer-syncs.ts';
import { chainIds, configLabels } from './layers.ts';
import type { LeasedClients } from './lease.ts';
import type { BlobDescriptor } from './registry-client/manifest.ts';

export interface UnpackDeps {
  readonly random: Random;
  readonly snapshotter: string;
  readonly layerFiles: LayerFiles;
  readonly layerSyncs: LayerSyncs;
}

export interface UnpackInput {
  readonly layers: readonly BlobDescriptor[];
  readonly diffIds: readonly string[];
  readonly configDigest: string;
  /** Calls `unpack` when the layer's bytes can be read. Absent if all are in the content store. */
  readonly whenReadable?: <T>(layer: BlobDescriptor, unpack: Unpack<T>) => Promise<T>;
  /** Called for each layer that had to be unpacked. */
  readonly onLayer?: (layer: BlobDescriptor) => void;
  /** Whether to measure the files of layers that were synced. */
  readonly checksFiles?: boolean;
  /** Whether to return before the files are synced. */
  readonly syncsLater?: boolean;
  /** Aborts the unpacking. */
  readonly signal?: AbortSignal;
}

interface Step {
  readonly layer: BlobDescriptor;
  readonly parent: string;
  readonly chainId: string;
  readonly diffId: string;
}

interface Extracted {
  readonly key: string;
  readonly directory: string;
}

class Unpacker {
  readonly #clients: LeasedClients;
  readonly #deps: UnpackDeps;
  readonly #input: UnpackInput;

  constructor(clients: LeasedClients, deps: UnpackDeps, input: UnpackInput) {
    this.#clients = clients;
    this.#deps = deps;
    this.#input = input;
  }

  /** Makes sure that the layer is unpacked and whole. Returns whether its files are new. */
  async provide(step: Step): Promise<boolean> {
    const isRepaired = await this.#deps.layerSyncs.turns.run(step.chainId, () => this.#check(step));
    if (isRepaired !== undefined) return isRepaired;
    await this.#create(step);
    return true;
  }

  /** Returns whether the layer had to be repaired, or undefined if it does not exist. */
  async #check(step: Step): Promise<boolean | undefined> {
    const { layerFiles, layerSyncs } = this.#deps;
    const labels = await this.#hold(step.chainId);
    if (labels === undefined) return undefined;
    if (layerSyncs.has(step.chainId)) return false;
    const syncedBytes = labels[syncedBytesLabel];
    if (syncedBytes !== undefined && this.#input.checksFiles !== true) return false;
    const directory = await this.#directoryOf(step.chainId);
    if (syncedBytes !== undefined && (await layerFiles.hasSize(directory, syncedBytes))) {
      return false;
    }
    return this.#repair(step, directory);
  }

  /**
   * Returns the labels of a snapshot, or undefined if it does not exist. The lease keeps it even if
   * the image that has it is removed meanwhile.
   */
  async #hold(key: string): Promise<Readonly<Record<string, string>> | undefined> {
    const { snapshotter } = this.#deps;
    const { leases, leaseId, snapshots } = this.#clients;
    const resource = { id: key, type: `snapshots/${snapshotter}` };
    await leases.addResource({ id: leaseId, resource }, callOptions);
    const found = await unlessMissing(snapshots.stat({ snapshotter, key }, callOptions));
    return found && (found.info?.labels ?? {});
  }

  async #create(step: Step): Promise<void> {
    const { snapshotter, layerSyncs } = this.#deps;
    const { key, directory } = await this.#extract(step);
    try {
      const labels = { [lateSyncLabel]: 'true' };
      const request = { snapshotter, name: step.chainId, key, labels, parent: '' };
      await layerSyncs.turns.run(step.chainId, async () => {
        await this.#clients.snapshots.commit(request, callOptions);
        layerSyncs.add(step.chainId, directory);
      });
    } catch (error) {
      await this.#remove(key);
      // Another pull has committed the same layer meanwhile.
      if (!isShoalError(error, 'already_exists')) throw error;
    }
  }

  /** A snapshot with containers or other layers on it cannot be removed, so only its files change. */
  async #repair(step: Step, directory: string): Promise<boolean> {
    const { layerFiles, layerSyncs } = this.#deps;
    const { signal } = this.#input;
    const fresh = await this.#extract(step);
    try {
      const layer = { digest: step.layer.digest, directory };
      const wasDamaged = await layerFiles.repair(layer, fresh.directory, signal);
      const [bytes = 0] = await layerFiles.sync([directory], signal);
      await layerSyncs.label(step.chainId, bytes);
      return wasDamaged;
    } finally {
      await this.#remove(fresh.key);
    }
  }

  /** Unpacks the layer into a new snapshot, which the caller commits or removes. */
  #extract(step: Step): Promise<Extracted> {
    const unpack: Unpack<Extracted> = (source, signal) => this.#apply(step, source, signal);
    return this.#input.whenReadable?.(step.layer, unpack) ?? unpack(step.layer, this.#input.signal);
  }

  async #apply(step: Step, source: BlobDescriptor, signal?: AbortSignal): Promise<Extracted> {
    const { layer, parent, chainId, diffId } = step;
    const key = this.#newKey('extract', chainId);
    const request = { snapshotter: this.#deps.snapshotter, key, parent, labels: {} };
    const { mounts } = await this.#clients.snapshots.prepare(request, callOptions);
    try {
      const { mediaType, digest, size } = source;
      const diff = createDescriptor({ mediaType, digest, size });
      const { applied } = await this.#clients.diff.apply(
        // containerd 1.6 ignores `syncFs`.
        { diff, mounts, payloads: {}, syncFs: false },
        // No deadline: on a slow disk a layer of 10 GB takes an hour.
        signal === undefined ? {} : { signal },
      );
      if (applied?.digest === diffId) return { key, directory: topDirectory(mounts) };
      const message = `layer ${layer.digest} unpacks to ${applied?.digest}, its image says ${diffId}`;
      throw new ShoalError('data_loss', message);
    } catch (error) {
      await this.#remove(key);
      throw error;
    }
  }

  /** containerd tells the directory of a layer only in the mounts of a view. */
  async #directoryOf(chainId: string): Promise<string> {
    const key = this.#newKey('view', chainId);
    const request = { snapshotter: this.#deps.snapshotter, key, parent: chainId, labels: {} };
    try {
      const { mounts } = await this.#clients.snapshots.view(request, callOptions);
      await this.#remove(key);
      return topDirectory(mounts);
    } catch (error) {
      // If the directory is gone, the error names it.
      const missing = /failed to stat parent: stat (\/.+\/fs): no such file/.exec(explain(error));
      if (missing?.[1] === undefined) throw error;
      return missing[1];
    }
  }

  #newKey(purpose: string, chainId: string): string {
    return `${purpose}-${Buffer.from(this.#deps.random.bytes(6)).toString('hex')} ${chainId}`;
  }

  async #remove(key: string): Promise<void> {
    await this.#clients.snapshots.remove({ snapshotter: this.#deps.snapshotter, key }, callOptions);
  }
}

/**
 * Unpacks the layers, and labels the configuration so that it protects them. Errors: data_loss if a
 * layer does not match the configuration.
 */
export async function unpackLayers(
  clients: LeasedClients,
  deps: UnpackDeps,
  input: UnpackInput,
): Promise<void> {
  const { layers, diffIds, configDigest } = input;
  if (layers.length !== diffIds.length) {
    throw new ShoalError(
      'data_loss',
      `the image has ${layers.length} layers but its configuration lists ${diffIds.length}`,
    );
  }
  // Such a layer would be read from the download of another image.
  if (layers.some(({ mediaType }) => mediaType === downloadType)) {
    throw new ShoalError('data_loss', `the image has a layer of the reserved type ${downloadType}`);
  }
  const unpacker = new Unpacker(clients, deps, input);
  const chain = chainIds(diffIds);
  let parent = '';
  try {
    for (const [index, layer] of layers.entries()) {
      const step = { layer, parent, chainId: chain[index] ?? '', diffId: diffIds[index] ?? '' };
      if (await unpacker.provide(step)) input.onLayer?.(layer);
      parent = step.chainId;
    }
    if (input.syncsLater !== true) await deps.layerSyncs.flush(input.signal);
  } finally {
    // Also after a failure: the next attempt uses the layers that are done.
    deps.layerSyncs.flushLater();
  }
  if (parent === '') return;
  await new ContentStore(clients).addLabels(configDigest, configLabels(deps.snapshotter, parent));
}
