/** Brings an image that no node has back from a backup target, onto the leader's node. */
import { explain, isShoalError, ShoalError } from '#lib/errors';
import type { LeaderLoopDeps } from '#manager/state/loop/leader-loop';
import type { ReadTx } from '#manager/state/store/types';
import type { ImageBackups } from '#manager/tasks/images/spare-keeper';
import { digestIn, imagesIn } from '#model/backups/saved-images';
import { accessTo, backupTargets } from '#model/backups/targets';
import { tagsNamed } from '#model/images/remembered-tags';
import type { BackupTarget, SavedImage } from '#proto/gen/swarm';
import type { ImageAccess } from './types.ts';

function copiesOf(view: ReadTx, reference: string): (readonly [BackupTarget, SavedImage])[] {
  return backupTargets.all(view).flatMap((target) =>
    imagesIn(view, target)
      .filter((image) => digestIn(image.reference) === digestIn(reference))
      .map((image) => [target, image] as const),
  );
}

export function imageBackups(images: ImageAccess, { store, log }: LeaderLoopDeps): ImageBackups {
  /** A deployment without a build looks the tag up. It may mean a newer image by now. */
  async function freeTagOf(reference: string): Promise<string | undefined> {
    const [name = ''] = reference.split('@');
    const hasTag = name.lastIndexOf(':') > name.lastIndexOf('/');
    const hasMoved = tagsNamed(store.view, name).some((tag) => tag.digest !== digestIn(reference));
    if (!hasTag || hasMoved) return undefined;
    return (await images.locate(name)).image === undefined ? name : undefined;
  }
  return {
    isInherited: (reference) =>
      copiesOf(store.view, reference).some(([target, image]) => target.lineage !== image.lineage),
    restore: async (reference, signal) => {
      const reasons: string[] = [];
      for (const [target, image] of copiesOf(store.view, reference)) {
        try {
          const tag = await freeTagOf(image.reference);
          await images.files.restore(accessTo(store.view, target), image, tag, signal);
          log.info('a node has an image of a backup target', { image: reference });
          return;
        } catch (error) {
          signal.throwIfAborted();
          if (!isShoalError(error)) throw error;
          reasons.push(explain(error));
        }
      }
      const [code, why] =
        reasons.length === 0
          ? (['not_found', 'no backup target has it'] as const)
          : (['failed_precondition', reasons.join('; ')] as const);
      throw new ShoalError(code, `cannot restore image ${reference}: ${why}`);
    },
  };
}
