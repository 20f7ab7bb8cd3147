/** The interface between the forwarder of a container's log and the protocols of log servers. */
import type { FrameStream } from '../frame.ts';

/** One of the pieces of a line that exceeds the limit for a message. */
export interface PartialLine {
  /** The same for all pieces of the line. */
  readonly id: string;
  /** From 1. */
  readonly ordinal: number;
  readonly isLast: boolean;
}

export interface SentLine {
  readonly stream: FrameStream;
  readonly timeMs: number;
  /** Nanoseconds within the millisecond. */
  readonly timeNs: number;
  /** Without the line feed. */
  readonly text: Buffer;
  readonly partial: PartialLine | undefined;
}

/** A log server as the destination of one container's lines. */
export interface LogSink {
  /**
   * Resolves once the server or the kernel has taken all lines. After a failure, the caller sends
   * the same lines again; the sink then opens a new connection.
   */
  send(lines: readonly SentLine[]): Promise<void>;
  /** Makes a pending `send` fail. */
  close(): void;
}

export interface RetryRules {
  /** How often to repeat lines before they are given up; undefined for ever. */
  readonly retriesMax: number | undefined;
  /** The pause before the first retry; undefined for the default. */
  readonly retryMs: number | undefined;
}
