/** The reference of `shoal`, from the definitions that also make its help and man pages. */
import { makeProgram } from '#services/cli/program';
import {
  allEntries,
  type CommandEntry,
  describeCommand,
  type OptionEntry,
} from '#services/cli/reference/describe';
import { code, codeBlock, plain, table } from './markdown.ts';

function link(text: string, { path }: CommandEntry): string {
  return `[${code(text)}](#${path.replaceAll(' ', '-')})`;
}

function optionRow({ names, value, fullDescription }: OptionEntry): string[] {
  return [code(...names), value === undefined ? '' : code(value), plain(fullDescription)];
}

/** Leaves out the subcommand `help`, which every group has. */
function isListed({ path }: CommandEntry): boolean {
  return !path.endsWith(' help');
}

function depthOf({ path }: CommandEntry): number {
  return path.split(' ').length;
}

/** Equal for two names of one command. */
function definitionOf({ path, usage, description, options }: CommandEntry): string {
  return JSON.stringify([usage.slice(path.length), description, options.map(optionRow)]);
}

/** Finds the shortcuts, such as `shoal run`, and the commands that they stand for. */
function shortcutsOf(entries: readonly CommandEntry[]): Map<CommandEntry, CommandEntry> {
  const subcommands = entries.filter((entry) => depthOf(entry) > 2);
  const byDefinition = new Map(subcommands.map((entry) => [definitionOf(entry), entry]));
  return new Map(
    entries.flatMap((entry) => {
      const command = depthOf(entry) === 2 ? byDefinition.get(definitionOf(entry)) : undefined;
      return command === undefined ? [] : [[entry, command] as const];
    }),
  );
}

function childRow(child: CommandEntry, command = child): string[] {
  const purpose = command === child ? plain(child.description) : `Short for ${code(command.path)}`;
  return [link(child.path, command), purpose];
}

/**
 * The first command that has an option describes it, and later ones link to that command.
 * `describers` remembers these commands by the options' rows.
 */
function optionRows(entry: CommandEntry, describers: Map<string, CommandEntry>): string[][] {
  const groups = Map.groupBy(
    entry.options.filter(({ names }) => !names.includes('--help')),
    (option) => describers.getOrInsert(optionRow(option).join(), entry),
  );
  const shared = [...groups]
    .filter(([describer]) => describer !== entry)
    .map(([describer, options]) => [
      code(...options.flatMap(({ names }) => names)),
      '',
      `As in ${link(describer.path, describer)}`,
    ]);
  return [...(groups.get(entry) ?? []).map(optionRow), ...shared];
}

function section(entry: CommandEntry, children: string[][], options: string[][]): string[] {
  const { path, usage, description, examples } = entry;
  return [
    `${depthOf(entry) > 2 ? '###' : '##'} ${path}`,
    plain(description),
    codeBlock([usage]),
    ...(children.length === 0 ? [] : [table(['command', 'purpose'], children)]),
    ...(options.length === 0 ? [] : [table(['option', 'value', 'meaning'], options)]),
    ...(examples.length === 0 ? [] : ['Examples:', codeBlock(examples)]),
  ];
}

export const program = describeCommand((await makeProgram({ version: '' })).command);

export function commandBlocks(): string[] {
  const entries = allEntries(program).filter(isListed);
  const shortcuts = shortcutsOf(entries);
  const describers = new Map<string, CommandEntry>();
  return entries
    .filter((entry) => !shortcuts.has(entry))
    .flatMap((entry) => {
      const children = entry.children.filter(isListed);
      const rows = children.map((child) => childRow(child, shortcuts.get(child)));
      return section(entry, rows, optionRows(entry, describers));
    });
}
