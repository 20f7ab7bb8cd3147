/**
 * Makes sure that images are present. An image with a digest is used as it is. A tag may have
 * moved, so its registry is asked; if that fails, the present image is used. Tasks that need the
 * same image share one pull or copy, which is aborted only when no task waits for it.
 */

import { explain, isShoalError, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import { abortable, ignoreRejection } from '#lib/signal';
import { fullName } from '#machine/images/match';
import type { RegistryAuth } from '#machine/images/registry-client/credentials';
import { accessDenied } from '#machine/images/registry-client/transport/failure';
import type { ImageInfo, Images } from '#machine/images/types';
import { isRefusedAs } from '#model/reasons/refusals';
import { TaskError } from '#model/reasons/task';
import { fetchMissingImage, type MissingImageDeps } from '../../images/missing-image.ts';

export interface ImagePullerDeps extends MissingImageDeps {
  readonly images: Pick<Images, 'find' | 'pull' | 'tag'>;
  readonly log: Logger;
  /** Called after a pull or copy has brought an image that the node did not have by that name. */
  onPulled?(image: ImageInfo): void;
}

/** A task that needs an image. */
export interface Waiter {
  readonly taskId: string;
  /** Of its service. It decides whether the node may ask a credential helper. */
  readonly stack: string;
  /** Whether a deployment has built the image. */
  readonly isBuilt?: boolean;
  readonly signal: AbortSignal;
  onStatus(message: string): void;
}

interface Pull {
  readonly done: Promise<ImageInfo>;
  readonly abort: AbortController;
  readonly waiters: Waiter[];
  /** Why another node may have the image although none was found. */
  readonly doubts: ReadonlySet<string>;
}

export class ImagePuller {
  readonly #deps: ImagePullerDeps;
  readonly #pulls = new Map<string, Pull>();

  constructor(deps: ImagePullerDeps) {
    this.#deps = deps;
  }

  /** Throws `not_found` with Docker's text, `unauthenticated`, or the error of the pull. */
  async ensure(
    reference: string,
    auth: RegistryAuth | undefined,
    waiter: Waiter,
  ): Promise<ImageInfo> {
    const { signal, stack } = waiter;
    const present = await this.#deps.images.find(reference);
    if (present !== undefined && !isTag(reference, present))
      return this.#keepDigest(reference, present);
    signal.throwIfAborted();
    const isRefresh = present !== undefined;
    const key = JSON.stringify([reference, auth, stack, isRefresh]);
    const running = this.#pulls.get(key);
    running?.waiters.push(waiter);
    const pull = running ?? this.#begin(key, { reference, first: waiter }, auth, present);
    try {
      return await abortable(pull.done, signal);
    } catch (error) {
      if (signal.aborted) throw error;
      if (present === undefined) throw withReason(explainPull(reference, error), pull);
      const reason = isShoalError(error) ? error.message : explain(error);
      const fields = { image: reference, reason };
      this.#deps.log.info('using the present image: its registry did not answer', fields);
      return present;
    } finally {
      pull.waiters.splice(pull.waiters.indexOf(waiter), 1);
      if (pull.waiters.length === 0) pull.abort.abort();
    }
  }

  /**
   * Names an image by its digest if no registry has it. Another build of its tag may otherwise
   * replace the only manifest with the digest that the service is pinned to.
   */
  async #keepDigest(reference: string, image: ImageInfo): Promise<ImageInfo> {
    const name = reference.includes('@') ? fullName(reference) : undefined;
    if (name === undefined || name === image.name || image.digest !== '') return image;
    await this.#deps.images.tag(reference, name);
    return { ...image, name };
  }

  #begin(
    key: string,
    { reference, first }: { readonly reference: string; readonly first: Waiter },
    auth: RegistryAuth | undefined,
    present: ImageInfo | undefined,
  ): Pull {
    const { stack, isBuilt } = first;
    const isRefresh = present !== undefined;
    const abort = new AbortController();
    const { signal } = abort;
    const waiters = [first];
    const taskId = (): string => waiters.at(-1)?.taskId ?? '';
    const onStatus = (message: string): void => {
      for (const waiter of waiters) waiter.onStatus(message);
    };
    const doubts = new Set<string>();
    const onDoubt = (reason: string): void => void doubts.add(reason);
    const forget = (): void => {
      if (this.#pulls.get(key) === pull) this.#pulls.delete(key);
    };
    const fetching = isRefresh
      ? this.#deps.images.pull(reference, auth, signal, undefined, { isRefresh, stack })
      : fetchMissingImage(
          { reference, stack, isBuilt, taskId, signal, onStatus, onDoubt },
          auth,
          this.#deps,
        );
    const reported = fetching.then((image) => {
      if (image.configDigest !== present?.configDigest) this.#deps.onPulled?.(image);
      return image;
    });
    // Waiting callers handle a failure; after all have left, it does not matter.
    const pull: Pull = { done: ignoreRejection(reported.finally(forget)), abort, waiters, doubts };
    signal.addEventListener('abort', forget);
    this.#pulls.set(key, pull);
    return pull;
  }
}

/** An id or a digest always means the same image. */
function isTag(reference: string, found: ImageInfo): boolean {
  return !reference.includes('@') && found.name === fullName(reference);
}

function withReason(cause: unknown, { doubts }: Pull): unknown {
  if (!isShoalError(cause)) return cause;
  const { code, message, details } = cause;
  const reason = doubts.size === 0 ? 'no-image' : 'image-away';
  return new TaskError(reason, code, [message, ...doubts].join('; '), { cause, details });
}

function explainPull(reference: string, cause: unknown): unknown {
  if (isShoalError(cause, 'not_found')) {
    return new ShoalError('not_found', `No such image: ${reference}`, { cause });
  }
  if (isShoalError(cause, 'unauthenticated') || isShoalError(cause, 'permission_denied')) {
    const advice = 'log in and update the service with --with-registry-auth';
    const isComplete = isRefusedAs(cause, 'registry-denied');
    const start = isComplete ? '' : `${accessDenied} for ${reference}: `;
    const text = `${start}${cause.message}: ${advice}`;
    return new ShoalError(cause.code, text, { cause });
  }
  // Another node may have the image or reach the registry, so do not keep the task here.
  if (isShoalError(cause, 'unavailable') || isShoalError(cause, 'deadline_exceeded')) {
    return new ShoalError('not_found', `No such image: ${reference} (${cause.message})`, { cause });
  }
  return cause;
}
