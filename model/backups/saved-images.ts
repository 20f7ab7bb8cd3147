/** The images that backup targets have, because new machines could not pull them. */
import { type BackupTarget, SavedImage } from '#proto/gen/swarm';
import { type ResourceView, type ResourceWriter, StoredKind } from '../stored/stored-kind.ts';

export const savedImages = new StoredKind('shoal.saved-image', SavedImage);

export function digestIn(reference: string): string {
  return reference.split('@')[1] ?? '';
}

function keyOf({ repositoryId, reference }: SavedImage): string {
  return `${repositoryId}/${digestIn(reference)}`;
}

export function imagesIn(view: ResourceView, target: BackupTarget): SavedImage[] {
  return savedImages.all(view).filter(({ repositoryId }) => repositoryId === target.repositoryId);
}

export function putSavedImage(tx: ResourceWriter, image: SavedImage): void {
  savedImages.put(tx, keyOf(image), image);
}

export function removeSavedImage(tx: ResourceWriter, image: SavedImage): void {
  savedImages.put(tx, keyOf(image), undefined);
}
