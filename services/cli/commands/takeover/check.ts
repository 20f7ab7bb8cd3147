/** `takeover check` and `takeover plan`, which change nothing. */
import type { Command } from 'commander';
import type { Context } from '../../context.ts';
import {
  type DockerFlags,
  dockerCommand,
  type FormatFlags,
  formatOption,
  unlockKeyOption,
} from './flags.ts';
import { loadTakeover } from './load.ts';

export function checkCommand(context: Context): Command {
  return dockerCommand('check')
    .description('List what would differ in Shoal and what blocks; exit code 1 if anything blocks')
    .addOption(unlockKeyOption())
    .addOption(formatOption())
    .examples('shoal takeover check', 'shoal takeover check --unlock-key-file key --format json')
    .action(async (flags: DockerFlags & FormatFlags) =>
      (await loadTakeover()).check(context, flags),
    );
}

export function planCommand(context: Context): Command {
  return dockerCommand('plan')
    .description('Show the groups that move together, their order and their interruption')
    .addOption(unlockKeyOption())
    .addOption(formatOption())
    .examples('shoal takeover plan')
    .action(async (flags: DockerFlags & FormatFlags) =>
      (await loadTakeover()).plan(context, flags),
    );
}
