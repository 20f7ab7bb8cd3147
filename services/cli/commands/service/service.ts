/** `shoal service` and its commands. */

import type { Command } from 'commander';
import { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { addingWith, addParts } from '../../parts.ts';

export async function serviceCommand(context: Context, args: readonly string[]): Promise<Command> {
  const service = new ShoalCommand('service')
    .description('Manage the services of the swarm')
    .enablePositionalOptions();
  const adding = addingWith(context);
  const parts = [
    adding(
      ['create', 'update', 'restart', 'scale', 'run-now', 'rm'],
      async () => (await import('./change.ts')).addChangeCommands,
    ),
    adding(['rollback'], async () => (await import('./rollback.ts')).addRollbackCommand),
    adding(['promote', 'abort'], async () => (await import('./release.ts')).addReleaseCommands),
    adding(['history'], async () => (await import('./history.ts')).addHistoryCommand),
    adding(['digests'], async () => (await import('./digests.ts')).addDigestsCommand),
    adding(['explain'], async () => (await import('./explain.ts')).addExplainCommand),
    adding(['rebalance'], async () => (await import('./rebalance.ts')).addRebalanceCommand),
    adding(['switchover'], async () => (await import('./switchover.ts')).addSwitchoverCommand),
    adding(['logs'], async () => (await import('./logs.ts')).addLogsCommand),
    adding(['erase-logs'], async () => (await import('./erase-logs.ts')).addEraseLogsCommand),
    adding(
      ['exec', 'cp', 'top', 'stats'],
      async () => (await import('./inside.ts')).addInsideCommands,
    ),
    adding(['run', 'debug'], async () => (await import('./one-off.ts')).addOneOffCommands),
    adding(['port-forward'], async () => (await import('./port-forward.ts')).addPortForwardCommand),
    adding(['ls', 'ps', 'inspect'], async () => (await import('./show.ts')).addShowCommands),
  ];
  await addParts(service, parts, args);
  return service;
}
