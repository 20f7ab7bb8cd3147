/** The syntax of a release's steps: `10%:5m,50%:manual`, or `blue-green`. */

import { parseDuration, plainDuration } from '#lib/text/duration';
import { nearestWord } from '#lib/text/nearest-word';
import { nsPerMs } from '#lib/time-units';
import { plainList } from '../values.ts';

export interface ReleaseStep {
  /** The canary's share of the traffic; 0 in a blue-green release. */
  readonly percent: number;
  /** Undefined if the step holds until a user promotes it. */
  readonly durationMs: number | undefined;
}

export const stepsSyntax = 'blue-green, or steps such as 10%:5m,50%:manual';

/** Enough for steps of 5%. */
export const stepsMax = 20;
/** A longer step is better promoted by hand. */
const holdMax = '168h';
const holdMin = '1s';

/** Returns no steps for `none` and the empty text. Throws an error that says what is wrong. */
export function parseSteps(text: string): readonly ReleaseStep[] {
  const whole = text.trim();
  if (whole === '' || whole === 'none') return [];
  if (whole === 'blue-green') return [{ percent: 0, durationMs: undefined }];
  const meant = /\d/.test(whole) ? undefined : nearestWord(whole, ['blue-green', 'none']);
  if (meant !== undefined) throw new Error(`${quoted(whole)} is unknown: did you mean ${meant}?`);
  const entries = whole.split(',');
  if (entries.length > stepsMax) {
    throw new Error(`there are ${entries.length} steps, ${stepsMax} are allowed`);
  }
  const steps = entries.map((entry) => parseStep(entry.trim()));
  for (const [index, { percent }] of steps.entries()) {
    const before = steps[index - 1]?.percent ?? 0;
    if (percent <= before) {
      throw new Error(`${percent}% follows ${before}%: each step must have a larger share`);
    }
  }
  return steps;
}

/** Rewrites words in any case, days, and steps on lines of their own. */
export function plainSteps(text: string): string {
  return plainList(text, (step) =>
    step
      .replace(/\b(blue-green|none|manual)$/i, (word) => word.toLowerCase())
      .replace(/(?<=: ?)\d.*/, plainDuration),
  );
}

function parseStep(step: string): ReleaseStep {
  const [head = '', ...rest] = step.split(':');
  const share = /^(\d+(?:\.\d+)?) ?%$/.exec(head.trim())?.[1];
  const hold = rest.join(':').trim();
  if (share === undefined) throw new Error(`${quoted(step)} is not a step: write ${stepsSyntax}`);
  const percent = Number(share);
  if (!Number.isInteger(percent) || percent < 1 || percent > 100) {
    throw new Error(`step ${quoted(step)}: the share must be a whole number from 1% to 100%`);
  }
  if (hold === 'manual') return { percent, durationMs: undefined };
  const durationMs = durationMsOf(hold);
  if (durationMs !== undefined) return { percent, durationMs };
  throw new Error(
    `step ${quoted(step)}: say how long it holds, with a duration from ${holdMin} to ${holdMax} ` +
      `(${percent}%:5m) or until it is promoted (${percent}%:manual)`,
  );
}

function durationMsOf(text: string): number | undefined {
  try {
    const ns = parseDuration(text);
    return ns >= parseDuration(holdMin) && ns <= parseDuration(holdMax) ? ns / nsPerMs : undefined;
  } catch {
    return undefined;
  }
}

/** Errors show this much of a wrong text. */
const shownCharsMax = 40;

function quoted(text: string): string {
  return JSON.stringify(text.length > shownCharsMax ? `${text.slice(0, shownCharsMax)}…` : text);
}
