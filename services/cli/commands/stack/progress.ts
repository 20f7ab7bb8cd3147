/** How `stack deploy` and `stack rollback` talk to the user. */
import { systemClock } from '#lib/clock';
import type { DeployContext } from '#services/workflows/deploy/context';
import type { GateFlags } from '#services/workflows/deploy/gate';
import { Journal } from '#services/workflows/deploy/history/journal';
import type { WaitFlags } from '#services/workflows/deploy/wait/wait';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import type { FormatFlags } from '../../output/format-option.ts';
import { askerOf } from '../../terminal/consent.ts';

export function addPlanOptions(command: ShoalCommand): ShoalCommand {
  return command
    .option('-m, --message <text>', 'Say why, for "stack history"')
    .option('--strict', 'Change nothing if the plan has any warning, even mere advice')
    .option('-y, --yes', 'Go on even if that risks data, opens access or takes away a value');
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
  flags: FormatFlags & GateFlags & WaitFlags,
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
  return {
    ...context,
    confirm: askerOf(context),
    onStep: ({ Kind, Action }, text) => {
      if (!hasLiveLines || Kind !== 'service' || Action === 'remove') context.print(text);
      else context.journal?.write(text);
    },
  };
}
