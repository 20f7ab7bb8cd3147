/** Gives a target the images that new machines could not pull, before the state that names them. */
import { explain, isShoalError, ShoalError } from '#lib/errors';
import { imagesSeries } from '#lib/restic/tags';
import type { Snapshot } from '#lib/restic/types';
import { abortable, withEither } from '#lib/signal';
import { printable } from '#lib/text/printable';
import type { LeaderLoopDeps } from '#manager/state/loop/leader-loop';
import { isInRegistry } from '#manager/tasks/images/spare-plan';
import { digestIn, imagesIn, putSavedImage, removeSavedImage } from '#model/backups/saved-images';
import { accessTo } from '#model/backups/targets';
import { timestampOfMs } from '#model/base/time';
import type { ImageLocation } from '#proto/gen/shoal';
import { type BackupTarget, SavedImage, UnsavedImage } from '#proto/gen/swarm';
import {
  isNamed,
  isReliable,
  type NeededImage,
  namedAt,
  neededImages,
  snapshotIdsOf,
} from './plan.ts';
import type { ImageAccess } from './types.ts';

/** Deployments during an upload bring further images. They must not keep the state from its backup. */
const passesMax = 3;
/** The record of a target lists at most this many unsaved images. */
const unsavedMax = 50;
/** The backup of the state waits for the registry. */
const registryMsMax = 15_000;

export class ImageSaver {
  readonly #images: ImageAccess;
  readonly #deps: LeaderLoopDeps;
  /** The images that a registry hands out without a login. */
  #public = new Set<string>();

  constructor(images: ImageAccess, deps: LeaderLoopDeps) {
    this.#images = images;
    this.#deps = deps;
  }

  /** Call it right before a backup of the state. Returns the images that the target lacks. */
  async save(target: BackupTarget, signal: AbortSignal): Promise<UnsavedImage[]> {
    const { store, clock } = this.#deps;
    const results = new Map<string, UnsavedImage | undefined>();
    for (let pass = 0; pass < passesMax; pass++) {
      for (const image of neededImages(store.view)) {
        if (results.has(image.reference)) continue;
        results.set(image.reference, await this.#attempt(target, image, signal));
      }
    }
    const needed = neededImages(store.view).map(({ reference }) => reference);
    const digests = new Set(needed.map(digestIn));
    this.#public = new Set(needed.filter((reference) => this.#public.has(reference)));
    await store.update((tx) => {
      for (const image of imagesIn(tx, target)) {
        if (digests.has(digestIn(image.reference))) putSavedImage(tx, namedAt(image, clock.now()));
      }
    });
    return [...results.values()].flatMap((one) => one ?? []).slice(0, unsavedMax);
  }

  async #attempt(
    target: BackupTarget,
    image: NeededImage,
    signal: AbortSignal,
  ): Promise<UnsavedImage | undefined> {
    const { reference } = image;
    const digest = digestIn(reference);
    const known = imagesIn(this.#deps.store.view, target).find(
      (one) => digestIn(one.reference) === digest,
    );
    if (this.#public.has(reference) || (known && isReliable(known, target))) return undefined;
    try {
      const location = await abortable(this.#images.locate(reference), signal);
      const found = location.image;
      if (found === undefined && known !== undefined) return undefined;
      if (found === undefined && image.isBuilt)
        return UnsavedImage.create({ reference, error: 'no node that is up has it' });
      if (found === undefined || isInRegistry(found, reference)) {
        const isPublic = await this.#isPublic(reference, signal);
        if (isPublic) return undefined;
        // A copy serves only the digest of its own manifest.
        if (found?.digest !== digest)
          return isPublic === false
            ? UnsavedImage.create({ reference, needsLogin: true })
            : undefined;
      } else if (digest === '') return UnsavedImage.create({ reference });
      await this.#upload(target, image, location, known, signal);
      return undefined;
    } catch (error) {
      signal.throwIfAborted();
      if (!isShoalError(error)) throw error;
      return UnsavedImage.create({ reference, error: printable(explain(error)) });
    }
  }

  /**
   * A login may have expired by the day of a restore, and new machines lack those of the nodes.
   * Undefined if the registry does not answer.
   */
  async #isPublic(reference: string, signal: AbortSignal): Promise<boolean | undefined> {
    const { isPublic = async () => true } = this.#images;
    const late = new AbortController();
    const timer = this.#deps.clock.schedule(registryMsMax, () =>
      late.abort(new ShoalError('deadline_exceeded', 'the registry does not answer')),
    );
    try {
      const answer = await withEither([signal, late.signal], (end) => isPublic(reference, end));
      if (answer) this.#public.add(reference);
      return answer;
    } catch (error) {
      signal.throwIfAborted();
      if (!isShoalError(error)) throw error;
      return undefined;
    } finally {
      timer.cancel();
    }
  }

  /** Uploads only the blobs that no other image of the target has. */
  async #upload(
    target: BackupTarget,
    { reference, isBuilt }: NeededImage,
    { nodeId, image: found }: ImageLocation,
    known: SavedImage | undefined,
    signal: AbortSignal,
  ): Promise<void> {
    const { store, clock, log } = this.#deps;
    const { files, holderOf } = this.#images;
    const held = { reference, holder: holderOf(nodeId) };
    const all = await files.blobsOf(held, signal);
    const reliable = imagesIn(store.view, target).filter((one) => isReliable(one, target));
    const places = new Map(reliable.flatMap(({ blobs }) => Object.entries(blobs)));
    const missing = all.filter(({ digest }) => !places.has(digest));
    const id = await files.upload(accessTo(store.view, target), held, missing, signal);
    // Earlier states name the snapshots of the record that this one replaces.
    const earlier = known?.lineage === target.lineage ? known : undefined;
    const saved = SavedImage.create({
      ...earlier,
      repositoryId: target.repositoryId,
      lineage: target.lineage,
      reference,
      isBuilt,
      platform: `${found?.os}/${found?.architecture}`,
      blobs: Object.fromEntries(all.map(({ digest }) => [digest, places.get(digest) ?? id])),
      formerSnapshotIds: earlier ? snapshotIdsOf(earlier) : [],
      savedAt: timestampOfMs(clock.now()),
    });
    await store.update((tx) => putSavedImage(tx, saved));
    log.info('saved an image in a backup target', { target: target.spec?.name, image: reference });
  }

  /**
   * Drops the images that no kept state names, and those that have lost a snapshot. Returns the
   * snapshots that nothing needs any more. `own` are all that stay of this lineage.
   */
  async release(target: BackupTarget, own: readonly Snapshot[]): Promise<Snapshot[]> {
    const states = own.filter(({ volumeId }) => volumeId === '');
    const ids = new Set(own.map(({ id }) => id));
    const used = await this.#deps.store.update((tx) => {
      const needed = new Set(neededImages(tx).map(({ reference }) => digestIn(reference)));
      for (const image of imagesIn(tx, target)) {
        const isOwn = image.lineage === target.lineage;
        const isWanted = needed.has(digestIn(image.reference)) || (isOwn && isNamed(image, states));
        const isBroken = isOwn && !Object.values(image.blobs).every((id) => ids.has(id));
        if (isBroken || !isWanted) removeSavedImage(tx, image);
      }
      return new Set(imagesIn(tx, target).flatMap(snapshotIdsOf));
    });
    return own.filter(({ id, volumeId }) => volumeId === imagesSeries && !used.has(id));
  }
}
