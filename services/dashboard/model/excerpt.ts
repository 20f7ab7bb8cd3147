/** Shortens a long line around the words that matter, and marks them. */

/** A single letter would otherwise make thousands of elements in each line. */
const marksMax = 20;
/** More windows would be too small to read. */
const windowsMax = 4;

/** The oldest supported browsers lack `RegExp.escape`. */
export function literal(text: string): string {
  return text.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&');
}

/** Splits a line so that the pieces with an odd index are among the words, in any case. */
export function piecesOf(line: string, words: readonly string[]): readonly string[] {
  if (words.length === 0) return [line];
  const longestFirst = words.toSorted((a, b) => b.length - a.length);
  const pieces = line.split(
    new RegExp(`(${longestFirst.map(literal).join('|')})`, 'iu'),
    2 * marksMax,
  );
  const rest = line.slice(pieces.join('').length);
  return rest === '' ? pieces : [...pieces, rest];
}

/** Keeps the start, and the surroundings of each word's first match. Without a match, it keeps the end. */
export function excerptOf(line: string, words: readonly string[], charsMax: number): string {
  if (line.length <= charsMax) return line;
  const found = words
    .map((word) => ({ at: line.search(new RegExp(literal(word), 'iu')), length: word.length }))
    .filter(({ at }) => at !== -1)
    .slice(0, windowsMax)
    .sort((a, b) => a.at - b.at);
  const places = found.length > 0 ? found : [{ at: line.length, length: 0 }];
  const size = Math.floor(charsMax / (places.length + 1));
  let end = size;
  let shown = line.slice(0, end);
  for (const { at, length } of places) {
    // What follows a word usually says more than what precedes it.
    const start = Math.min(at - (size >> 2), line.length - size);
    const next = Math.max(end, start + size, at + length);
    shown += start > end ? ` … ${line.slice(start, next)}` : line.slice(end, next);
    end = next;
  }
  return end < line.length ? `${shown} …` : shown;
}
