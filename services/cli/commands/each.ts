/** Runs an action for several names; a failure does not stop the others. */
import type { Context } from '../context.ts';

/** After the last name, throws all failures together. */
export async function forEachName(
  names: readonly string[],
  act: (name: string) => Promise<void>,
): Promise<void> {
  const failures: unknown[] = [];
  for (const name of names) {
    try {
      await act(name);
    } catch (error) {
      failures.push(error);
    }
  }
  if (failures.length > 0) throw new AggregateError(failures, 'not all could be done');
}

/** Like `forEachName`, and prints each name for which the action has succeeded. */
export function changeEach(
  context: Context,
  names: readonly string[],
  change: (name: string) => Promise<unknown>,
): Promise<void> {
  return forEachName(names, async (name) => {
    await change(name);
    context.print(`${name}\n`);
  });
}
