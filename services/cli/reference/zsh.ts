/** The completion script for zsh. */

import { quote } from '#lib/text/shell-quote';
import {
  allEntries,
  type CommandEntry,
  lastWord,
  nameLists,
  type OptionEntry,
} from './describe.ts';

/** In a specification of _arguments, these characters end a part. */
const escaped = (text: string): string => text.replace(/[[\]:\\]/g, '\\$&');

/** Repeatable options have a value, and zsh offers an option with a value only once without `*`. */
function optionSpecs({ names, value, choices, list, description }: OptionEntry): string[] {
  const other = list === undefined ? '_files' : ` _shoal_names ${list}`;
  const action = choices.length > 0 ? `(${choices.join(' ')})` : other;
  const tail = value === undefined ? '' : `:${escaped(value)}:${action}`;
  return names.map((name) => {
    const sign = value !== undefined && name.startsWith('--') ? '=' : '';
    return quote(`*${name}${sign}[${escaped(description)}]${tail}`);
  });
}

function argumentSpecs({ children, names }: CommandEntry): string[] {
  if (children.length === 0) {
    return [quote(names === undefined ? '*: :_files' : `*: : _shoal_names ${names}`)];
  }
  const items = children.map(({ path, description }) => {
    return `${lastWord(path)}\\:${quote(description.replaceAll(':', '\\:'))}`;
  });
  return [quote(`1:command:((${items.join(' ')}))`)];
}

function branch(entry: CommandEntry): string {
  const specs = [...entry.options.flatMap(optionSpecs), ...argumentSpecs(entry)];
  return `    ${quote(entry.path)})\n      _arguments -s ${specs.join(' \\\n        ')} ;;`;
}

export function zshCompletion(program: CommandEntry): string {
  const entries = allEntries(program);
  const below = entries.slice(1).map(({ path }) => quote(path));
  const lists = Object.entries(nameLists);
  return `#compdef shoal
# Completion of shoal for zsh, written by 'shoal completion zsh'.
_shoal_names() {
  local -a names
  case $1 in
${lists.map(([kind, command]) => `    ${kind}) names=(\${(f)"$(shoal $_shoal_context ${command} 2>/dev/null)"}) ;;`).join('\n')}
  esac
  compadd -a names
}

_shoal() {
  local path_of_command=shoal
  local -a _shoal_context
  integer at start=1
  for ((at = 2; at < CURRENT; at++)); do
    case "$path_of_command $words[at]" in
    ('shoal -c'|'shoal --context')
      ((++at < CURRENT)) && _shoal_context=(--context $words[at]) ;;
    ('shoal --context='*)
      _shoal_context=($words[at]) ;;
    (${below.join('|\\\n    ')})
      path_of_command+=" $words[at]"
      start=at ;;
    esac
  done
  # _arguments expects the command first.
  words=("\${(@)words[start,-1]}")
  ((CURRENT -= start - 1))
  case $path_of_command in
${entries.map(branch).join('\n')}
  esac
}

if [[ $funcstack[1] == _shoal ]]; then _shoal "$@"; else compdef _shoal shoal; fi
`;
}
