/**
 * Keeps the logs of services by age and size. The log of a task stays in its container's directory,
 * and moves to its service's shelf after the container was removed. Both count towards the same room.
 *
 *   container-logs/history/state.json    the swarm's retention, and the erasures that are done
 *   container-logs/history/SERVICE_ID/   see `shelf.ts`
 */
import { join } from 'node:path';
import type { Clock } from '#lib/clock';
import { writeDurable } from '#lib/disk/durable';
import type { DiskSpace, Disks } from '#lib/disk/space';
import { systemDisk } from '#lib/disk/system-disk';
import { explain, ShoalError } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import type { Logger } from '#lib/log';
import { ReconcileLoop } from '#lib/reconcile-loop';
import type { LogOwner } from '#model/logging/log-owner';
import { logErasuresMax, retentionOf } from '#model/logging/log-policy';
import { Search } from '#model/logging/search';
import type { LogRetention } from '#model/settings/types/log-retention';
import {
  createLogSelection,
  type KeptService,
  type ListKeptLogsRequest,
  type ListKeptLogsResponse,
  LogGapReason,
  type ReadKeptLogsRequest,
} from '#proto/gen/shoal';
import type { LogErasure, LogPolicy } from '#proto/gen/swarm';
import type { KeptLine, LogHistory } from '../../runtime/log-history.ts';
import { compressedBytesMin } from '../compressor.ts';
import { historyName, type LogCollector } from '../log-collector.ts';
import { describeSegment, listSegments } from '../segment-files.ts';
import { type KeptSource, readKeptLines } from './kept-lines.ts';
import { readJson } from './read-json.ts';
import { roomFor, shareBytesOf, sweepStepBytes } from './room.ts';
import { ServiceLogs, type ServiceLogsDeps } from './services.ts';
import { describeService, hasBlock, sourcesOf } from './sources.ts';
import { sweep } from './sweep.ts';

/** How often the free space is read, which takes one system call. */
const lookPeriodMs = 10_000;
/** The files are measured when they or the disk have taken `sweepStepBytes`, and otherwise this often. */
const sweepPeriodMs = 3_600_000;
/** Lines expire only by a time that the clock has shown for this long, in case it is wrong. */
const trustedAfterMs = 10 * 60_000;
/** A late erasure spares the files that begin at least this long after the request. */
const clockSlackMs = 10 * 60_000;
/** A read whose client takes no lines for this long no longer keeps logs from moving. */
const idleReadMsMax = 5 * 60_000;
/** While the stored retention is damaged, logs go only to keep the disk from filling. */
const unknownRetention: LogRetention = { keepMs: Number.POSITIVE_INFINITY, size: { percent: 100 } };

interface State {
  readonly version: 1;
  /** The cluster's label; absent if it is not known. */
  readonly retention?: string;
  /** The ids of the last erasures that are done. */
  readonly erased: readonly string[];
  readonly upgradedAtMs: number;
}

interface Read {
  readonly serviceIds: readonly string[];
  /** Set while it waits for its client. */
  idleSinceMs?: number | undefined;
}

export interface HistoryDeps extends ServiceLogsDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly disks: Pick<Disks, 'space'>;
  readonly logs: LogCollector;
}

export class NodeLogHistory implements LogHistory {
  readonly #deps: HistoryDeps;
  readonly #folder: string;
  readonly #services: ServiceLogs;
  readonly #loop: ReconcileLoop;
  readonly #erasing = new Limiter(1);
  /** No log moves during a read of its service. */
  readonly #reads = new Set<Read>();
  #state: State = { version: 1, erased: [], upgradedAtMs: 0 };
  #saved: State | undefined;
  #erasures: readonly LogErasure[] = [];
  #availableBytes = 0;
  #grownBytes = 0;
  #sweepDueMs = 0;
  /** The last two readings of the clock that lie `trustedAfterMs` apart. */
  #times = { trustedMs: 0, latestMs: 0, dueMs: 0 };
  #failure = '';

  constructor(deps: HistoryDeps) {
    const { clock, logger: log, logs } = deps;
    this.#deps = deps;
    this.#folder = logs.folder(historyName);
    this.#services = new ServiceLogs(this.#folder, deps);
    this.#loop = new ReconcileLoop({ clock, log, timing: 'rough', round: () => this.#round() });
    // The free space does not show this growth while raw output or other files are removed.
    logs.compressor.onCompressed = (bytes) => {
      this.#grownBytes += bytes;
      this.#loop.wake();
    };
    logs.onSkipped = (owner) => {
      this.#services.shelfOf(owner.serviceId, owner).noteGap(LogGapReason.GAP_SPEED, clock.now());
    };
  }

  /** Call this before any container starts. Never rejects. */
  async load(): Promise<void> {
    await this.#attempt(async () => {
      const state = await readJson<State>(join(this.#folder, 'state.json'));
      if (typeof state === 'object') [this.#state, this.#saved] = [state, state];
      if (state === 'missing') {
        const isUpgrade = (await this.#deps.logs.list()).length > 0;
        const upgradedAtMs = isUpgrade ? Math.floor(this.#deps.clock.now()) : 0;
        this.#state = { ...this.#state, retention: '', upgradedAtMs };
      }
      await this.#services.load();
    });
  }

  /** Removes old logs until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    if (signal.aborted) return;
    this.#loop.start();
    await new Promise((resolve) => signal.addEventListener('abort', resolve, { once: true }));
    await this.#loop.stop();
  }

  setPolicy({ retention, erasures }: LogPolicy): void {
    this.#erasures = erasures;
    if (retention !== this.#state.retention) {
      this.#state = { ...this.#state, retention };
      this.#sweepDueMs = 0;
    }
    this.#loop.wake();
  }

  erase(erasure: LogErasure): Promise<void> {
    return this.#erase(erasure, Number.POSITIVE_INFINITY);
  }

  #erase({ id, service, serviceId }: LogErasure, untilMs: number): Promise<void> {
    const { clock, logs } = this.#deps;
    return this.#erasing.run(async () => {
      if (Number.isFinite(untilMs) && this.#state.erased.includes(id)) return;
      for (const found of await this.#services.all()) {
        if (![service, serviceId].includes(found.id) && found.name !== service) continue;
        await this.#services.turns.run(found.id, async () => {
          const shelf = this.#services.shelfOf(found.id, found.tasks[0]?.owner);
          const results = [await shelf.erase(untilMs)];
          for (const { containerId } of found.tasks)
            results.push(await logs.erase(containerId, untilMs));
          if (results.includes(true)) shelf.noteGap(LogGapReason.GAP_ERASED, clock.now());
        });
      }
      // A manager's call may come before the policy that lists its erasure.
      const erased = [...this.#state.erased, id].filter((each, index, all) => {
        return (
          index >= all.length - logErasuresMax || this.#erasures.some((one) => one.id === each)
        );
      });
      this.#state = { ...this.#state, erased };
      await this.#attempt(() => this.#save());
    });
  }

  async leave(): Promise<void> {
    for (const { id, tasks, shelf } of await this.#services.allKnown()) {
      await this.#services.turns.run(id, async () => {
        for (const { containerId } of tasks) await this.#deps.logs.remove(containerId);
        await shelf?.erase(Number.POSITIVE_INFINITY);
      });
      await this.#services.forget(id);
    }
  }

  /** Moves the log of a removed container to its shelf. Returns false if that has to wait. */
  async shelve(containerId: string, owner: LogOwner): Promise<boolean> {
    const { logs } = this.#deps;
    const { serviceId } = owner;
    const folder = logs.folder(containerId);
    if (this.#isRead(serviceId)) return false;
    const last = (await listSegments(folder)).at(-1);
    if (last === undefined) return true;
    const { form, bytes = 0 } = (await describeSegment(folder, last)) ?? {};
    const isShort = form === 'plain' && bytes < compressedBytesMin;
    await logs.compressor.add(folder, isShort ? last - 1 : last, owner);
    const isDone = await this.#services.turns.run(serviceId, async () => {
      if (this.#isRead(serviceId)) return false;
      if (!(await this.#services.shelfOf(serviceId, owner).take(folder, owner))) return false;
      // A read that follows must not find the lines in both places.
      await logs.remove(containerId);
      return true;
    });
    // The log of a task with a size of its own has not counted so far.
    if (owner.hasOwnSize) this.#grownBytes += bytes * last;
    this.#loop.wake();
    return isDone;
  }

  async list(request: ListKeptLogsRequest, signal: AbortSignal): Promise<ListKeptLogsResponse> {
    const { serviceIds, serviceName, stack, taskPrefix, sinceMs, untilMs } = request;
    const query = { stdout: true, stderr: true, sinceMs, untilMs: untilMs || undefined };
    const services: KeptService[] = [];
    for (const service of await this.#services.all()) {
      const isNamed =
        serviceIds.includes(service.id) ||
        (serviceName !== '' && service.name === serviceName) ||
        (stack !== '' && service.stack === stack);
      if (!isNamed && taskPrefix === '') continue;
      const hasLines = await hasBlock(await sourcesOf(service, query, request), signal);
      if (isNamed || hasLines) services.push(await describeService(service, hasLines));
    }
    return { services, upgradedAtMs: this.#state.upgradedAtMs };
  }

  async *read(
    request: ReadKeptLogsRequest,
    signal: AbortSignal,
  ): AsyncGenerator<readonly KeptLine[]> {
    const { sinceMsByService, tail, selection = createLogSelection({}) } = request;
    const search = new Search(selection.search, this.#deps.clock);
    const ids = Object.keys(sinceMsByService);
    const read: Read = { serviceIds: ids };
    this.#reads.add(read);
    try {
      for (const id of ids) await this.#services.turns.run(id, async () => undefined);
      const sources: (readonly KeptSource[])[] = [];
      for (const service of await this.#services.all()) {
        if (!ids.includes(service.id)) continue;
        const sinceMs = Math.max(selection.sinceMs, sinceMsByService[service.id] ?? 0);
        const { stdout, stderr, untilMs } = selection;
        const query = { stdout, stderr, sinceMs, untilMs: untilMs || undefined };
        sources.push(await sourcesOf(service, query, request));
      }
      for await (const lines of readKeptLines(sources.flat(), search, tail, signal)) {
        read.idleSinceMs = this.#deps.clock.monotonic();
        yield lines;
        read.idleSinceMs = undefined;
        if (this.#reads.has(read)) continue;
        throw new ShoalError(
          'aborted',
          'logs have moved while the client took no lines: read again',
        );
      }
    } finally {
      this.#reads.delete(read);
    }
  }

  /** Gives up the reads of the service that have been idle for too long. */
  #isRead(serviceId: string): boolean {
    const nowMs = this.#deps.clock.monotonic();
    const reads = [...this.#reads].filter(({ serviceIds }) => serviceIds.includes(serviceId));
    if (reads.some(({ idleSinceMs = nowMs }) => nowMs - idleSinceMs < idleReadMsMax)) return true;
    for (const read of reads) this.#reads.delete(read);
    return false;
  }

  get #retention(): LogRetention {
    const { retention } = this.#state;
    return retention === undefined ? unknownRetention : retentionOf({ retention });
  }

  async #round(): Promise<number> {
    const { clock, disks, logs } = this.#deps;
    for (const erasure of this.#erasures) {
      await this.#attempt(() => this.#erase(erasure, erasure.requestedAtMs + clockSlackMs));
    }
    // On a full disk, the sweep makes the room for what is saved.
    await this.#attempt(async () => {
      await systemDisk.makeDirectory(this.#folder, 0o700).catch(() => undefined);
      const space = await disks.space(logs.folder(''));
      const shareBytes = shareBytesOf(this.#retention, space);
      logs.backlogBytesMax = Math.max(
        compressedBytesMin,
        Math.min(shareBytes, space.availableBytes / 4),
      );
      this.#grownBytes += Math.max(0, this.#availableBytes - space.availableBytes) || 0;
      this.#availableBytes = space.availableBytes;
      const isDue = this.#readClock() || clock.monotonic() >= this.#sweepDueMs;
      if (isDue || this.#grownBytes > sweepStepBytes(this.#retention, space))
        await this.#sweep(space);
    });
    await this.#attempt(() => this.#save());
    return clock.now() + lookPeriodMs;
  }

  /** Returns whether the trusted time has jumped, as it does after a start. */
  #readClock(): boolean {
    const { clock } = this.#deps;
    const { trustedMs, latestMs, dueMs } = this.#times;
    if (clock.monotonic() < dueMs) return false;
    const nextDueMs = clock.monotonic() + trustedAfterMs;
    this.#times = { trustedMs: latestMs, latestMs: clock.now(), dueMs: nextDueMs };
    return latestMs - trustedMs > sweepPeriodMs;
  }

  async #sweep(space: DiskSpace): Promise<void> {
    const { clock } = this.#deps;
    const retention = this.#retention;
    this.#grownBytes = 0;
    this.#sweepDueMs = clock.monotonic() + sweepPeriodMs;
    // containerd may not start before the disk has room again.
    await sweep(await this.#services.allKnown(), this.#services, {
      expiredBeforeMs: Math.min(this.#times.trustedMs, clock.now()) - retention.keepMs,
      roomFor: (usedBytes) => roomFor(retention, space, usedBytes),
    });
  }

  async #save(): Promise<void> {
    const state = this.#state;
    if (state !== this.#saved) {
      await writeDurable(systemDisk, join(this.#folder, 'state.json'), JSON.stringify(state));
      this.#saved = state;
    }
    for (const shelf of this.#services.shelves) await shelf.save();
  }

  /** The next round tries again, so only a new failure is logged. */
  async #attempt(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      const reason = explain(error);
      if (reason !== this.#failure) this.#deps.logger.warn('cannot maintain old logs', { reason });
      this.#failure = reason;
    }
  }
}
