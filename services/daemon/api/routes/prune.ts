/** What the routes that prune have in common. */
import { type ErrorCode, unlessMissing } from '#lib/errors';

/** False if the object is in use, which the code `inUse` says, or was removed in the meantime. */
export async function isRemoved(removal: Promise<unknown>, inUse: ErrorCode): Promise<boolean> {
  const removed = removal.then(() => true);
  return (await unlessMissing(removed, inUse)) ?? false;
}
