/** Lets tests run programs that Shoal does not use. */
import { type CommandResult, runCommand } from '../command.ts';
import type { Executable } from '../programs.ts';

export function anyProgram(name: string): Executable {
  return name as Executable;
}

export function runAny(name: string, args: readonly string[], input = ''): Promise<CommandResult> {
  return runCommand(anyProgram(name), args, input);
}
