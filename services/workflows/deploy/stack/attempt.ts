/** Adds to an error which step failed, in the words of the docker client. */
import { messageOf } from '#lib/errors';

export async function attempt<T>(what: string, act: () => Promise<T>): Promise<T> {
  try {
    return await act();
  } catch (cause) {
    throw new Error(`failed to ${what}: ${messageOf(cause)}`, { cause });
  }
}
