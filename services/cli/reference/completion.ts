/** `shoal completion`: prints a script with which a shell completes commands, options and names. */
import { Argument, type Command } from 'commander';
import { ShoalCommand } from '../command.ts';
import type { Context } from '../context.ts';
import { bashCompletion } from './bash.ts';
import { type CommandEntry, describeCommand } from './describe.ts';
import { fishCompletion } from './fish.ts';
import { zshCompletion } from './zsh.ts';

const scripts: Readonly<Record<string, (program: CommandEntry) => string>> = {
  bash: bashCompletion,
  zsh: zshCompletion,
  fish: fishCompletion,
};

export function completionCommand(context: Context, program: Command): Command {
  return new ShoalCommand('completion')
    .description('Print the completion script for a shell')
    .addArgument(new Argument('<shell>', 'bash, zsh or fish').choices(Object.keys(scripts)))
    .examples(
      'source <(shoal completion bash)',
      'shoal completion fish > ~/.config/fish/completions/shoal.fish',
    )
    .action((shell: string) => context.print(scripts[shell]?.(describeCommand(program)) ?? ''));
}
