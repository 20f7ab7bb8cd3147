/**
 * Gets an image that this node lacks: from its registry, or else from another node. The registry
 * comes first, because it alone defines its tags and because copies load the managers. For an image
 * that a deployment has built, the nodes come first.
 */
import { type Clock, within } from '#lib/clock';
import { isShoalError, ShoalError } from '#lib/errors';
import { withEither } from '#lib/signal';
import { repositoryOf } from '#machine/images/match';
import type { RegistryAuth } from '#machine/images/registry-client/credentials';
import type { ImageInfo, Images } from '#machine/images/types';
import { acceptsWorkerTag, isUnreachable, withWorkerAdvice } from '#model/images/tag-trust';
import type { ImageLocation } from '#proto/gen/shoal';
import type { Copy, ImageCopier } from './image-copier.ts';

/** A registry nearby answers within this time, and the other nodes are not asked at all. */
export const headStartMs = 250;
/** How much longer a registry may stay silent once another node is known to have the image. */
export const patienceMs = 3_000;
/** Within this time, a node that is busy or looks for a new leader answers again, or is down. */
export const silentNodeWaitMs = 30_000;

export interface MissingImageDeps {
  readonly clock: Clock;
  readonly images: Pick<Images, 'pull'>;
  readonly copier: Pick<ImageCopier, 'locate' | 'copy'>;
}

/** An id also reads as a tag, but no other node may say what it stands for. */
const idPattern = /^(?:sha256:[0-9a-f]+|[0-9a-f]{12,64})$/;

const isPinned = ({ reference }: Copy): boolean => reference.includes('@');

/** A name without a registry or an account stands for Docker Hub's own images. */
function mayBePushed(reference: string): boolean {
  return !repositoryOf(reference).startsWith('docker.io/library/');
}

/** Throws the error of the registry if no node has the image. */
export async function fetchMissingImage(
  wanted: Copy & { readonly stack: string },
  auth: RegistryAuth | undefined,
  deps: MissingImageDeps,
): Promise<ImageInfo> {
  const { reference, stack, signal } = wanted;
  const { images, copier } = deps;
  const pull = (until: AbortSignal, onProgress?: () => void): Promise<ImageInfo> =>
    images.pull(reference, auth, until, onProgress, { stack });
  if (idPattern.test(reference)) return pull(signal);
  if (wanted.isBuilt) {
    const location = await copier.locate(wanted, [], silentNodeWaitMs);
    if (location !== undefined) return copier.copy(wanted, location);
    if (mayBePushed(reference)) return pull(signal);
    throw new ShoalError('not_found', `no node has the built image ${reference}`);
  }
  let search: Promise<ImageLocation | undefined> | undefined;
  const locate = (): Promise<ImageLocation | undefined> => {
    // Only the doubts of the last search belong into the error.
    search = copier.locate({ ...wanted, onDoubt: () => {} });
    return search;
  };
  const answered = Promise.withResolvers<'answered'>();
  const onAnswer = (): void => answered.resolve('answered');
  const giveUp = new AbortController();
  const pulling = withEither([signal, giveUp.signal], (either) => pull(either, onAnswer));
  pulling.then(onAnswer, onAnswer);
  const early = await outrunRegistry(wanted, answered.promise, locate, deps.clock);
  if (early !== undefined) {
    giveUp.abort(new ShoalError('cancelled', 'another node has the image'));
    // A node that only claims to have the image must not keep the task from its registry.
    return copier
      .copy(wanted, early)
      .catch((error) => pull(signal).catch(() => Promise.reject(error)));
  }
  try {
    return await pulling;
  } catch (error) {
    if (signal.aborted || !isShoalError(error) || error.code === 'invalid_argument') throw error;
    const location = (await search) ?? (await copier.locate(wanted, [], silentNodeWaitMs));
    if (location === undefined) throw error;
    const takesAnyNode = isPinned(wanted) || acceptsWorkerTag(reference, error);
    if (location.isTrusted || takesAnyNode) return copier.copy(wanted, location);
    throw isUnreachable(error) ? withWorkerAdvice(error, reference, location) : error;
  }
}

/** Returns a node to copy from if it is not worth waiting for the registry any longer. */
async function outrunRegistry(
  wanted: Copy,
  answered: Promise<'answered'>,
  locate: () => Promise<ImageLocation | undefined>,
  clock: Clock,
): Promise<ImageLocation | undefined> {
  if ((await within(clock, headStartMs, answered)) === 'answered') return undefined;
  const location = await Promise.race([answered, locate()]);
  if (location === 'answered' || location === undefined) return undefined;
  if (isPinned(wanted) && location.image?.isImported === true) return location;
  if (!isPinned(wanted) && !location.isTrusted) return undefined;
  return (await within(clock, patienceMs, answered)) === 'answered' ? undefined : location;
}
