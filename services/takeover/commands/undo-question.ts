/** Asks whether an undo may go on although something is lost. */
import { createInterface } from 'node:readline/promises';
import { type Clock, systemClock, within } from '#lib/clock';
import { confirms } from '#services/terminal/ask';
import type { TerminalContext } from '#services/terminal/context';

/** A script's answer is there at once. Its input may also stay open without one. */
export const answerMs = 2_000;

/** Undefined if there is no input. */
async function pipedAnswer(context: TerminalContext, clock: Clock): Promise<string | undefined> {
  const lines = createInterface({ input: context.input() });
  try {
    return (await within(clock, answerMs, lines[Symbol.asyncIterator]().next()))?.value;
  } finally {
    lines.close();
  }
}

function listOf(title: string, items: readonly string[]): string[] {
  return items.length === 0 ? [] : [title, ...items.map((item) => `  ${item}`)];
}

/** A script that gives no answer accepts the loss of changes, but not that of data. */
export async function acceptsLosses(
  context: TerminalContext,
  isAccepted: boolean,
  changes: readonly string[],
  data: readonly string[],
  clock: Clock = systemClock,
): Promise<boolean> {
  const warning = [
    ...listOf('Docker returns to the specs that it had. These changes will be lost:', changes),
    ...listOf('The group does not return with its data as it is now:', data),
  ].join('\n');
  if (!isAccepted && context.console().hasKeyboard) return confirms(context, warning);
  context.note(`${warning}\n`);
  if (isAccepted) return true;
  const answer = await pipedAnswer(context, clock);
  if (answer !== undefined) return /^y(es)?$/i.test(answer.trim());
  if (data.length > 0) context.note('Give --yes to go on all the same.\n');
  return data.length === 0;
}
