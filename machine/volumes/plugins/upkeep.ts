/**
 * Looks after the volumes of plugins: notices dead mounts, unmounts what no container needs, and
 * removes abandoned volumes. Each volume has its own turn, so a plugin that hangs delays no other.
 */
import { isSystemError } from '#lib/disk/problem';
import { explain, isShoalError } from '#lib/errors';
import type { KeyedMutex } from '#lib/keyed-mutex';
import { ReconcileLoop } from '#lib/reconcile-loop';
import type { Catalog, CatalogDeps } from './catalog.ts';
import { idleMs } from './drivers.ts';
import type { PluginVolumeRecord } from './records.ts';

/** How often a mount is checked, and failed work is repeated. */
export const upkeepPeriodMs = 10_000;
/** A plugin may restore its mounts some time after its start, or finish a Mount late. */
const staleTurnsMax = 12;

/** What is known about a volume since its mount has last changed. */
interface Turns {
  readonly mountId: string;
  /** In monotonic time. */
  dueAtMs: number;
  /** The turns that found only stale ids. */
  stale: number;
  failure: string;
}

export interface UpkeepDeps extends Pick<CatalogDeps, 'clock' | 'log' | 'records' | 'mounter'> {
  readonly catalog: Catalog;
  readonly mutex: KeyedMutex;
  /** The names of the volumes that containers need. */
  readUsed(): Promise<ReadonlySet<string>>;
}

/** Call `wake` when a volume may have lost its last user. */
export class Upkeep extends ReconcileLoop {
  readonly #deps: UpkeepDeps;
  readonly #turns = new Map<string, Turns>();
  /** The volumes whose turn is waiting or running, by id. */
  readonly #busy = new Set<string>();

  constructor(deps: UpkeepDeps) {
    super({ ...deps, round: () => this.#round() });
    this.#deps = deps;
  }

  /** Call when a plugin has come or gone. */
  retry(): void {
    this.#turns.clear();
    this.wake();
  }

  async #round(): Promise<number> {
    const { clock, records, readUsed } = this.#deps;
    for (const id of this.#turns.keys()) if (!records.get(id)) this.#turns.delete(id);
    const open = records.all().filter((record) => this.#hasWork(record));
    const used = open.length === 0 ? new Set() : await readUsed();
    let delayMs = idleMs;
    for (const record of open.filter(({ id }) => !this.#busy.has(id))) {
      const turns = this.#turnsOf(record);
      const isSpare = (record.mountId !== '' || record.isAbandoned) && !used.has(record.name);
      const leftMs = isSpare && turns.failure === '' ? 0 : turns.dueAtMs - clock.monotonic();
      if (leftMs <= 0) void this.#takeTurn(record, turns);
      else delayMs = Math.min(delayMs, leftMs);
    }
    return clock.now() + delayMs;
  }

  #hasWork(record: PluginVolumeRecord): boolean {
    if (record.mountId !== '' || record.isAbandoned) return true;
    return record.staleMountIds.length > 0 && this.#turnsOf(record).stale < staleTurnsMax;
  }

  #turnsOf({ id, mountId }: PluginVolumeRecord): Turns {
    const known = this.#turns.get(id);
    if (known?.mountId === mountId) return known;
    const turns = { mountId, dueAtMs: 0, stale: 0, failure: '' };
    this.#turns.set(id, turns);
    return turns;
  }

  async #takeTurn({ id, name }: PluginVolumeRecord, turns: Turns): Promise<void> {
    const { clock, log, mutex } = this.#deps;
    this.#busy.add(id);
    try {
      await mutex.run(id, () => this.#tend(id, turns));
      turns.failure = '';
    } catch (error) {
      if (!isShoalError(error) && !isSystemError(error)) throw error;
      const reason = explain(error);
      if (reason !== turns.failure) log.warn("a plugin's volume fails", { volume: name, reason });
      turns.failure = reason;
    }
    turns.dueAtMs = clock.monotonic() + upkeepPeriodMs;
    this.#busy.delete(id);
    this.wake();
  }

  async #tend(id: string, turns: Turns): Promise<void> {
    const { catalog, mounter, records, readUsed } = this.#deps;
    const record = records.get(id);
    if (record === undefined) return;
    const isUsed = (await readUsed()).has(record.name);
    if (isUsed && (await mounter.check(id))) return mounter.noteFiles(id);
    if (record.isAbandoned && !isUsed) return catalog.remove(record, false);
    if (record.mountId === '') turns.stale++;
    await mounter.noteFiles(id);
    await mounter.release(id);
  }
}
