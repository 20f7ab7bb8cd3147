/**
 * Finds the programs that a shell script calls by name. It knows the syntax that Shoal's scripts use.
 * Other syntax, such as a here-document, shows up as programs with odd names.
 */

/** A command may follow these. */
const keywords = new Set('! { } do done elif else fi if then until while'.split(' '));
/** Built into both dash and bash, or the head of a compound command. */
const builtins = new Set([
  ...'. : [ break cd command continue echo exec exit export false kill printf pwd read'.split(' '),
  ...'return set shift test trap true umask unset wait [[ case esac for'.split(' '),
]);

interface Wrapper {
  /** The options whose value is the next word. */
  readonly valued?: readonly string[];
  /** The number of operands before the command. */
  readonly operands?: number;
}

/** Commands that run the rest of their arguments. */
const wrappers = new Map<string, Wrapper>([
  ['chroot', { operands: 1 }],
  ['command', {}],
  ['env', {}],
  ['exec', {}],
  ['ionice', { valued: ['-c', '-n'] }],
  ['nice', { valued: ['-n'] }],
  ['nsenter', {}],
  ['prlimit', {}],
  ['setpriv', {}],
  ['sudo', {}],
  ['timeout', { valued: ['-k', '-s'], operands: 1 }],
  ['unshare', {}],
  ['xargs', { valued: ['-a', '-n'] }],
]);

/** Splits a script into simple commands. Their words have no quotes. */
class Reader {
  readonly commands: string[][] = [];
  #rest: string;

  constructor(script: string) {
    this.#rest = script;
    while (this.#rest !== '') this.#list();
  }

  #take(pattern: RegExp): string {
    const text = pattern.exec(this.#rest)?.[0] ?? '';
    this.#rest = this.#rest.slice(text.length);
    return text;
  }

  /** Reads up to and including the closing parenthesis. */
  #list(): void {
    while (this.#rest !== '' && !this.#take(/^\)/)) {
      if (this.#take(/^\(/)) this.#list();
      else if (this.#take(/^;;/)) this.#casePattern();
      else if (!this.#take(/^([\s;|]|&(?!>))/)) this.#command();
    }
  }

  #casePattern(): void {
    this.#take(/^(?!\s*esac\b)[^)]*\)/);
  }

  #command(): void {
    const words: string[] = [];
    this.commands.push(words);
    while (!/^([\n;|()]|&(?!>)|$)/.test(this.#rest)) {
      if (this.#take(/^([^\S\n]+|\\\n|#.*)/)) continue;
      if (words[0] === '[[' && words.at(-1) !== ']]') this.#word(/^\]\]/);
      const isRedirection = this.#take(/^[\d&]?[<>]+&? */) !== '';
      const word = this.#word(/^[\s;&|()<>]/);
      if (isRedirection || (words.length === 0 && keywords.has(word))) continue;
      words.push(word);
      if (words[0] === 'case' && word === 'in') {
        this.#casePattern();
        return;
      }
    }
  }

  #word(end: RegExp, isQuoted = false): string {
    let word = '';
    while (this.#rest !== '' && !end.test(this.#rest)) word += this.#part(isQuoted);
    return word;
  }

  #enclosed(end: RegExp, isQuoted = false): string {
    const text = this.#word(end, isQuoted);
    this.#take(end);
    return text;
  }

  #part(isQuoted: boolean): string {
    if (this.#take(/^\$\(\(/)) return `$${this.#enclosed(/^\)\)/)}`;
    if (this.#take(/^\$\{/)) return `$${this.#enclosed(/^\}/)}`;
    if (this.#take(/^\$\(/)) {
      this.#list();
      return '$';
    }
    if (this.#take(/^`/)) {
      this.commands.push(...new Reader(this.#enclosed(/^`/)).commands);
      return '$';
    }
    if (this.#take(/^"/)) return this.#enclosed(/^"/, true);
    const quoted = isQuoted ? '' : this.#take(/^'[^']*'/);
    return quoted === '' ? this.#take(/^\\?./s).slice(-1) : quoted.slice(1, -1);
  }
}

function unwrapped(args: readonly string[], wrapper: Wrapper): readonly string[] {
  const [first = ''] = args;
  if (!first.startsWith('-')) return args.slice(wrapper.operands);
  return unwrapped(args.slice(wrapper.valued?.includes(first) ? 2 : 1), wrapper);
}

/** What the command `name` runs because of its arguments. */
function calledBy(name: string, args: readonly string[]): string[] {
  const wrapper = wrappers.get(name);
  if (wrapper !== undefined) return namesIn(unwrapped(args, wrapper));
  if (name === 'trap') return programsIn(args[0] ?? '');
  return args.flatMap((arg, index) => {
    if (name === 'find' && arg.startsWith('-exec')) return namesIn(args.slice(index + 1));
    const isScriptNext = /^(ba)?sh$/.test(name) && /^-\w*c$/.test(arg);
    return isScriptNext ? programsIn(args[index + 1] ?? '') : [];
  });
}

function namesIn([first, ...args]: readonly string[]): string[] {
  if (first === undefined) return [];
  if (/^\w+=/.test(first)) return namesIn(args);
  // The scripts for ssh leave this variable empty for root.
  if (first === '$sudo') return namesIn(['sudo', ...args]);
  const name = first.slice(first.lastIndexOf('/') + 1);
  return name.includes('$') ? [] : [name, ...calledBy(name, args)];
}

/** Leaves out a program whose name is in a variable. */
export function programsIn(script: string): string[] {
  const functions = new Set(script.match(/\w+(?=\(\))/g));
  const names = new Set(new Reader(script).commands.flatMap(namesIn));
  return [...names].filter((name) => !builtins.has(name) && !functions.has(name));
}
