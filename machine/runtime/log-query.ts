/** What a reader asks of a container's log, and the lines that it gets. */
import type { Search } from '#model/logging/search';

export interface LogLine {
  readonly stream: 'stdout' | 'stderr';
  /** RFC 3339 with nanoseconds. */
  readonly timestamp: string;
  /** Includes the line feed, if the program wrote one. Empty if a search only reports its progress. */
  readonly data: Uint8Array;
  /** How many lines follow the first one in `data`, as in a `LineRun`. Only with `acceptsRuns`. */
  readonly moreLines?: number;
}

export interface LogQuery {
  readonly stdout: boolean;
  readonly stderr: boolean;
  readonly follow: boolean;
  /** Only the last n lines; undefined for all. */
  readonly tail: number | undefined;
  /** Only lines at or after this time, in milliseconds since 1970. */
  readonly sinceMs: number | undefined;
  readonly untilMs: number | undefined;
  /** Only lines that pass this test. The line begins at `start`, and other bytes follow it. */
  readonly filter?: ((bytes: Buffer, start: number) => boolean) | undefined;
  readonly search?: Search | undefined;
  /** Whether one `LogLine` may hold several lines, which is much cheaper. */
  readonly acceptsRuns?: boolean;
  /**
   * Called when all lines that exist have been read, each time before the log waits for more, with
   * the time of the last one: empty if there is none, and also set if `tail` left it out.
   */
  readonly onCaughtUp?: (lastTime: string) => void;
  /** Called with the time of the first line after files that the rotation has removed. */
  readonly onGap?: ((nextTime: string) => void) | undefined;
}

/** Selects all lines that exist now. */
export const wholeLog: LogQuery = {
  stdout: true,
  stderr: true,
  follow: false,
  tail: undefined,
  sinceMs: undefined,
  untilMs: undefined,
};
