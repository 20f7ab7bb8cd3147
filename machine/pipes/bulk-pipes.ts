/**
 * Makes pipes cheap that carry much data. containerd's shim copies 4 KiB at a time, and waking this
 * process for each piece costs more than copying it. So such a pipe is enlarged, and this process
 * lets the shim work for a millisecond between its turns.
 */
import { type Clock, sleep } from '#lib/clock';

/** What an enlarged pipe holds: the kernel's default limit, and more than a turn's data. */
export const bulkPipeBytes = 1024 * 1024;
/** A pipe is enlarged once it has carried this much. */
const bulkAfterBytes = 256 * 1024;
/**
 * Once the pipes of a user can hold 64 MiB, the kernel makes that user's new pipes tiny. That would
 * slow down containers that run as root.
 */
export const bulkPipesMax = 16;
const turnMs = 1;

/** The part of one pipe. */
export interface BulkPipe {
  isEnlarged(): boolean;
  /** Reports data that went through the pipe. */
  count(bytes: number): void;
  /** Lets the other end fill or empty the pipe. */
  nextTurn(): Promise<void>;
  /** Call this once, when the pipe is closed. */
  close(): void;
}

export interface BulkPipesDeps {
  readonly clock: Clock;
  resizeFifo(path: string, bytes: number): Promise<void>;
}

export class BulkPipes {
  readonly #deps: BulkPipesDeps;
  readonly #chosen = new Set<BulkPipe>();

  constructor(deps: BulkPipesDeps) {
    this.#deps = deps;
  }

  open(path: string): BulkPipe {
    let carriedBytes = 0;
    let state: 'small' | 'asked' | 'enlarged' | 'closed' = 'small';
    const pipe: BulkPipe = {
      isEnlarged: () => state === 'enlarged',
      count: (bytes) => {
        carriedBytes += bytes;
        if (state !== 'small' || carriedBytes < bulkAfterBytes) return;
        if (this.#chosen.size >= bulkPipesMax) return;
        state = 'asked';
        this.#chosen.add(pipe);
        this.#deps.resizeFifo(path, bulkPipeBytes).then(
          () => {
            if (state === 'asked') state = 'enlarged';
          },
          // A small pipe is only slower.
          () => this.#chosen.delete(pipe),
        );
      },
      nextTurn: () => sleep(this.#deps.clock, turnMs),
      close: () => {
        state = 'closed';
        this.#chosen.delete(pipe);
      },
    };
    return pipe;
  }
}
