/**
 * Copies images from other nodes. A copy is a pull with a node as its source, so it takes only the
 * missing layers and verifies each. It is stored by digest and gets no tag that could become stale.
 */
import { type Clock, sleep } from '#lib/clock';
import { hasCode, isShoalError, ShoalError } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import type { Logger } from '#lib/log';
import { parseReference, repositoryName } from '#machine/images/registry-client/reference';
import type { ImageInfo, Images, PullProgress } from '#machine/images/types';
import type { ImageLocation } from '#proto/gen/shoal';
import { NodeSource } from './node-source.ts';
import type { ImageManagers, WantedImage } from './types.ts';

/** Each copy takes three blobs at once. More would only share the same bandwidth. */
const copiesMax = 2;
/** Nodes that may send damaged data before a copy fails. */
const sourcesMax = 3;
/** Each report of a task is a write to the cluster's state. */
const progressPeriodMs = 2_000;
const searchPauseMs = 1_000;

export interface ImageCopierDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly images: Pick<Images, 'find' | 'pull'>;
  readonly managers: ImageManagers;
  /** Of this node: `os/architecture[/variant]`. */
  readonly platform: string;
}

export interface Copy extends WantedImage {
  readonly signal: AbortSignal;
  /** Gets a line for the status of the task. */
  onStatus(message: string): void;
  /** Gets the reason why a node may have the image although none was found. */
  onDoubt?(reason: string): void;
}

export class ImageCopier {
  readonly #deps: ImageCopierDeps;
  readonly #copies = new Limiter(copiesMax);

  constructor(deps: ImageCopierDeps) {
    this.#deps = deps;
  }

  /**
   * Undefined if no node has the image, or if the leader does not answer. Asks again
   * for up to `waitMs` while a node is silent but not down.
   */
  async locate(
    { reference, taskId, signal, onDoubt }: Copy,
    avoidedNodeIds: readonly string[] = [],
    waitMs = 0,
  ): Promise<ImageLocation | undefined> {
    const { managers, platform, log, clock } = this.#deps;
    const endMs = clock.monotonic() + waitMs;
    try {
      const ask = (): Promise<ImageLocation> =>
        managers.locate({ taskId: taskId(), reference, platform, avoidedNodeIds }, signal);
      let location = await ask();
      while (location.isIncomplete && clock.monotonic() < endMs) {
        await sleep(clock, searchPauseMs, signal);
        location = await ask();
      }
      if (location.image !== undefined) return location;
      for (const warning of location.warnings) onDoubt?.(warning);
      return undefined;
    } catch (error) {
      signal.throwIfAborted();
      if (!isShoalError(error)) throw error;
      log.info('cannot look for an image on other nodes', { reference, reason: error.message });
      if (reference.includes('@') && hasCode(error, 'unavailable', 'deadline_exceeded')) {
        onDoubt?.('the leader did not answer, and another node may have the image');
      }
      return undefined;
    }
  }

  async copy(copy: Copy, location: ImageLocation): Promise<ImageInfo> {
    const reference = parseReference(copy.reference);
    const name = `${repositoryName(reference)}@${reference.digest || location.image?.digest}`;
    const present = await this.#deps.images.find(name);
    if (present !== undefined) return present;
    copy.onStatus(`copying image from ${location.hostname}`);
    return this.#copies.run(() => this.#pull(name, copy, location, []), copy.signal);
  }

  async #pull(
    name: string,
    copy: Copy,
    location: ImageLocation,
    avoided: string[],
  ): Promise<ImageInfo> {
    const { images, log } = this.#deps;
    const relocate = ({ nodeId }: ImageLocation): Promise<ImageLocation | undefined> => {
      if (!avoided.includes(nodeId)) avoided.push(nodeId);
      return this.locate(copy, avoided);
    };
    const source = new NodeSource(copy, location, { ...this.#deps, relocate });
    const imported = copy.isBuilt ? 'deployment' : 'import';
    const from = { source, origin: location.image?.isImported ? imported : 'registry' } as const;
    try {
      const onProgress = this.#progressOf(copy, source);
      const image = await images.pull(name, undefined, copy.signal, onProgress, { from });
      log.info('image copied from another node', { image: name, node: source.location.hostname });
      copy.onStatus(`image copied from ${source.location.hostname}`);
      return image;
    } catch (cause) {
      if (copy.signal.aborted || !isShoalError(cause)) throw cause;
      // `unavailable` is a blob that ends early.
      const isDamaged = cause.code === 'data_loss' || cause.code === 'unavailable';
      const next = isDamaged ? await relocate(source.location) : undefined;
      if (next !== undefined && !avoided.includes(next.nodeId) && avoided.length < sourcesMax) {
        return this.#pull(name, copy, next, avoided);
      }
      const what = `cannot copy ${copy.reference} from ${source.location.hostname}`;
      throw new ShoalError(cause.code, `${what}: ${cause.message}`, { cause });
    }
  }

  #progressOf(copy: Copy, source: NodeSource): (progress: PullProgress) => void {
    const { clock } = this.#deps;
    const bytesByLayer = new Map<string, number>();
    let reportedAtMs = clock.monotonic();
    return ({ id, current }) => {
      if (current !== undefined) bytesByLayer.set(id, current);
      if (clock.monotonic() - reportedAtMs < progressPeriodMs) return;
      reportedAtMs = clock.monotonic();
      const megabytes = [...bytesByLayer.values()].reduce((sum, bytes) => sum + bytes, 0) / 1e6;
      copy.onStatus(`copying image from ${source.location.hostname}: ${Math.round(megabytes)} MB`);
    };
  }
}
