/** Carries out the core's writes, and starts new segments of the WAL between them. */

import type { Clock } from '#lib/clock';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import { probes } from '#lib/metrics/probes';
import type { Snapshot, Write } from '../consensus/types.ts';
import type { SegmentStart, Wal } from '../wal/wal.ts';
import type { WalRecord } from '../wal/wal-state.ts';

/**
 * Writes that take longer than this are logged: the disk may be too slow for a stable leadership.
 */
const slowWriteMs = 100;
const slowWriteLogPeriodMs = 10_000;

export interface LogWriterDeps {
  readonly wal: Wal;
  readonly clock: Clock;
  readonly log: Logger;
  /** Makes the file of a received snapshot durable. Its mark in the WAL is written afterwards. */
  readonly keepSnapshot: (snapshot: Snapshot) => Promise<void>;
  /** Loads a kept snapshot into the state machine. */
  readonly loadSnapshot: (snapshot: Snapshot) => Promise<void>;
  /** The write is durable, and its snapshot is loaded. */
  readonly onWritten: (write: Write) => void;
  readonly onFailure: (error: unknown) => void;
}

export class LogWriter {
  readonly #deps: LogWriterDeps;
  /** The core asks for one write at a time. It may have to wait for a new segment. */
  #waiting: Write | undefined;
  /** A pending request to start a new segment. */
  #segmentRequest: PromiseWithResolvers<SegmentStart> | undefined;
  #running: Promise<void> | undefined;
  #isStopped = false;
  #lastSlowLogMs = Number.NEGATIVE_INFINITY;

  constructor(deps: LogWriterDeps) {
    this.#deps = deps;
  }

  write(write: Write): void {
    this.#waiting = write;
    if (!this.#isStopped) this.#running ??= this.#run();
  }

  /**
   * Starts a new WAL segment after the write in progress. The promise stays pending if the node
   * stops first.
   */
  startSegment(): Promise<SegmentStart> {
    this.#segmentRequest ??= Promise.withResolvers<SegmentStart>();
    const { promise } = this.#segmentRequest;
    if (!this.#isStopped) this.#running ??= this.#run();
    return promise;
  }

  /** Starts no further work. Resolves when the write in progress has ended. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
  }

  /**
   * Saves a commit index that the stored log reaches, so that the node need not learn it again after
   * a restart. Call it only after `stop`. A failure does no harm.
   */
  async saveCommit(commit: number): Promise<void> {
    const { wal, log } = this.#deps;
    const { hardState } = wal.head;
    if (hardState === undefined || commit <= hardState.commit) return;
    try {
      await wal.append({ hardState: { ...hardState, commit } });
    } catch (error) {
      log.warn('raft commit index could not be saved at shutdown', { reason: explain(error) });
    }
  }

  async #run(): Promise<void> {
    try {
      while (!this.#isStopped) {
        if (this.#segmentRequest !== undefined) await this.#startSegment(this.#segmentRequest);
        else if (this.#waiting !== undefined) await this.#write(this.#waiting);
        else return;
      }
    } catch (error) {
      this.#isStopped = true;
      this.#deps.onFailure(error);
    } finally {
      this.#running = undefined;
    }
  }

  async #startSegment(wanted: PromiseWithResolvers<SegmentStart>): Promise<void> {
    this.#segmentRequest = undefined;
    wanted.resolve(await this.#deps.wal.startSegment());
  }

  async #write(write: Write): Promise<void> {
    const { hardState, snapshot, entries } = write;
    this.#waiting = undefined;
    if (snapshot === undefined) {
      await this.#append({ hardState, entries });
    } else {
      const { index, term } = snapshot;
      await this.#deps.keepSnapshot(snapshot);
      await this.#append({ hardState, snapshot: { index, term }, entries });
      if (!this.#isStopped) await this.#deps.loadSnapshot(snapshot);
    }
    if (!this.#isStopped) this.#deps.onWritten(write);
  }

  async #append(record: WalRecord): Promise<void> {
    const { clock, log, wal } = this.#deps;
    const endTiming = probes.walWrite.start(clock);
    const startMs = clock.monotonic();
    await wal.append(record);
    const endMs = clock.monotonic();
    endTiming?.({});
    if (endMs - startMs < slowWriteMs || endMs - this.#lastSlowLogMs < slowWriteLogPeriodMs) return;
    this.#lastSlowLogMs = endMs;
    log.warn('raft log write was slow', { durationMs: Math.round(endMs - startMs) });
  }
}
