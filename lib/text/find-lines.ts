/**
 * Finds the lines of a large text that contain a user's text or match their regular expression, as a
 * terminal shows them: without colour codes.
 *
 * Expressions run in a worker thread, which can be ended if one of them backtracks without end. The
 * linear engine of `linear-pattern.ts` needs no thread, but is 15 times slower on such texts.
 */
import type * as workerThreads from 'node:worker_threads';
import { Worker } from 'node:worker_threads';
import { type Clock, within } from '../clock.ts';
import { invalid, messageOf, ShoalError } from '../errors.ts';
import { Limiter } from '../limiter.ts';
import { printable } from './printable.ts';

export interface LinePattern {
  readonly text: string;
  readonly isRegexp: boolean;
  readonly ignoresCase: boolean;
}

/** Returns the offsets at which the matching lines begin. Errors: resource_exhausted. */
export type FindLines = (text: Buffer) => Promise<readonly number[]>;

/** The details of the error with which a search ends when it has taken too long. */
export const searchLimit = { limit: 'search' } as const;

export const patternBytesMax = 1_000;
/** A usual expression needs a millisecond for a text of 256 KiB. */
export const matchMsMax = 5_000;
/** A worker takes 10 MB, so it ends when it is idle. */
const idleMsMax = 15_000;
const lineFeed = 10;
const escapeByte = 0x1b;
// biome-ignore lint/suspicious/noControlCharactersInRegex: matches the colour codes of terminals.
const colourCodes = /\x1b\[[\d;:?]{0,64}[A-Za-z]/g;

interface Question {
  readonly expression: RegExp;
  readonly bytes: Uint8Array;
}

/** The body of the worker. It is passed as source text and must use only its argument. */
function serve({ parentPort }: typeof workerThreads): void {
  parentPort?.on('message', ({ expression, bytes }: Question) => {
    const text = Buffer.from(bytes.buffer);
    const lines = text.toString().split('\n');
    if (lines.at(-1) === '') lines.pop();
    const starts: number[] = [];
    let [start, passed] = [0, 0];
    lines.forEach((line, index) => {
      // A terminal ends its lines with CR LF.
      if (!expression.test(line.endsWith('\r') ? line.slice(0, -1) : line)) return;
      for (; passed < index; passed++) start = text.indexOf(10, start) + 1;
      starts.push(start);
    });
    parentPort.postMessage(starts);
  });
}

/** All searches take turns in one worker, so that together they use at most one processor. */
const turns = new Limiter(1);
let idle: { readonly worker: Worker; readonly timer: NodeJS.Timeout } | undefined;

function takeWorker(): Worker {
  const { worker, timer } = idle ?? {};
  idle = undefined;
  clearTimeout(timer);
  const source = `(${serve})(require('node:worker_threads'))`;
  return worker ?? new Worker(source, { eval: true, execArgv: [], env: {} });
}

async function ask(expression: RegExp, text: Buffer, clock: Clock): Promise<readonly number[]> {
  const worker = takeWorker();
  const answer = Promise.withResolvers<readonly number[] | undefined>();
  // For example, the expression has overflowed the stack.
  const fail = (): void => answer.resolve(undefined);
  worker.once('message', answer.resolve).once('error', fail).ref();
  const bytes = new Uint8Array(text);
  worker.postMessage({ expression, bytes } satisfies Question, [bytes.buffer]);
  const starts = await within(clock, matchMsMax, answer.promise);
  if (starts === undefined) {
    await worker.terminate();
    const problem = `the regular expression took more than ${matchMsMax / 1_000} s for a few lines`;
    const remedy = 'limit its repeats, as in .{0,200} for .*, and put none inside another';
    throw new ShoalError('resource_exhausted', `${problem}: ${remedy}`, { details: searchLimit });
  }
  worker.off('error', fail).unref();
  const end = (): void => void takeWorker().terminate();
  idle = { worker, timer: setTimeout(end, idleMsMax).unref() };
  return starts;
}

function findText(text: Buffer, wanted: Buffer): readonly number[] {
  const starts: number[] = [];
  for (let at = text.indexOf(wanted); at >= 0;) {
    starts.push(text.lastIndexOf(lineFeed, at) + 1);
    const end = text.indexOf(lineFeed, at);
    at = end < 0 ? -1 : text.indexOf(wanted, end + 1);
  }
  return starts;
}

/** A text without colour codes costs only one quick scan more. */
function withoutColours(find: FindLines): FindLines {
  return async (text) => {
    if (!text.includes(escapeByte)) return find(text);
    // This encoding keeps all other bytes as they are.
    const plain = Buffer.from(text.toString('latin1').replace(colourCodes, ''), 'latin1');
    // Both texts have the same lines.
    let inPlain = 0;
    let inText = 0;
    return (await find(plain)).map((start) => {
      while (inPlain < start) {
        inPlain = plain.indexOf(lineFeed, inPlain) + 1;
        inText = text.indexOf(lineFeed, inText) + 1;
      }
      return inText;
    });
  };
}

function expressionOf({ text, isRegexp, ignoresCase }: LinePattern): RegExp {
  // JavaScript would silently read `[[:digit:]]` as a list of letters.
  if (isRegexp && /\[:[a-z]{4,6}:\]/.test(text)) {
    throw invalid('invalid regular expression: write \\d, \\s or [a-z] for a class like [:digit:]');
  }
  try {
    if (!isRegexp) return new RegExp(RegExp.escape(text), ignoresCase ? 'i' : '');
    // Without the flag, `\p{Letter}` is plain text. With it, escapes such as `\"` are errors.
    const flags = `${ignoresCase ? 'i' : ''}${/\\[pPu]\{/.test(text) ? 'u' : ''}`;
    // A leading `.*` matches the same lines, but takes quadratic time in all others.
    return new RegExp(new RegExp(text, flags).source.replace(/^\^?\.\*\??/, ''), flags);
  } catch (error) {
    throw invalid(printable(messageOf(error), 300).replace(/^I/, 'i'));
  }
}

/**
 * Throws `invalid_argument` for a pattern that is empty, too long or wrong. `onWaited` gets the time
 * that a call has waited for other searches.
 */
export function lineFinder(
  pattern: LinePattern,
  clock: Clock,
  onWaited?: (ms: number) => void,
): FindLines {
  const wanted = Buffer.from(pattern.text);
  if (wanted.length === 0 || wanted.length > patternBytesMax || wanted.includes(lineFeed)) {
    throw invalid(`the text to search for must be one line of 1 to ${patternBytesMax} bytes`);
  }
  const find: FindLines =
    pattern.isRegexp || pattern.ignoresCase
      ? expressionFinder(expressionOf(pattern), clock, onWaited)
      : async (text) => findText(text, wanted);
  return asksForCodes(pattern) ? find : withoutColours(find);
}

function asksForCodes({ text, isRegexp }: LinePattern): boolean {
  return text.includes('\x1b') || (isRegexp && /\\(x|u00)1b/i.test(text));
}

function expressionFinder(
  expression: RegExp,
  clock: Clock,
  onWaited?: (ms: number) => void,
): FindLines {
  return (text) => {
    const beginMs = clock.monotonic();
    return turns.run(() => {
      onWaited?.(clock.monotonic() - beginMs);
      return ask(expression, text, clock);
    });
  };
}
