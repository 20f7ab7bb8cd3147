/**
 * Shared by the `inspect` commands: prints all objects that were found, then reports the others.
 */

import type { ShoalCommand } from '../command.ts';
import type { Context } from '../context.ts';
import { printInspected } from '../output/inspect.ts';
import { forEachName } from './each.ts';

export interface InspectFlags {
  readonly format?: string;
  readonly pretty?: boolean;
}

export async function inspectNames<T>(
  context: Context,
  names: readonly string[],
  flags: InspectFlags,
  find: (name: string) => Promise<T>,
  renderPretty?: (item: T) => string | Uint8Array,
): Promise<void> {
  if (flags.pretty === true && flags.format !== undefined) {
    throw new Error('--format is incompatible with --pretty');
  }
  const found: T[] = [];
  const finding = forEachName(names, async (name) => {
    found.push(await find(name));
  });
  try {
    await finding;
  } finally {
    if (flags.pretty === true && renderPretty !== undefined) {
      for (const item of found) {
        context.print(renderPretty(item));
        context.print('\n');
      }
    } else {
      printInspected(context, found, flags.format);
    }
  }
}

/** Adds the `inspect` of a group, with `--pretty` if there is a renderer. */
export function addInspect<T>(
  group: ShoalCommand,
  context: Context,
  find: (name: string) => Promise<T>,
  renderPretty?: (item: T) => string | Uint8Array,
): ShoalCommand {
  const command = group
    .command('inspect')
    .option('-f, --format <string>', 'Print as "json" or through a template');
  if (renderPretty) command.option('--pretty', 'Print a summary as text instead of JSON');
  return command.action((names: string[], flags: InspectFlags) =>
    inspectNames(context, names, flags, find, renderPretty),
  );
}
