/** The syntax of a release's steps: `10%:5m,50%:manual`, or `blue-green`. */
import { parseDuration } from '#lib/text/duration';

export interface ReleaseStep {
  /** The canary's share of the traffic; 0 in a blue-green release. */
  readonly percent: number;
  /** Undefined if the step holds until a user promotes it. */
  readonly holdMs: number | undefined;
}

export const stepsSyntax = 'blue-green, or steps such as 10%:5m,50%:manual';

/** Throws an error that says what is wrong. */
export function parseSteps(text: string): readonly ReleaseStep[] {
  if (text === 'blue-green') return [{ percent: 0, holdMs: undefined }];
  return text.split(',').map((step) => {
    const [, percent, hold = ''] = /^(\d+)%:(.+)$/.exec(step.trim()) ?? [];
    if (percent === undefined) throw new Error(`write ${stepsSyntax}`);
    const holdMs = hold === 'manual' ? undefined : parseDuration(hold) / 1e6;
    return { percent: Number(percent), holdMs };
  });
}
