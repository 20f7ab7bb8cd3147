/** Divides the files of a test run among several runs. */

/** One of `count` shares of the files. The first has the number 1. */
export interface Shard {
  readonly number: number;
  readonly count: number;
}

/** Reads a text such as `2/4`. */
export function parseShard(text: string): Shard | undefined {
  const [number = 0, count = 0] = /^(\d+)\/(\d+)$/.exec(text)?.slice(1).map(Number) ?? [];
  return number >= 1 && number <= count ? { number, count } : undefined;
}
