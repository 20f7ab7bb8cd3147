/** The flags of `takeover move` and `takeover undo`. */
import { InvalidArgumentError, Option } from 'commander';
import { parseDurationMs } from '#lib/text/duration';
import type { DiscardFlags, DockerFlags } from './flags.ts';

/** Long enough for a database to recover and pass its health check. */
const defaultTimeoutMs = 120_000;

interface TimeoutFlags extends DockerFlags {
  /** In milliseconds. */
  readonly timeout: number;
}

export interface MoveFlags extends TimeoutFlags, DiscardFlags {
  readonly yes?: boolean;
  readonly all?: boolean;
}

export interface UndoFlags extends TimeoutFlags {
  readonly yes?: boolean;
  readonly anywhere?: boolean;
}

export function timeoutOption(description: string): Option {
  return new Option('--timeout <duration>', description)
    .default(defaultTimeoutMs, `${defaultTimeoutMs / 60_000}m`)
    .argParser((value) => {
      const ms = parseDurationMs(value);
      if (ms > 0) return ms;
      throw new InvalidArgumentError('It must be above 0.');
    });
}
