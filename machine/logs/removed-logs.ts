/**
 * The logs of removed containers that stay readable for a while. A file in the directory of the log
 * says until when, so that a restart does not change it.
 */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Clock, Timer } from '#lib/clock';
import { diskProblemOf } from '#lib/disk/problem';
import { systemDisk } from '#lib/disk/system-disk';
import { explain, hasCode } from '#lib/errors';
import type { Logger } from '#lib/log';
import { removedLogMs } from '#model/logging/removed-log';
import type { LogCollector } from './log-collector.ts';

const untilFile = 'kept-until';
/** A log has at most 30 MB by default. Older ones go first. */
const keptMax = 100;

export interface RemovedLogsDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly logs: Pick<LogCollector, 'folder' | 'remove' | 'retire'>;
}

export class RemovedLogs {
  readonly #deps: RemovedLogsDeps;
  /** By container id, in the order of removal. */
  readonly #timers = new Map<string, Timer>();

  /** `signal` ends the deletion of logs; the next run of this program continues it. */
  constructor(deps: RemovedLogsDeps, signal: AbortSignal) {
    this.#deps = deps;
    const stop = (): void => {
      for (const timer of this.#timers.values()) timer.cancel();
    };
    signal.addEventListener('abort', stop, { once: true });
  }

  has(id: string): boolean {
    return this.#timers.has(id);
  }

  /** Deletes the log of the container after `keptMs`. Does nothing if there is none. */
  async keep(id: string, keptMs: number): Promise<void> {
    const { clock, logs } = this.#deps;
    await logs.retire(id);
    try {
      await writeFile(this.#fileOf(id), String(clock.now() + keptMs));
    } catch (error) {
      if (hasCode(error, 'ENOENT')) return;
      // The removal of the container must work on a full disk. A restart then deletes the log early.
      if (diskProblemOf(error) === undefined) throw error;
    }
    this.#schedule(id, keptMs);
  }

  /** For a log without a container, found after a start. Returns whether it is kept, or rejects. */
  async adopt(id: string): Promise<boolean> {
    if (this.has(id)) return true;
    const text = (await systemDisk.read(this.#fileOf(id)))?.toString() ?? '0';
    // The clock may have been ahead when the file was written.
    const leftMs = Math.min(removedLogMs, Number(text) - this.#deps.clock.now());
    if (!(leftMs > 0)) return false;
    this.#schedule(id, leftMs);
    return true;
  }

  #fileOf(id: string): string {
    return join(this.#deps.logs.folder(id), untilFile);
  }

  #schedule(id: string, leftMs: number): void {
    this.#timers.get(id)?.cancel();
    this.#timers.set(
      id,
      this.#deps.clock.schedule(leftMs, () => this.#remove(id)),
    );
    const [oldest] = this.#timers.keys();
    if (this.#timers.size > keptMax && oldest !== undefined) this.#remove(oldest);
  }

  #remove(id: string): void {
    this.#timers.get(id)?.cancel();
    this.#timers.delete(id);
    this.#deps.logs.remove(id).catch((error: unknown) => {
      this.#deps.logger.warn('cannot remove an old container log', { id, reason: explain(error) });
    });
  }
}
