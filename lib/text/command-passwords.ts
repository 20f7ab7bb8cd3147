/** Guesses which words of a command are passwords. */
import { passwordsIn } from './password.ts';

/** Commands have many options such as `--key-buffer-size`, so only the end of a name counts. */
const passwordOption =
  /^-(?!-?(?:no|skip|ask|use|allow)[-_])[\w.-]{0,60}?(?:(?<!by)pass(?:word|wd|phrase)?|secret|token|masterauth|(?:api|access|secret|master|encryption)[-_.]?key)$/i;
/** Short options mean a password only for these programs. */
const shortOptions: readonly (readonly [program: RegExp, option: string])[] = [
  [/(?:^|\/)(?:redis|valkey|keydb)-cli$/, '-a'],
  [/(?:^|\/)(?:mongo(?:sh|dump|restore)?|sshpass)$/, '-p'],
  [/(?:^|\/)(?:sqlcmd|mosquitto_[ps]ub)$/, '-P'],
];
const mysql = /(?:^|\/)(?:mysql|mariadb)[a-z-]*$/;
const curl = /(?:^|\/)curl$/;
const shellWord = /(?:[^\s"';|&]+|"[^"]*"|'[^']*')+/g;
/** The shell fills these in, so the command does not have the value. */
const reference = /^(?:\$[({]|`|\$[a-z_]\w*$)/i;
/** As in `sh -c "su -c '…'"`. */
const depthMax = 3;

function wordsOf(script: string): string[] {
  return (script.match(shellWord) ?? []).map((word) =>
    word.replace(/"([^"]*)"|'([^']*)'/g, '$1$2'),
  );
}

function passwordsAt(word: string, before: string, runs: (program: RegExp) => boolean): string[] {
  const [, name = '', value = word] = /^([\w.-]+)=(.*)/s.exec(word) ?? [];
  if (passwordOption.test(name)) return passwordsIn('PASSWORD', value);
  const isValue =
    passwordOption.test(before) ||
    /^bearer$/i.test(before) ||
    shortOptions.some(([program, option]) => before === option && runs(program));
  if (isValue && !word.startsWith('-')) return passwordsIn('PASSWORD', word);
  if (word.startsWith('-p') && runs(mysql)) return [word.slice(2)];
  if (['-u', '--user'].includes(before) && runs(curl)) return /:(.+)/s.exec(word)?.slice(1) ?? [];
  return passwordsIn(name.startsWith('-') ? '' : name, value);
}

/** A word may be a variable as `NAME=value`, or a whole script. */
export function passwordsInCommand(words: readonly string[], depth = 0): string[] {
  const programs = new Map<RegExp, boolean>();
  const runs = (program: RegExp): boolean =>
    programs.getOrInsertComputed(program, () => words.some((word) => program.test(word)));
  return words.flatMap((word, at) => {
    const isScript = depth < depthMax && /\s/.test(word);
    const inner = isScript ? passwordsInCommand(wordsOf(word), depth + 1) : [];
    // The first word of a script may set a variable, whose value is not the whole script.
    const isSetting = isScript && /^\w+=/.test(word);
    const own = isSetting ? [] : passwordsAt(word, words[at - 1] ?? '', runs);
    return [...own, ...inner].filter((value) => value !== '' && !reference.test(value));
  });
}
