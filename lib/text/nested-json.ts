/**
 * Parses JSON from clients with limits on its depth and its number of values. JSON.parse accepts any
 * depth, but code that compares or prints the value recurses. And each `{},` of three bytes becomes
 * an object of hundreds when it is converted.
 */
import { ShoalError } from '#lib/errors';
import { markExact } from './exact-json.ts';

/** Ten times the depth of the deepest body in Docker's API. */
export const jsonDepthMax = 100;

export interface JsonLimits {
  readonly valuesMax: number;
  /** Of one list or object. Objects with many keys are several times slower per key. */
  readonly entriesMax: number;
  /** Large integers with this key are not rounded. `exactInteger` reads them. */
  readonly exactKey?: string;
}

/** Like `JSON.parse`, but throws `invalid_argument` for a text that is over one of the limits. */
export function parseNestedJson(text: string, limits: JsonLimits): unknown {
  const excess = excessOf(text, limits);
  const { exactKey } = limits;
  if (excess === undefined) return JSON.parse(exactKey ? markExact(text, exactKey) : text);
  throw new ShoalError('invalid_argument', `the JSON has more than ${excess}`);
}

const comma = 0x2c;
const quote = 0x22;
const backslash = 0x5c;
/** `[` and `{` differ in one bit, as do `]` and `}`. */
const caseBit = 0x20;
const opening = 0x7b;
const closing = 0x7d;

function excessOf(text: string, { valuesMax, entriesMax }: JsonLimits): string | undefined {
  /** The entries of each list or object around the innermost one. */
  const outer: number[] = [];
  let entries = 0;
  let values = 0;
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code === quote) at = endOfString(text, at + 1);
    else if ((code | caseBit) === closing) entries = outer.pop() ?? 0;
    else if ((code | caseBit) === opening) {
      if (outer.push(entries) > jsonDepthMax) return `${jsonDepthMax} nested lists and objects`;
      entries = 1;
      values++;
    } else if (code === comma) {
      if (++entries > entriesMax) return `${entriesMax} entries in one list or object`;
      values++;
    }
    if (values > valuesMax) return `${valuesMax} values`;
  }
  return undefined;
}

/** Returns the position of the closing quote, or the length of the text if there is none. */
function endOfString(text: string, start: number): number {
  const first = text.indexOf('"', start);
  if (first !== -1 && text.charCodeAt(first - 1) !== backslash) return first;
  for (let at = start; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code === quote) return at;
    if (code === backslash) at++;
  }
  return text.length;
}
