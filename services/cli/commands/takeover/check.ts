/** `takeover check` and `takeover plan`, which change nothing. */

import type { Command } from 'commander';
import type { ReportFlags } from '#services/takeover/flags';
import type { Context } from '../../context.ts';
import { dockerCommand, formatOption, unlockKeyOption } from './flags.ts';
import { loadTakeover, takeoverContext } from './load.ts';

const discardText = 'Judge as for a move with this option';

export function checkCommand(context: Context): Command {
  return dockerCommand('check')
    .description('List what would differ in Shoal; exit with 1 if anything blocks the takeover')
    .option('--discard-anonymous-volumes', discardText)
    .addOption(unlockKeyOption())
    .addOption(formatOption())
    .examples('shoal takeover check', 'shoal takeover check --unlock-key-file key --format json')
    .action(async (flags: ReportFlags) =>
      (await loadTakeover()).check(takeoverContext(context), flags),
    );
}

export function planCommand(context: Context): Command {
  return dockerCommand('plan')
    .description('Show the groups that move together, their order and their downtime')
    .option('--discard-anonymous-volumes', discardText)
    .addOption(unlockKeyOption())
    .addOption(formatOption())
    .examples('shoal takeover plan')
    .action(async (flags: ReportFlags) =>
      (await loadTakeover()).plan(takeoverContext(context), flags),
    );
}
