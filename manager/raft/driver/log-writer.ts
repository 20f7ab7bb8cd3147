/**
 * The append thread of the core: makes its log and hard state durable, in order, and releases the
 * responses that wait for this. While one batch is being written, the next messages are collected
 * into a single batch.
 */

import type { Clock } from '#lib/clock';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import { probes } from '#lib/metrics/probes';
import { type Deferred, deferred } from '#lib/signal';
import type { MemoryStorage } from '../core/log/memory-storage.ts';
import type { Entry, HardState, Message, Snapshot } from '../core/types.ts';
import type { SegmentStart, Wal } from '../wal/wal.ts';
import type { WalRecord } from '../wal/wal-state.ts';

/**
 * Writes that take longer than this are logged: the disk may be too slow for a stable leadership.
 */
const slowWriteMs = 100;
const slowWriteLogPeriodMs = 10_000;

export interface LogWriterDeps {
  readonly wal: Wal;
  readonly storage: MemoryStorage;
  readonly clock: Clock;
  readonly log: Logger;
  /** Makes the file of a received snapshot durable. Its mark in the WAL is written afterwards. */
  readonly keepSnapshot: (snapshot: Snapshot) => Promise<void>;
  /** Loads a kept snapshot into the state machine. */
  readonly loadSnapshot: (snapshot: Snapshot) => Promise<void>;
  /** These responses may leave, as what they acknowledge is durable. */
  readonly onDurable: (responses: readonly Message[]) => void;
  readonly onFailure: (error: unknown) => void;
}

function hardStateOf(message: Message): HardState | undefined {
  const { term, vote, commit } = message;
  return term === 0 && vote === 0 && commit === 0 ? undefined : { term, vote, commit };
}

/** Appends `next` to `entries`, replacing entries with the same or higher indexes. */
function extend(entries: Entry[], next: readonly Entry[]): void {
  const first = next[0];
  const oldest = entries[0];
  if (first === undefined) return;
  if (oldest !== undefined)
    entries.length = Math.max(0, Math.min(entries.length, first.index - oldest.index));
  for (const entry of next) entries.push(entry);
}

export class LogWriter {
  readonly #deps: LogWriterDeps;
  #queue: Message[] = [];
  /** The latest hard state. Its commit index may be ahead of the one in the WAL. */
  #hardState: HardState | undefined;
  /** A pending request to start a new segment. */
  #segmentRequest: Deferred<SegmentStart> | undefined;
  #running: Promise<void> | undefined;
  #isStopped = false;
  #lastSlowLogMs = Number.NEGATIVE_INFINITY;

  constructor(deps: LogWriterDeps) {
    this.#deps = deps;
  }

  get isWriting(): boolean {
    return this.#running !== undefined;
  }

  /** Queues the work of a MsgStorageAppend. */
  enqueue(message: Message): void {
    if (this.#isStopped) return;
    this.#queue.push(message);
    this.#running ??= this.#run();
  }

  /**
   * Starts a new WAL segment after the write in progress. The promise stays pending if the node
   * stops first.
   */
  startSegment(): Promise<SegmentStart> {
    this.#segmentRequest ??= deferred<SegmentStart>();
    const { promise } = this.#segmentRequest;
    if (!this.#isStopped) this.#running ??= this.#run();
    return promise;
  }

  /** Drops all queued work. Resolves when the write in progress has ended. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#queue = [];
    await this.#running;
  }

  /**
   * Saves the commit index, so that the node need not learn it again after a restart. Call it only
   * after `stop`. A failure does no harm.
   */
  async writeFinalState(): Promise<void> {
    const { wal, log } = this.#deps;
    if (this.#hardState === undefined) return;
    if (this.#hardState.commit === wal.head.hardState?.commit) return;
    try {
      await wal.append({ hardState: this.#hardState });
    } catch (error) {
      log.warn('raft commit index could not be saved at shutdown', { reason: explain(error) });
    }
  }

  async #run(): Promise<void> {
    try {
      while (this.#hasWork) {
        if (this.#segmentRequest !== undefined) await this.#startSegment(this.#segmentRequest);
        else if (this.#queue[0]?.snapshot !== undefined) await this.#installSnapshot();
        else await this.#writeGroup();
      }
    } catch (error) {
      this.#isStopped = true;
      this.#queue = [];
      this.#deps.onFailure(error);
    } finally {
      this.#running = undefined;
    }
  }

  get #hasWork(): boolean {
    return !this.#isStopped && (this.#queue.length > 0 || this.#segmentRequest !== undefined);
  }

  async #startSegment(wanted: Deferred<SegmentStart>): Promise<void> {
    this.#segmentRequest = undefined;
    wanted.resolve(await this.#deps.wal.startSegment());
  }

  #takeGroup(): Message[] {
    const end = this.#queue.findIndex((message) => message.snapshot !== undefined);
    return this.#queue.splice(0, end === -1 ? this.#queue.length : end);
  }

  async #writeGroup(): Promise<void> {
    const group = this.#takeGroup();
    const entries: Entry[] = [];
    for (const message of group) {
      this.#hardState = hardStateOf(message) ?? this.#hardState;
      extend(entries, message.entries);
    }
    const record = this.#recordOf(entries);
    if (record !== undefined) await this.#append(record);
    for (const message of group) this.#deps.storage.append(message.entries);
    this.#release(group);
  }

  /**
   * Returns what must be written, or undefined. A new commit index alone is not written; it waits
   * for the next batch.
   */
  #recordOf(entries: readonly Entry[]): WalRecord | undefined {
    const saved = this.#deps.wal.head.hardState;
    const { term, vote, commit } = this.#hardState ?? { term: 0, vote: 0, commit: 0 };
    const isSame = term === (saved?.term ?? 0) && vote === (saved?.vote ?? 0);
    if (entries.length === 0 && isSame) return undefined;
    const isUnchanged = isSame && commit === (saved?.commit ?? 0);
    return { entries, hardState: isUnchanged ? undefined : this.#hardState };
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

  async #installSnapshot(): Promise<void> {
    const message = this.#queue.shift();
    const snapshot = message?.snapshot;
    if (message === undefined || snapshot === undefined) return;
    this.#hardState = hardStateOf(message) ?? this.#hardState;
    await this.#deps.keepSnapshot(snapshot);
    const { index, term } = snapshot.metadata;
    await this.#append({
      hardState: this.#hardState,
      snapshot: { index, term },
      entries: message.entries,
    });
    this.#deps.storage.applySnapshot(snapshot);
    this.#deps.storage.append(message.entries);
    await this.#deps.loadSnapshot(snapshot);
    this.#release([message]);
  }

  #release(group: readonly Message[]): void {
    if (this.#isStopped) return;
    const responses =
      group.length === 1 ? group[0]?.responses : group.flatMap((each) => each.responses);
    if (responses !== undefined && responses.length > 0) this.#deps.onDurable(responses);
  }
}
