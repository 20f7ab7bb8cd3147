/** Keys that a file must not have. They are reported together, so that one run shows all typos. */
import { ShoalError } from '#lib/errors';
import { nearestWord } from '#lib/text/nearest-word';
import { errorAt, type Node } from './node.ts';

/** A file with more is probably not a Compose file. */
const wrongKeysMax = 10;

class WrongKeys extends ShoalError {
  readonly lines: readonly string[];

  constructor(lines: readonly string[]) {
    super('invalid_argument', lines.join('\n'));
    this.lines = lines;
  }
}

export function refusedKey(node: Node, advice: string): ShoalError {
  return new WrongKeys([errorAt(node, `is not supported: ${advice}`).message]);
}

export function unknownKey(node: Node, key: string, known: readonly string[]): ShoalError {
  const meant = nearestWord(key, known);
  const hint = meant === undefined ? '' : `: did you mean ${meant}?`;
  return new WrongKeys([errorAt(node, `is not a key of the Compose specification${hint}`).message]);
}

/** Like `map`, but goes on after wrong keys, and then throws them all. Another error ends it. */
export function readEach<T, R>(items: Iterable<T>, read: (item: T) => R): R[] {
  const results: R[] = [];
  const lines: string[] = [];
  for (const item of items) {
    try {
      results.push(read(item));
    } catch (error) {
      if (error instanceof WrongKeys) lines.push(...error.lines);
      else if (lines.length === 0) throw error;
      else break;
      if (lines.length >= wrongKeysMax) break;
    }
  }
  if (lines.length > 0) throw new WrongKeys(lines.slice(0, wrongKeysMax));
  return results;
}
