/** Asks before a command removes things. */
import { createInterface } from 'node:readline/promises';
import type { Context } from '../context.ts';

/** Shows the warning and reads the answer from standard input. Anything but yes means no. */
export async function confirms(context: Context, warning: string): Promise<boolean> {
  context.note(`WARNING! ${warning}\nAre you sure you want to continue? [y/N] `);
  const lines = createInterface({ input: context.input() });
  try {
    for await (const line of lines) return /^y(es)?$/i.test(line.trim());
    return false;
  } finally {
    lines.close();
  }
}
