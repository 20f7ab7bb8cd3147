/** The completion script for bash. */

import { quote } from '#lib/text/shell-quote';
import { allEntries, type CommandEntry, lastWord, nameLists } from './describe.ts';

/** A branch of a `case` on the command's path. */
function branch({ path, children, options, names }: CommandEntry): string {
  const valued = options
    .filter(({ value }) => value !== undefined)
    .flatMap((option) => option.names);
  const fields = {
    commands: children.map((child) => lastWord(child.path)).join(' '),
    options: options.map((option) => option.names[0]).join(' '),
    valued: valued.join(' '),
    names: names ?? '',
  };
  const words = Object.entries(fields).filter(([, value]) => value !== '');
  return `    ${quote(path)})${words.map(([name, value]) => ` ${name}=${quote(value)}`).join('')} ;;`;
}

function choicesBranches({ path, options }: CommandEntry): string[] {
  return options
    .filter(({ choices, list }) => choices.length > 0 || list !== undefined)
    .map(({ names, choices, list }) => {
      const patterns = names.map((name) => quote(`${path} ${name}`)).join(' | ');
      const words = list === undefined ? quote(choices.join(' ')) : `$(_shoal_names ${list})`;
      return `    ${patterns}) choices=${words} ;;`;
    });
}

/** The options before a subcommand belong to the command above it, so the path is found first. */
export function bashCompletion(program: CommandEntry): string {
  const entries = allEntries(program);
  const below = entries.slice(1).map(({ path }) => quote(path));
  const lists = Object.entries(nameLists);
  return `# Completion of shoal for bash, written by 'shoal completion bash'.
_shoal_names() {
  case $1 in
${lists.map(([kind, command]) => `    ${kind}) shoal \${context:+--context "$context"} ${command} 2>/dev/null ;;`).join('\n')}
  esac
}

_shoal() {
  local current=\${COMP_WORDS[COMP_CWORD]} previous=\${COMP_WORDS[COMP_CWORD - 1]} path=shoal word
  local commands='' options='' valued='' names='' choices='' context='' last=''
  # bash splits --mode=global into three words.
  [[ $current != = ]] || current=''
  [[ $previous != = ]] || previous=\${COMP_WORDS[COMP_CWORD - 2]}
  for word in "\${COMP_WORDS[@]:1:COMP_CWORD - 1}"; do
    [[ $word != = ]] || continue
    case "$path $last" in
    'shoal -c' | 'shoal --context')
      context=$word last=''
      continue ;;
    esac
    last=$word
    case "$path $word" in
    ${below.join(' | \\\n    ')})
      path+=" $word" ;;
    esac
  done
  case $path in
${entries.map(branch).join('\n')}
  esac
  case "$path $previous" in
${entries.flatMap(choicesBranches).join('\n')}
  esac
  COMPREPLY=()
  if [[ -n $choices ]]; then
    mapfile -t COMPREPLY < <(compgen -W "$choices" -- "$current")
  elif [[ " $valued " == *" $previous "* ]]; then
    compopt -o default
  elif [[ $current == -* ]]; then
    mapfile -t COMPREPLY < <(compgen -W "$options" -- "$current")
  elif [[ -n $commands ]]; then
    mapfile -t COMPREPLY < <(compgen -W "$commands" -- "$current")
  elif [[ -n $names ]]; then
    mapfile -t COMPREPLY < <(compgen -W "$(_shoal_names "$names")" -- "$current")
  else
    compopt -o default
  fi
}

complete -F _shoal shoal
`;
}
