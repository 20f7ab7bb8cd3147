/** `shoal takeover`: moves a running Docker Swarm to Shoal. The work is in services/takeover. */
import type { Command } from 'commander';
import { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { checkCommand, planCommand } from './check.ts';
import { finishCommand } from './finish.ts';
import { joinCommand, startCommand } from './member.ts';
import { moveCommand, statusCommand, undoCommand, verifyCommand } from './move.ts';

/** In the order in which an operator uses them: check, plan, start, join, move, …, finish. */
const commands: readonly ((context: Context) => Command)[] = [
  checkCommand,
  planCommand,
  startCommand,
  joinCommand,
  moveCommand,
  statusCommand,
  verifyCommand,
  undoCommand,
  finishCommand,
];

export function takeoverCommand(context: Context): Command {
  const takeover = new ShoalCommand('takeover')
    .description('Take over a running Docker Swarm, with a way back')
    .examples('shoal takeover check');
  for (const make of commands) takeover.addCommand(make(context));
  return takeover;
}
