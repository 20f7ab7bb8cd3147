/**
 * The logs of removed containers, which stay in their place for a while, so that their readers can
 * finish. Then the history takes those of tasks. A file in the directory of the log says until when
 * it stays, so that a restart does not change it.
 */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Clock, pause, type Timer } from '#lib/clock';
import { diskProblemOf } from '#lib/disk/problem';
import { systemDisk } from '#lib/disk/system-disk';
import { explain, hasCode } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { LogOwner } from '#model/logging/log-owner';
import { removedLogMs } from '#model/logging/removed-log';
import type { LogCollector } from './log-collector.ts';
import { readOwner, saveOwner } from './owner-file.ts';

const untilFile = 'kept-until';
/** Older ones go first. */
const keptMax = 100;
const retryMs = 30_000;

export interface RemovedLogsDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly logs: Pick<LogCollector, 'folder' | 'remove' | 'retire'>;
  /** Moves the lines to the history. Returns false if that has to wait. */
  shelve(id: string, owner: LogOwner): Promise<boolean>;
}

export class RemovedLogs {
  readonly #deps: RemovedLogsDeps;
  readonly #signal: AbortSignal;
  /** The logs whose time has not come, by container id, in the order of removal. */
  readonly #timers = new Map<string, Timer>();
  readonly #owners = new Map<string, LogOwner | undefined>();

  /** `signal` ends the deletion of logs; the next run of this program continues it. */
  constructor(deps: RemovedLogsDeps, signal: AbortSignal) {
    this.#deps = deps;
    this.#signal = signal;
    const stop = (): void => {
      for (const timer of this.#timers.values()) timer.cancel();
    };
    signal.addEventListener('abort', stop, { once: true });
  }

  /** All logs that are kept, by container id. Only a task of a service has an owner. */
  get owners(): ReadonlyMap<string, LogOwner | undefined> {
    return this.#owners;
  }

  has(id: string): boolean {
    return this.#owners.has(id);
  }

  /** Keeps the log of the container in its place for `keptMs`. Does nothing if there is none. */
  async keep(id: string, keptMs: number, given?: LogOwner): Promise<void> {
    const { clock, logs } = this.#deps;
    await logs.retire(id);
    if (given !== undefined) await saveOwner(logs.folder(id), given, false, this.#deps.logger);
    // A repeated removal no longer finds the container.
    const owner = given ?? this.#owners.get(id) ?? (await readOwner(logs.folder(id)));
    try {
      await writeFile(this.#fileOf(id), String(clock.now() + keptMs));
    } catch (error) {
      if (hasCode(error, 'ENOENT')) return;
      // The removal of the container must work on a full disk. A restart then ends the time early.
      if (diskProblemOf(error) === undefined) throw error;
    }
    this.#schedule(id, keptMs, owner);
  }

  /** For a log without a container, found after a start. Returns whether it is kept, or rejects. */
  async adopt(id: string): Promise<boolean> {
    if (this.has(id)) return true;
    const until = (await systemDisk.read(this.#fileOf(id)))?.toString();
    const owner = await readOwner(this.#deps.logs.folder(id));
    // The clock may have been ahead when the file was written.
    const leftMs = Math.min(removedLogMs, (Number(until) || 0) - this.#deps.clock.now());
    if (leftMs <= 0 && owner === undefined) return false;
    this.#schedule(id, Math.max(0, leftMs), owner);
    return true;
  }

  #fileOf(id: string): string {
    return join(this.#deps.logs.folder(id), untilFile);
  }

  #schedule(id: string, leftMs: number, owner: LogOwner | undefined): void {
    this.#owners.set(id, owner);
    this.#timers.get(id)?.cancel();
    this.#timers.set(
      id,
      this.#deps.clock.schedule(leftMs, () => void this.#remove(id)),
    );
    const [oldest] = this.#timers.keys();
    if (this.#timers.size > keptMax && oldest !== undefined) void this.#remove(oldest);
  }

  async #remove(id: string): Promise<void> {
    const { clock, logger, logs } = this.#deps;
    const owner = this.#owners.get(id);
    this.#timers.get(id)?.cancel();
    this.#timers.delete(id);
    while (!this.#signal.aborted) {
      try {
        if (owner === undefined || owner.isHidden || (await this.#deps.shelve(id, owner))) {
          this.#owners.delete(id);
          return await logs.remove(id);
        }
      } catch (error) {
        logger.warn('cannot move or remove an old container log', { id, reason: explain(error) });
        if (!this.has(id)) return;
      }
      await pause(clock, retryMs, this.#signal);
    }
  }
}
