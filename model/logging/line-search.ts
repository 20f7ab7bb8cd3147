/** Selects the matching lines of one log and the lines around them, as `grep --context` does. */
import type { FindLines } from '#lib/text/find-lines';
import { countLines, endOfLine, type LineRun, timeOfLine } from './line-run.ts';

const lineFeed = 10;

/** Returns the lines between two offsets of a text. Each call begins at or after the last one's end. */
export type Cut<T> = (start: number, end: number) => readonly T[];

/** Returns the start of the line that ends at `end`. */
function startOfLine(text: Buffer, end: number): number {
  return end < 2 ? 0 : text.lastIndexOf(lineFeed, end - 2) + 1;
}

export class LineSearch<T> {
  readonly #find: FindLines;
  readonly #contextLines: number;
  /** The last lines that were not selected, which the next match may need. */
  #held: (readonly T[])[] = [];
  /** How many more lines belong to the last match. */
  #owed = 0;

  constructor(find: FindLines, contextLines: number) {
    this.#find = find;
    this.#contextLines = contextLines;
  }

  /** The earliest line that was passed and may still be selected. */
  get firstHeld(): T | undefined {
    return this.#held[0]?.[0];
  }

  /** Takes the next lines of the log. */
  async select(text: Buffer, cut: Cut<T>): Promise<readonly T[]> {
    const selected: (readonly T[])[] = [];
    let [start, end] = [0, 0];
    const payUpTo = (limit: number): void => {
      for (; this.#owed > 0 && end < limit; this.#owed--) end = endOfLine(text, end);
    };
    for (const match of await this.#find(text)) {
      payUpTo(match);
      let [from, wanted] = [match, this.#contextLines];
      for (; wanted > 0 && from > end; wanted--) from = startOfLine(text, from);
      if (end === 0 && wanted > 0) selected.push(...this.#held.slice(-wanted));
      if (from > end) {
        if (end > start) selected.push(cut(start, end));
        start = from;
      }
      end = endOfLine(text, match);
      this.#owed = this.#contextLines;
    }
    payUpTo(text.length);
    if (end > start) selected.push(cut(start, end));
    // The rest of a selected line follows in the next text.
    if (end > 0 && text[end - 1] !== lineFeed) this.#owed++;
    this.#hold(text, end, cut);
    return selected.flat();
  }

  #hold(text: Buffer, selectedEnd: number, cut: Cut<T>): void {
    if (this.#contextLines === 0) return;
    let at = text.length;
    for (let left = this.#contextLines; left > 0 && at > selectedEnd; left--) {
      at = startOfLine(text, at);
    }
    const held = selectedEnd > 0 ? [] : this.#held;
    for (; at < text.length; at = endOfLine(text, at)) held.push(cut(at, endOfLine(text, at)));
    this.#held = held.slice(-this.#contextLines);
  }
}

/** Searches the next run of a log. */
export function selectInRun<T extends LineRun>(
  search: LineSearch<T>,
  run: T,
): Promise<readonly T[]> {
  const text = Buffer.from(run.data.buffer, run.data.byteOffset, run.data.length);
  let [at, line] = [0, 0];
  return search.select(text, (start, end) => {
    line += countLines(text, at, start);
    at = start;
    const moreLines = countLines(text, start, end) - 1;
    const data = Buffer.from(text.subarray(start, end));
    return [{ ...run, time: timeOfLine(run, line), data, moreLines }];
  });
}
