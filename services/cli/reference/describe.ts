/** Describes the commands of `shoal` as data, for man pages and for the completion of shells. */
import type { Command, Option } from 'commander';
import { ShoalCommand } from '../command.ts';

/** Objects whose names a shell can complete, by asking the daemon. */
export const nameLists = {
  config: "config ls --format '{{.Name}}'",
  container: "ps --all --format '{{.Names}}'",
  'context-name': 'context ls --quiet',
  image: "image ls --format '{{.Repository}}:{{.Tag}}'",
  network: "network ls --format '{{.Name}}'",
  node: "node ls --format '{{.Hostname}}'",
  secret: "secret ls --format '{{.Name}}'",
  service: "service ls --format '{{.Name}}'",
  stack: "stack ls --format '{{.Name}}'",
  volume: "volume ls --format '{{.Name}}'",
} as const;
export type NameList = keyof typeof nameLists;

export interface OptionEntry {
  /** `--replicas`, and `-r` if there is a short form. */
  readonly names: readonly string[];
  /** The kind of value, such as `uint`; undefined for a switch. */
  readonly value: string | undefined;
  readonly choices: readonly string[];
  /** What the value names; undefined for other values, which may be files. */
  readonly list: NameList | undefined;
  readonly description: string;
  /** With choices and default, as in the help text. */
  readonly fullDescription: string;
}

export interface CommandEntry {
  /** `shoal service create` */
  readonly path: string;
  readonly usage: string;
  readonly description: string;
  /** Visible subcommands, in the order of the help text. */
  readonly children: readonly CommandEntry[];
  readonly options: readonly OptionEntry[];
  /** What the arguments name; undefined for other arguments, which may be files. */
  readonly names: NameList | undefined;
  readonly examples: readonly string[];
}

function isNameList(word: string): word is NameList {
  return Object.hasOwn(nameLists, word);
}

/** The first argument decides: `<service|task>` and `<service=replicas...>` are services. */
function namesOf(command: Command): NameList | undefined {
  const [word = ''] = command.registeredArguments[0]?.name().split(/[|=]/) ?? [];
  // `secret create` takes a new name.
  if (command.name() === 'create' && command.parent?.name() === word) return undefined;
  return isNameList(word) ? word : undefined;
}

function describeOption(option: Option, fullDescription: string): OptionEntry {
  const names = [option.long, option.short].filter((name) => name !== undefined && name !== null);
  return {
    names,
    value: /<(.+)>$/.exec(option.flags)?.[1],
    choices: option.argChoices ?? [],
    list: option.long === '--context' ? 'context-name' : undefined,
    description: option.description,
    fullDescription,
  };
}

export function describeCommand(command: Command, parent = ''): CommandEntry {
  const help = command.createHelp();
  const path = `${parent} ${command.name()}`.trim();
  return {
    path,
    usage: help.commandUsage(command),
    description: command.description(),
    children: help.visibleCommands(command).map((child) => describeCommand(child, path)),
    options: help
      .visibleOptions(command)
      .map((option) => describeOption(option, help.optionDescription(option))),
    names: namesOf(command),
    examples: command instanceof ShoalCommand ? command.exampleLines : [],
  };
}

/** The command and everything below it. */
export function allEntries(entry: CommandEntry): CommandEntry[] {
  return [entry, ...entry.children.flatMap(allEntries)];
}

export function lastWord(path: string): string {
  return path.slice(path.lastIndexOf(' ') + 1);
}
