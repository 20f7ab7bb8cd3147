/** The completion script for fish. */
import {
  allEntries,
  type CommandEntry,
  lastWord,
  nameLists,
  type OptionEntry,
} from './describe.ts';

/** Inside single quotes fish reads only `\'` and `\\`. */
const quote = (text: string): string => `'${text.replace(/['\\]/g, '\\$&')}'`;

function optionLine(condition: string, option: OptionEntry): string {
  const { names, value, choices, list, description } = option;
  const flags = names.map((name) =>
    name.startsWith('--') ? ` -l ${name.slice(2)}` : ` -s ${name.slice(1)}`,
  );
  const offered = list === undefined ? choices.join(' ') : `(__shoal_names ${list})`;
  const words = offered === '' ? ' -r -F' : ` -x -a ${quote(offered)}`;
  return `${condition}${flags.join('')}${value === undefined ? '' : words} -d ${quote(description)}`;
}

function linesOf({ path, children, options, names }: CommandEntry): string[] {
  const condition = `complete -c shoal -n ${quote(`__shoal_at ${quote(path)}`)}`;
  return [
    ...children.map(
      (child) => `${condition} -f -a ${lastWord(child.path)} -d ${quote(child.description)}`,
    ),
    ...options.map((option) => optionLine(condition, option)),
    ...(names === undefined ? [] : [`${condition} -f -a '(__shoal_names ${names})'`]),
  ];
}

export function fishCompletion(program: CommandEntry): string {
  const entries = allEntries(program);
  const lists = Object.entries(nameLists);
  return `# Completion of shoal for fish, written by 'shoal completion fish'.
set -g __shoal_paths ${entries.map(({ path }) => quote(path)).join(' \\\n  ')}

function __shoal_at -d 'Whether the command line has reached this command'
  set -l path shoal
  for word in (commandline -opc)[2..]
    contains -- "$path $word" $__shoal_paths; and set path "$path $word"
  end
  test "$path" = "$argv[1]"
end

function __shoal_names
  set -l line (string join ' ' -- (commandline -opc))
  set -l found (string match -r -- '^\\S+(?: --stale)? (?:-c|--context)[ =](\\S+)' "$line")
  set -l context --context=$found[2]
  switch $argv[1]
${lists.map(([kind, command]) => `    case ${kind}\n      shoal $context ${command} 2>/dev/null`).join('\n')}
  end
end

${entries.flatMap(linesOf).join('\n')}
`;
}
