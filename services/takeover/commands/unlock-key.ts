/** Takes the unlock key of Docker's swarm from the operator. */

import { isSystemError } from '#lib/disk/problem';
import { messageOf } from '#lib/errors';
import { readTextFile } from '#lib/files/read-text';
import { parseUnlockKey, unlockKeyIn } from '#model/cluster/unlock-key';
import type { TakeoverContext } from '../context.ts';
import { isLocked } from '../state/read-member.ts';

/** The file may also hold all that `docker swarm unlock-key` prints. */
async function keyIn(file: string): Promise<Uint8Array> {
  const text = await readTextFile(file).catch((cause: unknown) => {
    if (!isSystemError(cause)) throw cause;
    throw new Error(`cannot read the unlock key from ${file}: ${messageOf(cause)}`, { cause });
  });
  try {
    return parseUnlockKey(unlockKeyIn(text) ?? '');
  } catch (cause) {
    throw new Error(`${file}: ${messageOf(cause)}`, { cause });
  }
}

/**
 * Returns the key from the file, or else from the terminal. Returns undefined if the folder is not
 * locked, or if there is neither; the reader of the folder then says what to do.
 */
export async function askUnlockKey(
  context: TakeoverContext,
  swarmDir: string,
  file: string | undefined,
): Promise<Uint8Array | undefined> {
  if (!(await isLocked(swarmDir))) return undefined;
  if (file !== undefined) return keyIn(file);
  if (context.readSecret === undefined) return undefined;
  return parseUnlockKey(await context.readSecret("Unlock key of Docker's swarm: "));
}
