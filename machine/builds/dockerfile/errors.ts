/** Errors that name a line of the Dockerfile. Clients show the line from `details.line`. */
import { isShoalError, ShoalError } from '#lib/errors';
import { printable } from '#lib/text/printable';
import { buildKitAdvice } from '../buildkit/refusal.ts';

interface Place {
  readonly line: number;
}

/** The advice for what only BuildKit itself can build. */
export const realBuildKit = `to build with BuildKit itself, ${buildKitAdvice}`;

/** A mistake in the instruction at hand. `atLine` adds its line. */
export function refusal(problem: string): ShoalError {
  return new ShoalError('invalid_argument', printable(problem));
}

export function lineError({ line }: Place, problem: string): ShoalError {
  const message = `dockerfile parse error on line ${line}: ${printable(problem)}`;
  return new ShoalError('invalid_argument', message, { details: { line: String(line) } });
}

/** Runs `work`, and adds the line to a refusal that has none. */
export function atLine<T>(place: Place, work: () => T): T {
  try {
    return work();
  } catch (error) {
    const isBare = isShoalError(error, 'invalid_argument') && error.details.line === undefined;
    throw isBare ? lineError(place, error.message) : error;
  }
}

/** The error of a step that could not be carried out. */
export function stepError(step: Place & { readonly title: string }, reason: string): ShoalError {
  const keyword = /^(ONBUILD )?\S+/.exec(step.title)?.[0];
  const message = `${keyword} failed on line ${step.line}: ${printable(reason)}`;
  return new ShoalError('failed_precondition', message, { details: { line: String(step.line) } });
}
