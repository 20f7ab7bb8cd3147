/** Decides which images a target needs, and how long they stay there. Pure. */
import type { Snapshot } from '#lib/restic/types';
import type { ReadTx } from '#manager/state/store/types';
import { imageUsesOf } from '#manager/tasks/images/spare-plan';
import { digestIn } from '#model/backups/saved-images';
import { msOfTimestamp } from '#model/base/time';
import { isBuilt } from '#model/images/built';
import { fullImageName, pinnedNameOf, rememberedTags } from '#model/images/remembered-tags';
import { imagesOf } from '#model/images/signatures';
import type { BackupTarget, SavedImage } from '#proto/gen/swarm';

/** The time of a state is taken just after its images were noted. */
const sealMsMax = 60_000;

export interface NeededImage {
  /** The full name with its digest, or the name in the spec if that has no digest. */
  readonly reference: string;
  readonly isBuilt: boolean;
  /** No service runs it: it is the loaded base of a build. */
  readonly isBase?: true;
}

/**
 * One entry for each image from which a service may start tasks, and for each loaded base of a build.
 * A registry may have it.
 */
export function neededImages(view: ReadTx): NeededImage[] {
  const all = new Map<string, NeededImage>();
  const tags = rememberedTags.all(view);
  const isUnknown = (text: string): boolean =>
    !/@|\{\{/.test(text) && !tags.some(({ name }) => name === fullImageName(text));
  for (const tag of tags.filter(({ isBase }) => isBase))
    all.set(tag.digest, { reference: pinnedNameOf(tag), isBuilt: false, isBase: true });
  for (const stored of view.service.all().filter((one) => !one.runsInDocker && one.copyId === '')) {
    for (const reference of imagesOf(stored.spec?.task).filter(isUnknown))
      all.set(reference, { reference, isBuilt: false });
    for (const { service, reference } of imageUsesOf(stored, tags)) {
      if (all.get(digestIn(reference))?.isBuilt) continue;
      const built = isBuilt(service.spec?.annotations, reference);
      all.set(digestIn(reference), { reference, isBuilt: built });
    }
  }
  return [...all.values()];
}

/** The swarm of another lineage may remove its snapshots, and those from before a damage may lack data. */
export function isReliable({ lineage, savedAt }: SavedImage, target: BackupTarget): boolean {
  return lineage === target.lineage && msOfTimestamp(savedAt) > msOfTimestamp(target.doubtedUntil);
}

export function snapshotIdsOf({ blobs, formerSnapshotIds }: SavedImage): string[] {
  return [...new Set([...Object.values(blobs), ...formerSnapshotIds])];
}

/** Records that a backup of the state at `nowMs` names the image. The clock may have gone back. */
export function namedAt(image: SavedImage, nowMs: number): SavedImage {
  const timeMs = Math.floor(nowMs);
  return {
    ...image,
    firstStateMs: Math.min(image.firstStateMs || timeMs, timeMs),
    lastStateMs: Math.max(image.lastStateMs, timeMs),
  };
}

/** Whether one of the backups of the state may name the image. */
export function isNamed(image: SavedImage, states: readonly Pick<Snapshot, 'timeMs'>[]): boolean {
  // restic keeps whole seconds.
  const [fromMs, toMs] = [image.firstStateMs - 1_000, image.lastStateMs + sealMsMax];
  return states.some(({ timeMs }) => fromMs <= timeMs && timeMs <= toMs);
}
