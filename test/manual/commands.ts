/** The reference of `shoal`, from the definitions that also make its help and man pages. */
import { makeProgram } from '#services/cli/program';
import {
  allEntries,
  type CommandEntry,
  describeCommand,
  type OptionEntry,
} from '#services/cli/reference/describe';
import { code, codeBlock, plain, table } from './markdown.ts';

function link({ path }: CommandEntry): string {
  return `[${code(path)}](#${path.replaceAll(' ', '-')})`;
}

function optionRow({ names, value, fullDescription }: OptionEntry): string[] {
  return [code(...names), value === undefined ? '' : code(value), plain(fullDescription)];
}

/** Leaves out the subcommand `help`, which every group has. */
function isListed({ path }: CommandEntry): boolean {
  return !path.endsWith(' help');
}

function section(entry: CommandEntry): string[] {
  const { path, usage, description, examples } = entry;
  const children = entry.children.filter(isListed);
  const options = entry.options.filter(({ names }) => !names.includes('--help'));
  const childRows = children.map((child) => [link(child), plain(child.description)]);
  return [
    `${path.split(' ').length > 2 ? '###' : '##'} ${path}`,
    plain(description),
    codeBlock([usage]),
    ...(children.length === 0 ? [] : [table(['command', 'purpose'], childRows)]),
    ...(options.length === 0
      ? []
      : [table(['option', 'value', 'meaning'], options.map(optionRow))]),
    ...(examples.length === 0 ? [] : ['Examples:', codeBlock(examples)]),
  ];
}

const program = describeCommand((await makeProgram({ version: '' })).command);

export function commandBlocks(): string[] {
  return allEntries(program).filter(isListed).flatMap(section);
}
