/**
 * Loads only the commands that a command line names. Loading all of them takes longer than most
 * commands run.
 */
import type { Command } from 'commander';
import type { ShoalCommand } from './command.ts';

/** Commands that one module defines. */
export interface Part {
  /** The names and aliases that select this part. Without any, it loads only with all others. */
  readonly names: readonly string[];
  /** Imports the module and adds its commands. `rest` are the arguments after the name. */
  add(parent: ShoalCommand, rest: readonly string[]): Promise<void>;
}

/** A part whose module returns its commands. */
export function part(
  names: readonly string[],
  make: (rest: readonly string[]) => Promise<Command | readonly Command[]>,
): Part {
  return {
    names,
    add: async (parent, rest) => {
      for (const command of [await make(rest)].flat()) parent.addCommand(command);
    },
  };
}

/** Makes parts whose modules have a function that adds their commands. */
export function addingWith<C>(context: C) {
  type Add = (parent: ShoalCommand, context: C) => void;
  return (names: readonly string[], load: () => Promise<Add>): Part => ({
    names,
    add: async (parent) => (await load())(parent, context),
  });
}

/** Returns the arguments from the first one that is not an option of `parent` or its value. */
export function afterOptions(parent: Command, args: readonly string[]): readonly string[] {
  const [first = '', ...rest] = args;
  const flag = first.split('=')[0];
  const option = parent.options.find(({ long, short }) => flag === long || first === short);
  if (option === undefined) return args;
  return afterOptions(parent, option.required && flag === first ? rest.slice(1) : rest);
}

/**
 * Adds the part that `args` name. If they name none, it adds all parts, because help, suggestions
 * and completion need them.
 */
export async function addParts(
  parent: ShoalCommand,
  parts: readonly Part[],
  args: readonly string[],
): Promise<void> {
  const [name = '', ...rest] = afterOptions(parent, args);
  const named = parts.find(({ names }) => names.includes(name));
  if (named !== undefined) return named.add(parent, rest);
  for (const each of parts) await each.add(parent, []);
}
