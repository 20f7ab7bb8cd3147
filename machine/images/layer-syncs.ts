/**
 * The layers that this process has unpacked and not yet synced. Their files are whole, so containers
 * may use them. One sync makes them all durable, and then they get their label. A layer that has no
 * label and is not listed here may have been damaged by a power cut.
 */
import { type Clock, sleep } from '#lib/clock';
import { explain, unlessMissing } from '#lib/errors';
import { KeyedMutex } from '#lib/keyed-mutex';
import type { Logger } from '#lib/log';
import { createInfo } from '#proto/gen/containerd/snapshots';
import { createFieldMask } from '#proto/gen/google';
import { type Connection, callOptions } from '../containerd-client/connection.ts';
import { type LayerFiles, syncedBytesLabel } from './layer-files.ts';

/** Lets the task start first: containerd's own small syncs would wait behind this large one. */
export const syncDelayMs = 5_000;

export interface LayerSyncsDeps {
  readonly connection: Connection;
  readonly snapshotter: string;
  readonly layerFiles: Pick<LayerFiles, 'sync'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class LayerSyncs {
  /** By chain id. Hold it to read or change a snapshot together with its entry here. */
  readonly turns = new KeyedMutex();
  readonly #deps: LayerSyncsDeps;
  readonly #stopping: AbortSignal;
  /** By chain id. */
  readonly #directories = new Map<string, string>();

  constructor(deps: LayerSyncsDeps, stopping: AbortSignal) {
    this.#deps = deps;
    this.#stopping = stopping;
  }

  add(chainId: string, directory: string): void {
    this.#directories.set(chainId, directory);
  }

  has(chainId: string): boolean {
    return this.#directories.has(chainId);
  }

  /** Syncs all layers that were added so far. Errors: unavailable. */
  async flush(signal: AbortSignal = this.#stopping): Promise<void> {
    const layers = [...this.#directories];
    if (layers.length === 0) return;
    const sizes = await this.#deps.layerFiles
      .sync([...this.#directories.values()], signal)
      .catch((error: unknown) => {
        // The kernel reports a lost write once, so a second sync would prove nothing.
        if (!signal.aborted) this.#directories.clear();
        throw error;
      });
    for (const [index, [chainId, directory]] of layers.entries()) {
      await this.turns.run(chainId, async () => {
        // The layer may have been removed and unpacked again since the sync began.
        if (this.#directories.get(chainId) !== directory) return;
        await this.label(chainId, sizes[index] ?? 0);
        this.#directories.delete(chainId);
      });
    }
  }

  flushLater(): void {
    if (this.#directories.size === 0) return;
    const { clock, logger } = this.#deps;
    sleep(clock, syncDelayMs, this.#stopping)
      .then(() => this.flush())
      .catch((error: unknown) => {
        if (this.#stopping.aborted) return;
        logger.warn('unpacked layers were not synced', { reason: explain(error) });
      });
  }

  /** Records that a layer is durable. */
  async label(chainId: string, bytes: number): Promise<void> {
    const { connection, snapshotter } = this.#deps;
    const info = createInfo({ name: chainId, labels: { [syncedBytesLabel]: String(bytes) } });
    const updateMask = createFieldMask({ paths: [`labels.${syncedBytesLabel}`] });
    const request = { snapshotter, info, updateMask };
    await unlessMissing(connection.clients.snapshots.update(request, callOptions));
  }
}
