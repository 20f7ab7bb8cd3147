/** How `stack deploy` and `stack rollback` talk to the user. */
import { systemClock } from '#lib/clock';
import type { DeployContext } from '#services/deploy/context';
import { Journal } from '#services/deploy/history/journal';
import type { ReviewFlags } from '#services/deploy/plan/review';
import type { WaitFlags } from '#services/deploy/wait/wait';
import { confirms } from '#services/terminal/ask';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import type { FormatFlags } from '../../output/format-option.ts';

export function addPlanOptions(command: ShoalCommand): ShoalCommand {
  return command
    .option('-m, --message <text>', 'Say why, for "stack history"')
    .option('--strict', 'Change nothing if the plan warns of lost data, routes or protections')
    .option('-y, --yes', 'Go on without asking if the plan has warnings');
}

/** Runs the command with a context whose output also goes into the log of its deployment. */
export async function withJournal(
  context: Context,
  stack: string,
  command: (context: Context) => Promise<unknown>,
): Promise<void> {
  const journal = new Journal({ stack }, { client: () => context.client(), clock: systemClock });
  await journal.keep(() => command(journal.attach(context)));
}

export function deployContext(
  context: Context,
  flags: FormatFlags & ReviewFlags & WaitFlags,
): DeployContext {
  if (flags.format === 'json') {
    // Standard output then has only the steps.
    return {
      ...context,
      print: context.note,
      onStep: (step) => context.printJson?.(step),
    };
  }
  const hasLiveLines =
    context.live && context.printStyled && !(flags.dryRun || flags.detach || flags.quiet);
  const { hasKeyboard, showsErrors } = context.console();
  // A script that captures the question could wait for ever.
  const canAsk = hasKeyboard && showsErrors;
  const ask = (): Promise<boolean> => confirms(context, 'The plan has warnings.');
  return {
    ...context,
    confirm: canAsk ? ask : undefined,
    onStep: ({ Kind, Action }, text) => {
      if (!hasLiveLines || Kind !== 'service' || Action === 'remove') context.print(text);
      else context.journal?.write(text);
    },
  };
}
