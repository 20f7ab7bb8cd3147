/**
 * Keeps containers from using layers that a power cut may have damaged: those that an earlier
 * process has unpacked and not synced. They are compared with their blobs, which are always durable.
 */
import { RecentMap } from '#lib/collections';
import { explain, isShoalError, ShoalError, unlessMissing } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Info } from '#proto/gen/containerd/snapshots';
import { callOptions } from '../containerd-client/connection.ts';
import type { LoadDeps } from './import.ts';
import { lateSyncLabel, syncedBytesLabel } from './layer-files.ts';
import { chainIds } from './layers.ts';
import { withLease } from './lease.ts';
import { unpackLayers } from './unpack.ts';

/** More images than a node usually has. */
const checksMax = 512;

export interface LayerChecksDeps extends LoadDeps {
  readonly logger: Logger;
}

export class LayerChecks {
  readonly #deps: LayerChecksDeps;
  readonly #checks = new RecentMap<string, Promise<void>>(checksMax);

  constructor(deps: LayerChecksDeps) {
    this.#deps = deps;
  }

  /** Resolves when the layer and those below it may be used. Repairs them if needed. */
  async ensure(chainId: string): Promise<void> {
    if (this.#deps.layerSyncs.has(chainId)) return;
    const check = this.#checks.get(chainId) ?? this.#check(chainId);
    this.#checks.set(chainId, check);
    check.catch(() => this.#checks.delete(chainId));
    await check;
  }

  /** The same for the layers of an existing container. */
  async ensureBelow(containerId: string): Promise<void> {
    await this.ensure((await this.#stat(containerId))?.parent ?? '');
  }

  async #check(chainId: string): Promise<void> {
    const unsynced: Info[] = [];
    for (let layer = await this.#stat(chainId); layer; layer = await this.#stat(layer.parent)) {
      if (layer.labels[syncedBytesLabel] === undefined) unsynced.push(layer);
    }
    if (unsynced.length === 0) return;
    try {
      await this.#repair(chainId);
    } catch (cause) {
      const reason = explain(cause);
      if (unsynced.some(({ labels }) => lateSyncLabel in labels)) {
        const message = `the files of the image may be damaged and cannot be unpacked again (${reason}): pull or load it again`;
        const code = isShoalError(cause, 'unavailable') ? 'unavailable' : 'data_loss';
        throw new ShoalError(code, message, { cause });
      }
      // Layers of 0.2.0 have been in use without a check. A lack of space must not end that.
      this.#deps.logger.warn('old layers are used without a check', { chainId, reason });
    }
  }

  async #repair(chainId: string): Promise<void> {
    const { store } = this.#deps;
    const images = await store.list();
    const image = images.find(({ config }) => chainIds(config.diffIds).includes(chainId));
    if (image === undefined) throw new ShoalError('not_found', `no image has layer ${chainId}`);
    const input = { ...(await store.details(image.targetDigest)), diffIds: image.config.diffIds };
    await withLease(this.#deps, (clients) => unpackLayers(clients, this.#deps, input));
  }

  async #stat(key: string): Promise<Info | undefined> {
    if (key === '') return undefined;
    const { connection, snapshotter } = this.#deps;
    const found = connection.clients.snapshots.stat({ snapshotter, key }, callOptions);
    return (await unlessMissing(found))?.info;
  }
}
