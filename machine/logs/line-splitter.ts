/**
 * Splits a container's output into lines. A line that exceeds Docker's limit becomes several
 * pieces. A last line without a line feed waits for more output until the container has ended.
 */

/** Docker's limit for a message of its log drivers. */
export const lineBytesMax = 16 * 1024;

export const lineFeed = 10;

/**
 * Returns the end offset of each piece in `bytes`. The bytes after the last one are an incomplete
 * line; with `atEnd`, no more output will follow and they are a piece, too.
 */
export function pieceEnds(bytes: Uint8Array, atEnd: boolean): number[] {
  const ends: number[] = [];
  let start = 0;
  while (start < bytes.length) {
    const newline = bytes.indexOf(lineFeed, start);
    const lineEnd = newline < 0 ? bytes.length : newline + 1;
    // The line feed does not count towards the limit, so it stays with a piece of full length.
    const contentEnd = newline < 0 ? bytes.length : newline;
    if (contentEnd - start > lineBytesMax || (newline < 0 && contentEnd - start === lineBytesMax)) {
      start += lineBytesMax;
      ends.push(start);
    } else if (newline >= 0 || atEnd) {
      start = lineEnd;
      ends.push(start);
    } else break;
  }
  return ends;
}
