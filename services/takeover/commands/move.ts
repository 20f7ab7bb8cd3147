/** `shoal takeover move` and `undo`. */

import { closeSync } from 'node:fs';
import { isatty } from 'node:tty';
import { Exit, interruptedCode } from '#lib/process/exit';
import type { TakeoverContext } from '../context.ts';
import type { MoveFlags, UndoFlags } from '../flags.ts';
import { FailedMove, moveGroups } from '../move/move.ts';
import { undoGroups } from '../move/undo.ts';
import { withSystems } from './systems.ts';

/**
 * A lost ssh connection must not leave a group stopped. Progress goes to standard error only, so
 * that no other write can fail before the end.
 */
function outliveTerminal(): void {
  process.on('SIGHUP', () => undefined);
  process.stderr.on('error', () => undefined);
  // Node.js aborts at its exit if it cannot reset a terminal, and a core dump would have secrets.
  const terminals = [0, 1, 2].filter(isatty);
  process.once('exit', () => {
    for (const descriptor of terminals) closeSync(descriptor);
  });
}

function summary(names: readonly string[], where: string): string {
  return names.length === 1
    ? `Group ${names[0]} runs in ${where}.\n`
    : `${names.length} groups run in ${where}.\n`;
}

export async function move(
  context: TakeoverContext,
  name: string | undefined,
  flags: MoveFlags,
): Promise<void> {
  if ((name === undefined) !== (flags.all === true)) {
    throw new Error('name one group, or give --all: "shoal takeover plan" lists the groups');
  }
  outliveTerminal();
  try {
    const names = await withSystems(context, flags, (all) => moveGroups(all, name, flags.timeout));
    context.print(summary(names, 'Shoal'));
    if (name === undefined) context.print('When you trust it, run "shoal takeover finish".\n');
  } catch (error) {
    const last = error instanceof AggregateError ? error.errors.at(-1) : error;
    throw last instanceof FailedMove && last.isInterrupted
      ? new Exit(interruptedCode, error)
      : error;
  }
}

export async function undo(
  context: TakeoverContext,
  name: string | undefined,
  flags: UndoFlags,
): Promise<void> {
  outliveTerminal();
  const options = { timeoutMs: flags.timeout, anywhere: flags.anywhere === true };
  const names = await withSystems(context, flags, (systems) => undoGroups(systems, name, options));
  context.print(
    names.length === 0 ? `${name ?? 'Everything'} runs in Docker.\n` : summary(names, 'Docker'),
  );
}
