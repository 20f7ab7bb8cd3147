/** `shoal node`: shows and changes the nodes of the swarm. */

import type { Command } from 'commander';
import { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { addingWith, addParts, part } from '../../parts.ts';

export async function nodeCommand(context: Context, args: readonly string[]): Promise<Command> {
  const node = new ShoalCommand('node').description('Manage the nodes of the swarm');
  const adding = addingWith(context);
  const parts = [
    adding(['ls', 'ps', 'inspect'], async () => (await import('./show.ts')).addShowCommands),
    adding(
      ['update', 'promote', 'demote', 'rm'],
      async () => (await import('./change.ts')).addChangeCommands,
    ),
    adding(['drain'], async () => (await import('./drain.ts')).addDrain),
    part(['add'], async () => (await import('./add.ts')).addCommand(context)),
    adding(['upgrade'], async () => (await import('./upkeep.ts')).addUpgrade),
    adding(['reboot'], async () => (await import('./upkeep.ts')).addReboot),
  ];
  await addParts(node, parts, args);
  return node;
}
