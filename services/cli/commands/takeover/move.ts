/** The commands that move groups between Docker and Shoal, and show where they run. */

import type { Command } from 'commander';
import type { DockerFlags, FormatFlags, MoveFlags, UndoFlags } from '#services/takeover/flags';
import type { Context } from '../../context.ts';
import { dockerCommand, formatOption } from './flags.ts';
import { loadTakeover, takeoverContext } from './load.ts';
import { timeoutOption } from './move-flags.ts';

const groupText = 'A group, or one of its stacks, services or containers';

export function moveCommand(context: Context): Command {
  return dockerCommand('move')
    .description('Stop a group in Docker, start it in Shoal, and undo that if it does not run')
    .examples('shoal takeover move shop', 'shoal takeover move --all --timeout 5m')
    .argument('[group]', groupText)
    .option('--all', 'Move all groups, one after the other')
    .option('--discard-anonymous-volumes', 'Let Docker delete anonymous volumes that cannot move')
    .addOption(timeoutOption('Wait this long for running jobs, and for a group to run in Shoal'))
    .option('-y, --yes', 'Go on without asking if the move has warnings')
    .action(async (name: string | undefined, flags: MoveFlags) =>
      (await loadTakeover()).move(takeoverContext(context), name, flags),
    );
}

export function statusCommand(context: Context): Command {
  return dockerCommand('status')
    .description('Show where each group runs, and which nodes have joined')
    .examples('shoal takeover status')
    .addOption(formatOption())
    .action(async (flags: DockerFlags & FormatFlags) =>
      (await loadTakeover()).status(takeoverContext(context), flags),
    );
}

export function verifyCommand(context: Context): Command {
  return dockerCommand('verify')
    .description('Compare what runs in Shoal with what ran in Docker')
    .examples('shoal takeover verify', 'shoal takeover verify shop --format json')
    .argument('[group]', groupText)
    .addOption(formatOption())
    .action(async (name: string | undefined, flags: DockerFlags & FormatFlags) =>
      (await loadTakeover()).verify(takeoverContext(context), name, flags),
    );
}

export function undoCommand(context: Context): Command {
  return dockerCommand('undo')
    .description('Give a group, or all groups, back to Docker')
    .examples('shoal takeover undo shop', 'shoal takeover undo')
    .argument('[group]', groupText)
    .option(
      '--anywhere',
      'Start a replica without its data if Docker cannot use the node that has the data',
    )
    .addOption(timeoutOption('Wait this long for a group to run in Docker'))
    .option('-y, --yes', 'Go on without asking if changes or data stay behind in Shoal')
    .action(async (name: string | undefined, flags: UndoFlags) =>
      (await loadTakeover()).undo(takeoverContext(context), name, flags),
    );
}
