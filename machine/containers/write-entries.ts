/** Unpacks an archive of carried files at a place that no container can reach yet. */
import { chmod, lchown, lutimes, mkdir, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { ArchiveEntry, Owner } from '#model/files/archive';

/**
 * `root` must not exist, and becomes the first entry. Entries without an owner get `user`.
 * `firstId` is added to all owners.
 */
export async function writeEntries(
  root: string,
  entries: readonly ArchiveEntry[],
  user: Owner,
  modifiedAt?: Date,
  firstId = 0,
): Promise<void> {
  for (const { path, kind, mode, owner = user, data } of entries) {
    const target = join(root, path);
    if (kind === 'folder') await mkdir(target);
    else if (kind === 'file') await writeFile(target, data, { flag: 'wx', mode: 0o600 });
    else await symlink(Buffer.from(data), target);
    await lchown(target, owner[0] + firstId, owner[1] + firstId);
    if (kind !== 'link') await chmod(target, mode);
  }
  if (modifiedAt === undefined) return;
  for (const { path } of entries) await lutimes(join(root, path), modifiedAt, modifiedAt);
}
