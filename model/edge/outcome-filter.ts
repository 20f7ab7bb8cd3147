/** Selects the requests of an access log by their status and duration. */
import { ShoalError } from '#lib/errors';
import { parseDurationMs } from '#lib/text/duration';
import { shortened } from '#lib/text/printable';
import type { LogSelection } from '#proto/gen/shoal';
import { parseOutcome } from './access-line.ts';

export type OutcomeFilter = Pick<LogSelection, 'statuses' | 'slowerThanMs'>;

const statusPattern = /^(?:0|[1-5](?:\d\d|xx))$/;
/** 1,000 hours. The field has 32 bits. */
const slowerThanMsMax = 3_600_000_000;

function invalid(what: string, text: string, advice: string): ShoalError {
  const message = `invalid ${what} ${JSON.stringify(shortened(text))}: write ${advice}`;
  return new ShoalError('invalid_argument', message);
}

function parseStatus(text: string): string {
  const status = text.trim().toLowerCase();
  if (statusPattern.test(status)) return status;
  throw invalid('status', text, 'a code such as 404, a class such as 5xx, or 0 for no answer');
}

function parseSlowerThanMs(text: string): number {
  let ms = 0;
  try {
    // The log has whole milliseconds.
    ms = Math.floor(parseDurationMs(text));
  } catch {
    // The error below covers this case.
  }
  if (ms >= 1 && ms <= slowerThanMsMax) return ms;
  throw invalid('duration', text, 'one from 1ms to 1000h, such as 500ms or 2s');
}

/** Commas separate the statuses. What is undefined selects all requests. */
export function parseOutcomeFilter(
  statuses: string | undefined,
  slowerThan: string | undefined,
): OutcomeFilter {
  return {
    statuses: [...new Set(statuses?.split(',').map(parseStatus))],
    slowerThanMs: slowerThan === undefined ? 0 : parseSlowerThanMs(slowerThan),
  };
}

/** Returns a test for the lines of `access-line.ts`, or undefined if all of them pass. */
export function outcomeTest({
  statuses,
  slowerThanMs,
}: OutcomeFilter): ((text: string) => boolean) | undefined {
  if (statuses.length === 0 && slowerThanMs === 0) return undefined;
  const wanted = new Set(statuses);
  const hasStatus = (status: number): boolean =>
    wanted.size === 0 || wanted.has(String(status)) || wanted.has(`${Math.floor(status / 100)}xx`);
  return (text) => {
    const line = parseOutcome(text);
    if (line === undefined || !hasStatus(line.status)) return false;
    return slowerThanMs === 0 || line.durationMs > slowerThanMs;
  };
}
