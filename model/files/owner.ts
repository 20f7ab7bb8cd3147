/**
 * The owner of a project's files. Many images start as root and then become another user, so carried
 * files that would belong to root go to this owner, as they do under Compose.
 */
import { type Owner, ownerMax } from './archive.ts';

/** A label of the container, with `UID:GID`. */
export const projectOwnerLabel = 'shoal-stack.paths-owner';

/** Reads `UID:GID`, or a `UID` whose group has the same number. */
export function ownerIn(text: string): Owner | undefined {
  const [, uid, gid = uid] = /^(\d{1,10})(?::(\d{1,10}))?$/.exec(text) ?? [];
  const owner = [Number(uid), Number(gid)] as const;
  return owner.every((id) => id <= ownerMax) ? owner : undefined;
}

export function projectOwnerOf(
  labels: Readonly<Record<string, string>> | undefined,
): Owner | undefined {
  return ownerIn(labels?.[projectOwnerLabel] ?? '');
}
