/**
 * Rewrites a POSIX shell script so that a pipe fails if any of its stages does, for shells without
 * the option `pipefail`. Like that option, it does not reach into `sh -c '…'` or other scripts.
 */

/** Returns undefined if the script is not in the syntax of POSIX. */
export function withCheckedPipes(script: string): string | undefined {
  if (!script.includes('|')) return script;
  try {
    return new Rewriter(script, unusedDescriptors(script)).script();
  } catch (error) {
    if (error instanceof UnknownSyntax) return undefined;
    throw error;
  }
}

class UnknownSyntax extends Error {}

/** POSIX has only the descriptors up to 9. */
function unusedDescriptors(script: string): string[] {
  return [...'9876543'].filter((digit) => !new RegExp(`${digit}[<>]|& *${digit}`).test(script));
}

/** Each stage writes its exit code to a further pipe, whose reader gives the result. */
function checked(stages: readonly Stage[], [codes, output]: readonly string[]): string {
  if (output === undefined) throw new UnknownSyntax();
  const reporting = stages.map(({ before, text }, at) => {
    const target = at === stages.length - 1 ? `>&${output} ` : '';
    return `${before}{ ( ${text} ) ${target}${codes}>&- ${output}>&-; echo $? >&${codes}; }`;
  });
  const count = stages.map((_, at) => at).join(' ');
  const reader = `( e=0; for _ in ${count}; do read -r c || exit 1; [ $c = 0 ] || e=$c; done; exit $e )`;
  return `{ { ${reporting.join(' | ')}; } ${codes}>&1 | ${reader}; } ${output}>&1`;
}

interface Stage {
  /** Line breaks and comments after the bar. */
  readonly before: string;
  readonly text: string;
}

const keyword = (words: string): RegExp => new RegExp(`(?:${words})(?![^\\s;&|()<>])`, 'y');
const blanks = /(?:[ \t]|\\\n)*/y;
const comment = /#[^\n]*/y;
const bar = /\|(?!\|)/y;
const separator = /;|&&?|\|\|/y;
const listEnd = /$|\)|;;/y;
const opener = keyword(String.raw`\{|if|while|until|for[ \t]+\w+`);
const inner = keyword('then|else|elif|do|!');
const closer = keyword(String.raw`\}|fi|done|esac`);

/** Each method reads one element of the grammar, and returns its new text. */
class Rewriter {
  readonly #text: string;
  readonly #descriptors: readonly string[];
  #at = 0;
  /** The last lines of the here-documents that begin after the present line. */
  readonly #delimiters: { line: string; stripsTabs: boolean }[] = [];

  constructor(text: string, descriptors: readonly string[]) {
    this.#text = text;
    this.#descriptors = descriptors;
  }

  script(): string {
    return this.#list() + this.#expect(/$/y);
  }

  #peek(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.#at;
    return pattern.exec(this.#text)?.[0];
  }

  #take(pattern: RegExp): string | undefined {
    const text = this.#peek(pattern);
    this.#at += text?.length ?? 0;
    return text;
  }

  #expect(pattern: RegExp): string {
    const text = this.#take(pattern);
    if (text === undefined) throw new UnknownSyntax();
    return text;
  }

  #repeat(next: () => string | undefined): string {
    let all = '';
    for (let text = next(); text; text = next()) all += text;
    return all;
  }

  #gap(): string {
    return this.#repeat(() => this.#take(blanks) || this.#take(comment) || this.#lineBreak());
  }

  #lineBreak(): string | undefined {
    let text = this.#take(/\n/y);
    if (text === undefined) return undefined;
    for (const { line: last, stripsTabs } of this.#delimiters.splice(0)) {
      for (let line: string | undefined; line !== last;) {
        text += line = this.#expect(/[^\n]*\n|[^\n]+/y);
        line = line.replace(stripsTabs ? /^\t*|\n/g : '\n', '');
      }
    }
    return text;
  }

  #list(): string {
    let text = this.#gap();
    while ((this.#peek(listEnd) ?? this.#peek(closer)) === undefined) {
      text += (this.#take(separator) ?? this.#take(inner) ?? this.#pipeline()) + this.#gap();
    }
    return text;
  }

  #pipeline(): string {
    const first = this.#command();
    const stages = [{ before: '', text: first }];
    while (this.#take(bar)) stages.push({ before: this.#gap(), text: this.#command() });
    // The space keeps a comment apart from the last word.
    return stages.length === 1 ? first : ` ${checked(stages, this.#descriptors)} `;
  }

  #command(): string {
    const text = this.#compound() + this.#words();
    if (text === '') throw new UnknownSyntax();
    const ofFunction = this.#take(/\([ \t]*\)/y);
    return ofFunction ? text + ofFunction + this.#gap() + this.#command() : text;
  }

  #compound(): string {
    if (this.#take(/\(/y)) return `(${this.#list()}${this.#expect(/\)/y)}`;
    if (this.#take(keyword('case'))) return `case${this.#cases()}`;
    const first = this.#take(opener);
    return first ? first + this.#list() + this.#expect(closer) : '';
  }

  #cases(): string {
    let text = this.#gap() + this.#word() + this.#gap() + this.#expect(keyword('in')) + this.#gap();
    while (!this.#take(keyword('esac'))) {
      text += this.#repeat(() => this.#take(/[(|]/y) ?? this.#words()) + this.#expect(/\)/y);
      text += this.#list() + (this.#take(/;;/y) ?? '') + this.#gap();
    }
    return `${text}esac`;
  }

  /** Words and redirections. */
  #words(): string {
    const word = (): string => (this.#peek(comment) ? '' : this.#word());
    return this.#repeat(
      () => this.#take(blanks) || this.#hereDocument() || this.#take(/>\||[<>]&?/y) || word(),
    );
  }

  #hereDocument(): string | undefined {
    const operator = this.#take(/<<-?[ \t]*/y);
    if (operator === undefined) return undefined;
    const word = this.#word();
    this.#delimiters.push({ line: word.replace(/['"\\]/g, ''), stripsTabs: operator[2] === '-' });
    return operator + word;
  }

  #word(): string {
    return this.#repeat(
      () => this.#quoted() ?? this.#expansion() ?? this.#take(/[^ \t\n;&|()<>'"`]/y),
    );
  }

  #quoted(): string | undefined {
    if (!this.#take(/"/y)) return this.#take(/'[^']*'/y);
    return `"${this.#repeat(() => this.#expansion() ?? this.#take(/[^"]/y))}${this.#expect(/"/y)}`;
  }

  #expansion(): string | undefined {
    if (this.#take(/\$\(\(/y)) return `$((${this.#arithmetic()}${this.#expect(/\)/y)}`;
    if (this.#take(/\$\(/y)) return `$(${this.#list()}${this.#expect(/\)/y)}`;
    if (this.#take(/\$\{/y)) {
      const part = (): string | undefined =>
        this.#quoted() ?? this.#expansion() ?? this.#take(/[^}]/y);
      return `\${${this.#repeat(part)}${this.#expect(/\}/y)}`;
    }
    const older = this.#take(/`(?:\\.|[^\\`])*`/sy);
    if (older === undefined) return this.#take(/\\.?/sy);
    if (!older.includes('|')) return older;
    const script = older.slice(1, -1).replace(/\\([\\`$])/g, '$1');
    const rewritten = new Rewriter(script, this.#descriptors).script();
    return rewritten === script ? older : `\`${rewritten.replace(/[\\`]/g, '\\$&')}\``;
  }

  /** Up to and with the closing parenthesis. */
  #arithmetic(): string {
    const part = (): string | undefined =>
      this.#take(/\(/y) ? `(${this.#arithmetic()}` : (this.#expansion() ?? this.#take(/[^)]/y));
    return this.#repeat(part) + this.#expect(/\)/y);
  }
}
