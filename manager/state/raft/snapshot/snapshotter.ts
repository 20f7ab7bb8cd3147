/**
 * Makes snapshots of the state machine in the background and then drops the log entries that they
 * cover. Some entries stay in memory for slow followers, and the log on disk reaches back to the
 * older of the two snapshots.
 */
import type { Clock } from '#lib/clock';
import { explain } from '#lib/errors';
import { createSnapshotMeta } from '#proto/gen/shoal';
import type { Consensus } from '../consensus/consensus.ts';
import type { Configuration } from '../consensus/types.ts';
import { confStateOf } from '../consensus/wire.ts';
import { Membership } from '../membership.ts';
import { WalFailure } from '../wal/failure.ts';
import type { SegmentStart, Wal } from '../wal/wal.ts';
import type { SnapshotInstallerDeps } from './snapshot-installer.ts';
import { quietSpareBytesMax, spareBytesMax, spareFrom } from './spare-log.ts';

/** Log payload after which a snapshot is made, however few entries it consists of. */
const snapshotLogBytes = 32 * 1024 * 1024;
/** The log is in memory too, so this much payload is enough once the pause is over. */
const longLogBytes = 16 * 1024 * 1024;
/**
 * Shortest pause between two snapshots of a busy log, because a snapshot costs more than the log
 * that it replaces.
 */
const pauseMs = 5_000;
/** The pause after a snapshot is at least this many times as long as the snapshot took. */
const pauseFactor = 10;
/** A log is quiet while it grows by less than this payload in this time. */
const quietBytesMax = 64 * 1024;
const quietMs = 10_000;
/** A quiet log would stay in memory for days, so this much payload is enough for a snapshot. */
const quietLogBytes = 1024 * 1024;
/** Such a snapshot may be this many times as large as the log that it replaces. */
const quietCostMax = 8;
/** Most log payload that is kept in memory for followers that lag behind. */
const keptLogBytesMax = 128 * 1024 * 1024;

export interface SnapshotterOptions {
  readonly clusterId: string;
  readonly snapshotEntries: number;
  readonly keepEntries: number;
}

export interface SnapshotterDeps extends SnapshotInstallerDeps {
  readonly wal: Wal;
  readonly core: Pick<Consensus, 'log' | 'snapshotSaved' | 'compact'>;
  readonly clock: Clock;
  /** Schedules a turn of the driver. */
  readonly wake: () => void;
  readonly onFailure: (error: unknown) => void;
}

/** The applied state that a snapshot would capture now. */
export interface AppliedState {
  readonly index: number;
  readonly term: number;
  /** Payload bytes applied since the node started. */
  readonly bytes: number;
  readonly configuration: Configuration;
  readonly membership: Membership;
  /**
   * Reachable followers still need the entries after this index. Equal to `index` if none lags
   * behind.
   */
  readonly neededFrom: number;
}

/** A pending replacement of everything on disk. */
interface Rewrite {
  /** The first WAL segment that may stay. */
  segment: number;
  /** The new snapshot must cover at least this index. */
  index: number;
  readonly done: PromiseWithResolvers<void>;
}

export class Snapshotter {
  readonly #options: SnapshotterOptions;
  readonly #deps: SnapshotterDeps;
  #lastIndex: number;
  #lastBytes = 0;
  #pauseEndMs = Number.NEGATIVE_INFINITY;
  /** The size of the last snapshot that this node has made. */
  #snapshotBytes = 0;
  /** The start of the period in which the growth of the log is being measured. */
  #period = { startMs: Number.NEGATIVE_INFINITY, bytes: 0 };
  #isQuiet = false;
  #isForced = false;
  #isUnreadable = false;
  /** The last snapshot failed. The next one waits for the pause, even if it was forced. */
  #hasFailed = false;
  #rewrite: Rewrite | undefined;
  /** Earliest time for the next rewrite, to spare the disk after a failure. */
  #nextRewriteMs = Number.NEGATIVE_INFINITY;
  #running: Promise<void> | undefined;
  #isStopped = false;
  /** Payload bytes applied at earlier snapshots, to estimate how much log is kept in memory. */
  #marks: { readonly index: number; readonly bytes: number }[] = [];

  constructor(options: SnapshotterOptions, deps: SnapshotterDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#lastIndex = deps.core.log.base.index;
  }

  /** Makes the next call of `maybeStart` create a snapshot, even if none is due. */
  force(): void {
    this.#isForced = true;
  }

  /** The newest snapshot cannot be read: replace it by one at the same or a later index. */
  replaceUnreadable(): void {
    this.#isUnreadable = true;
  }

  /**
   * Replaces all snapshots by a new one, and deletes the WAL segments before `start`. Resolves when
   * that is done; failures are retried.
   */
  rewrite({ number, highestBefore }: SegmentStart): Promise<void> {
    this.#deps.snapshots.markAllOutdated();
    this.#rewrite ??= {
      segment: number,
      index: highestBefore,
      done: Promise.withResolvers<void>(),
    };
    this.#rewrite.segment = number;
    this.#rewrite.index = Math.max(this.#rewrite.index, highestBefore);
    return this.#rewrite.done.promise;
  }

  /** A received snapshot has replaced the state machine's state. */
  jumpTo(index: number, bytes: number): void {
    this.#lastIndex = index;
    this.#lastBytes = bytes;
    this.#marks = [];
  }

  /** Starts a snapshot if one is due. `state` is only called in that case. */
  maybeStart(index: number, bytes: number, state: () => AppliedState): void {
    this.#observe(bytes);
    if (this.#running !== undefined || this.#isStopped) return;
    const isDue = index > this.#lastIndex && this.#isDue(index, bytes);
    if (!isDue && !this.#isRewriteDue(index) && !this.#isReplacementDue(index)) return;
    this.#isForced = false;
    this.#isUnreadable = false;
    const { clock } = this.#deps;
    const startMs = clock.monotonic();
    this.#running = this.#create(state()).finally(() => {
      const endMs = clock.monotonic();
      this.#nextRewriteMs = endMs + pauseMs;
      this.#pauseEndMs = endMs + Math.max(pauseMs, pauseFactor * (endMs - startMs));
      this.#running = undefined;
    });
  }

  #observe(bytes: number): void {
    const nowMs = this.#deps.clock.monotonic();
    const isBusy = bytes - this.#period.bytes >= quietBytesMax;
    if (!isBusy && nowMs - this.#period.startMs < quietMs) return;
    this.#isQuiet = !isBusy;
    this.#period = { startMs: nowMs, bytes };
  }

  #isDue(index: number, bytes: number): boolean {
    if (this.#hasFailed && !this.#hasPaused) return false;
    if (this.#isForced || bytes - this.#lastBytes >= snapshotLogBytes) return true;
    const isLong = index - this.#lastIndex >= this.#options.snapshotEntries;
    const isLarge = bytes - this.#lastBytes >= longLogBytes;
    return (isLong || isLarge || this.#isQuietDue(bytes)) && this.#hasPaused;
  }

  /** It only saves memory, so it is not tried again on a disk that may be full. */
  #isQuietDue(bytes: number): boolean {
    const bytesMin = Math.max(quietLogBytes, this.#snapshotBytes / quietCostMax);
    return this.#isQuiet && !this.#hasFailed && bytes - this.#lastBytes >= bytesMin;
  }

  get #hasPaused(): boolean {
    return this.#deps.clock.monotonic() >= this.#pauseEndMs;
  }

  #isReplacementDue(index: number): boolean {
    return this.#isUnreadable && index > 0 && this.#hasPaused;
  }

  /**
   * A rewrite needs no new entries: the same state is saved again, in a new file of the same name.
   */
  #isRewriteDue(index: number): boolean {
    if (this.#rewrite === undefined || index === 0 || index < this.#rewrite.index) return false;
    if (this.#deps.clock.monotonic() < this.#nextRewriteMs) return false;
    return !this.#deps.snapshots.isWritingOutdated;
  }

  /** Never rejects. */
  async #create(state: AppliedState): Promise<void> {
    const { index, term, bytes, configuration, membership } = state;
    const { core, snapshots, stateMachine, log, clock, wake, onFailure } = this.#deps;
    const spareBytes = this.#isQuietDue(bytes) ? quietSpareBytesMax : spareBytesMax;
    const former = { index: this.#lastIndex, bytes: this.#lastBytes };
    this.#lastIndex = index;
    this.#lastBytes = bytes;
    this.#hasFailed = false;
    const startMs = clock.monotonic();
    const { clusterId } = this.#options;
    const confState = confStateOf(configuration);
    const landmarks = core.log.landmarks.upTo(index);
    const meta = createSnapshotMeta({ clusterId, index, term, confState, membership, landmarks });
    try {
      this.#snapshotBytes = await snapshots.save(meta, stateMachine.snapshot());
      if (this.#isStopped) return;
      const data = Membership.encode(membership);
      // A member that needs a still newer one makes the core ask again.
      this.#isForced = false;
      core.snapshotSaved({ index, term, configuration, data, landmarks });
      wake();
      // A snapshot that was received meanwhile is newer.
      if (core.log.snapshot?.index !== index) return;
      const durationMs = Math.round(clock.monotonic() - startMs);
      log.info('raft snapshot made', { index, term, durationMs });
      await this.#compact(state, spareBytes);
      await this.#endRewrite(index);
    } catch (error) {
      if (error instanceof WalFailure) {
        onFailure(error);
        return;
      }
      // Nothing is lost, but the log stays longer than necessary until the next attempt succeeds.
      // That attempt must not depend on new entries: in an idle cluster, a new member may be
      // waiting for the snapshot.
      this.#hasFailed = true;
      if (this.#lastIndex === index) {
        this.#lastIndex = former.index;
        this.#lastBytes = former.bytes;
      }
      log.error('raft snapshot failed', { index, reason: explain(error) });
    }
  }

  async #compact(state: AppliedState, spareBytes: number): Promise<void> {
    const { core, snapshots, wal } = this.#deps;
    const { index, bytes } = state;
    this.#marks.push({ index, bytes });
    const spare = spareFrom(core.log, index, this.#options.keepEntries, spareBytes);
    const wanted = Math.min(spare, state.neededFrom);
    core.compact(Math.max(wanted, this.#memoryLimitIndex(bytes)));
    this.#marks = this.#marks.filter((mark) => mark.index > core.log.base.index);
    const [oldest, second] = snapshots.positions;
    if (oldest !== undefined && second !== undefined) await wal.compact(oldest.index);
  }

  /**
   * Deletes everything that a pending rewrite has outdated, if the snapshot at `index` covers it.
   */
  async #endRewrite(index: number): Promise<void> {
    const { snapshots, wal } = this.#deps;
    const rewrite = this.#rewrite;
    if (rewrite === undefined || index < rewrite.index) return;
    if (!(await snapshots.removeOutdated())) return;
    await wal.compact(index);
    if (wal.firstSegment < rewrite.segment) return;
    this.#rewrite = undefined;
    rewrite.done.resolve();
  }

  /**
   * Returns the index up to which entries are dropped even if followers need them, because the
   * later entries alone reach the memory limit.
   */
  #memoryLimitIndex(bytes: number): number {
    const tooOld = this.#marks.filter((mark) => bytes - mark.bytes > keptLogBytesMax);
    return tooOld.at(-1)?.index ?? 0;
  }

  /** Prevents further snapshots. Resolves when the one in progress has ended. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
  }
}
