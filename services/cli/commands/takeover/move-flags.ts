/** The flags of `takeover move` and `takeover undo`. */
import { InvalidArgumentError, Option } from 'commander';
import { parseDurationMs } from '#lib/text/duration';

/** Long enough for a database to recover and pass its health check. */
const defaultTimeoutMs = 120_000;

export function timeoutOption(description: string): Option {
  return new Option('--timeout <duration>', description)
    .default(defaultTimeoutMs, `${defaultTimeoutMs / 60_000}m`)
    .argParser((value) => {
      const ms = parseDurationMs(value);
      if (ms > 0) return ms;
      throw new InvalidArgumentError('It must be above 0.');
    });
}
