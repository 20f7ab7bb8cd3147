/**
 * A process in a container as its user sees it: input, output, a terminal, signals and an exit
 * code. Nothing here depends on how the user is connected.
 */

export type OutputStream = 'stdout' | 'stderr';

export interface OutputChunk {
  readonly stream: OutputStream;
  readonly data: Uint8Array;
}

/**
 * The output in chunks as the process writes it. A process with a terminal has only `stdout`. The
 * data of a chunk may change once the next chunk is asked for.
 */
export interface ProcessOutput extends AsyncIterable<OutputChunk> {
  /**
   * Drops all further output, so that the process never waits for this reader. Leaving the loop
   * over the chunks does the same.
   */
  close(): void;
}

/** An output that calls `close` also when its reader is gone or has everything. */
export function closingOutput(
  read: () => AsyncIterable<OutputChunk>,
  close: () => void,
): ProcessOutput {
  return {
    close,
    async *[Symbol.asyncIterator](): AsyncGenerator<OutputChunk> {
      try {
        yield* read();
      } finally {
        close();
      }
    },
  };
}

export interface ProcessInput {
  /**
   * Resolves when the process can take more input. What a process does not read before it ends is
   * dropped.
   */
  write(data: Uint8Array): Promise<void>;
  /** The process reads the end of its input. */
  end(): Promise<void>;
  /** Ends only this writer: the process waits for input from others. */
  close(): void;
}

export interface TerminalSize {
  readonly columns: number;
  readonly rows: number;
}

/** The streams of a process. The process waits while its output is not read. */
export interface ProcessStreams {
  readonly hasTerminal: boolean;
  /** Undefined if the process has no input. */
  readonly input: ProcessInput | undefined;
  readonly output: ProcessOutput;
}

/** A process that was started in a running container. It runs on when its user is gone. */
export interface ContainerProcess extends ProcessStreams {
  readonly pid: number;
  /** Resolves with the exit code; 137 if the container ended first. Never rejects. */
  readonly exit: Promise<number>;
  /** Errors: failed_precondition if the process has ended or has no terminal. */
  resize(size: TerminalSize): Promise<void>;
  /**
   * Call when the user is gone without having left the process. Its terminal hangs up, which ends
   * most programs; without a terminal, the process reads the end of its input.
   */
  hangUp(): void;
}

export interface ProcessRequest {
  readonly command: readonly string[];
  /** `KEY=value` entries besides those of the container. A bare `KEY` removes a variable. */
  readonly env: readonly string[];
  /** Empty for the container's. */
  readonly workingDirectory: string;
  /** `uid[:gid]` or `name[:group]` of the container; empty for the container's user. */
  readonly user: string;
  readonly hasTerminal: boolean;
  readonly size?: TerminalSize | undefined;
  /** Whether the process gets all capabilities and no AppArmor profile. */
  readonly isPrivileged: boolean;
  /** The streams that the caller uses. Other output is dropped. */
  readonly streams: {
    readonly stdin: boolean;
    readonly stdout: boolean;
    readonly stderr: boolean;
  };
}
