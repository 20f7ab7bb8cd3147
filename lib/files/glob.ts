/**
 * The patterns of .dockerignore files: `*`, `?`, `[a-z]`, `**` and `\`. Matching follows all
 * alternatives side by side. A RegExp would try them one by one, which takes years for `*?*?*?…`.
 */
import type { Budget } from '../budget.ts';

interface Part {
  readonly accepts: (char: string) => boolean;
  /** Whether the part takes any number of characters, and not exactly one. */
  readonly repeats: boolean;
  /** Whether a match may leave out this part and the next two. */
  readonly isOptional?: true;
}

const notSlash = (char: string): boolean => char !== '/';
const anything: Part = { accepts: () => true, repeats: true };
const exactly = (wanted: string): Part => ({ accepts: (char) => char === wanted, repeats: false });
/** `**` before more of the pattern: nothing, or any text that ends with a slash. */
const directories: readonly Part[] = [
  { accepts: () => false, repeats: true, isOptional: true },
  anything,
  exactly('/'),
];

const token = /\*\*\/?|\\.|\[(?:\\.|[^\\\]])*\]?|./gs;

function partsOf(text: string, isLast: boolean): readonly Part[] {
  if (text.startsWith('**')) return isLast ? [anything] : directories;
  if (text === '*' || text === '?') return [{ accepts: notSlash, repeats: text === '*' }];
  if (text === '\\') throw new SyntaxError('the pattern ends with a backslash');
  if (!text.startsWith('[')) return [exactly(text.slice(-1))];
  const chars = new RegExp(text);
  return [{ accepts: (char) => chars.test(char), repeats: false }];
}

export class Glob {
  readonly #parts: readonly Part[];

  /** Throws a SyntaxError for a malformed pattern. */
  constructor(pattern: string) {
    const tokens = pattern.match(token) ?? [];
    this.#parts = tokens.flatMap((text, at) => partsOf(text, at === tokens.length - 1));
  }

  /** Whether the pattern matches the path or one of its parents. */
  covers(path: string, budget: Budget): boolean {
    const parts = this.#parts;
    let reached = this.#withSkips(new Set([0]));
    for (let at = 0; at < path.length && reached.size > 0; at++) {
      const char = path.charAt(at);
      if (char === '/' && reached.has(parts.length)) return true;
      budget.chargeSteps(reached.size);
      const next = new Set<number>();
      for (const index of reached) {
        const part = parts[index];
        if (part?.accepts(char)) next.add(part.repeats ? index : index + 1);
      }
      reached = this.#withSkips(next);
    }
    return reached.has(parts.length);
  }

  /** Adds the parts that a match can go on to without a character. */
  #withSkips(reached: Set<number>): Set<number> {
    // The iteration also visits the parts that it adds.
    for (const index of reached) {
      const part = this.#parts[index];
      if (part?.repeats) reached.add(index + 1);
      if (part?.isOptional) reached.add(index + directories.length);
    }
    return reached;
  }
}
