/**
 * Regular expressions from users, such as the filter `name=^web`, in Go's syntax. Matching takes
 * time linear in the text; with JavaScript's RegExp one request could block the daemon for hours.
 * Compiling writes out each repeat, so a budget limits the size of the result before it starts.
 */
import { RE2JS, RE2JSSyntaxException } from 're2js';
import { Budget, BudgetError, type BudgetLimits } from '#lib/budget';
import { ShoalError } from '#lib/errors';
import { printable } from './printable.ts';

export type Matches = (text: string) => boolean;

/**
 * Bytes are the length of the patterns with their repeats written out. A step compares one
 * instruction with one character. The steps suffice for usual patterns and 10,000 names, and may
 * take seconds: go through long lists with `filterInTurns`.
 */
export const patternLimits: BudgetLimits = {
  subject: 'the patterns of one request',
  stepsMax: 50_000_000,
  bytesMax: 2_000,
  advice: 'use fewer or shorter patterns, and smaller counts in {…}',
};

/** A name with optional anchors. It has no repeat or choice, so RegExp cannot backtrack in it. */
const plainPattern = /^\^?(?:[\w./:@-]|\\\.){0,255}\$?$/;
/** Plain patterns are so much cheaper to compile that a request may list hundreds of names. */
const plainCharsPerByte = 16;

/** A class such as `\pL` is a table of hundreds of ranges. */
const unicodeClassBytes = 50;
/** To ignore case, the compiler visits each character of a range. */
const foldedRangeBytes = 10;
/** A range that ends beyond Latin-1 may have 125,000 characters. */
const foldedWideRangeBytes = 1_000;
const wideRangeEnd = /-(?:\\x\{|[\u0100-\uffff])/g;

/**
 * An alternative that matches nothing. It keeps the library from its analysis of patterns that
 * start with `^`, which takes cubic time.
 */
const noMatch = String.raw`\b\B|`;

/**
 * Returns an upper bound for the size of the compiled expression. It does not parse the expression:
 * a count after a group multiplies everything before it.
 */
function expandedSize(expression: string): number {
  let size = 0;
  let from = 0;
  for (const repeat of expression.matchAll(/\{(\d+)(?:,(\d*))?\}/g)) {
    const [text, least = '', most = ''] = repeat;
    // The compiler refuses counts above 1,000 with a message of its own.
    const count = Math.max(1, Math.min(1_000, Number(most || least)));
    size += repeat.index - from;
    from = repeat.index + text.length;
    // `\E` ends a quotation, which may be empty and follow a group.
    const isOfGroup = /\)$|\\E$/.test(
      expression.slice(Math.max(0, repeat.index - 2), repeat.index),
    );
    size = isOfGroup ? size * count : size + count;
    // Each optional round needs a second instruction.
    if (most !== '') size += count;
  }
  const countOf = (pattern: RegExp): number => expression.match(pattern)?.length ?? 0;
  const ranges = countOf(/-/g) * foldedRangeBytes + countOf(wideRangeEnd) * foldedWideRangeBytes;
  const ignoresCase = /\(\?[msU]*i/.test(expression);
  const classes = countOf(/\\p/gi) * unicodeClassBytes + (ignoresCase ? ranges : 0);
  return size + expression.length - from + classes;
}

function compile(expression: string, budget: Budget): Matches {
  if (plainPattern.test(expression)) {
    budget.chargeBytes(1 + Math.floor(expression.length / plainCharsPerByte));
    const plain = new RegExp(expression, 'u');
    return (text) => {
      budget.chargeSteps(1 + text.length);
      return plain.test(text);
    };
  }
  budget.chargeBytes(expression.length);
  budget.chargeBytes(Math.max(0, expandedSize(expression) - expression.length));
  const compiled = RE2JS.compile(noMatch + expression);
  return (text) => {
    budget.chargeSteps(compiled.programSize() * (1 + text.length));
    return compiled.matcher(text).find();
  };
}

/**
 * Returns a function that tells whether the expression matches anywhere in a text. All patterns of
 * a request must share one `budget`. Both functions throw `invalid_argument`: for wrong syntax and
 * for a budget that is used up. `what` names the expression in the message.
 */
export function linearPattern(
  expression: string,
  what: string,
  budget: Budget = new Budget(patternLimits),
): Matches {
  const named = <T>(work: () => T): T => {
    try {
      return work();
    } catch (error) {
      if (!(error instanceof RE2JSSyntaxException || error instanceof BudgetError)) throw error;
      const reason = printable(error.message.replace(noMatch, ''), 300);
      throw new ShoalError('invalid_argument', `invalid ${printable(what, 100)}: ${reason}`);
    }
  };
  const matches = named(() => compile(expression, budget));
  return (text) => named(() => matches(text));
}
