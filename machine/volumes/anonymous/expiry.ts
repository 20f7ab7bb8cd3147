/** Deletes the anonymous volumes that were set aside, once they are too old, too many or too large. */
import type { Clock } from '#lib/clock';
import type { Disk } from '#lib/disk/disk';
import type { Disks } from '#lib/disk/space';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { abortable } from '#lib/signal';
import { discardedKeptMs } from '#model/volumes/anonymous';
import type { Containers } from '../../runtime/types.ts';
import type { Volume } from '../records.ts';
import { containersWith } from '../volume-users.ts';
import type { LocalVolumes } from '../volumes.ts';
import { isDiscarded } from './anonymous-volumes.ts';
import { type Copy, surplusOf } from './retention.ts';

/** While there are copies: the disk may fill, and ended containers leave the history. */
const roundMs = 60_000;
/** The time of day may be wrong at a boot, and a node may have been off for long. */
const keptAfterStartMsMin = 60 * 60_000;

export interface CopyExpiryDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly disk: Disk;
  readonly disks?: Pick<Disks, 'space'> | undefined;
  readonly volumes: Pick<LocalVolumes, 'list' | 'anonymous'>;
  readonly runtime: { readonly containers: Pick<Containers, 'list'> };
}

interface Measured {
  readonly setAsideMs: number;
  readonly bytes: number;
  /** On the monotonic clock. */
  readonly expiresAtMs: number;
}

export class CopyExpiry extends ReconcileLoop {
  readonly #deps: CopyExpiryDeps;
  /** By name. Nothing writes to a copy, so it is measured once each time that it is set aside. */
  #measured = new Map<string, Measured>();

  constructor(deps: CopyExpiryDeps) {
    super({
      ...deps,
      timing: 'rough',
      round: (signal) => abortable(this.#round(signal), signal),
      subscribe: (wake) => deps.volumes.anonymous.watch(wake),
    });
    this.#deps = deps;
  }

  async #round(signal: AbortSignal): Promise<number> {
    const { clock, log, volumes } = this.#deps;
    try {
      const copies = (await volumes.list()).filter(isDiscarded);
      const names = new Set(copies.map(({ name }) => name));
      this.#measured = new Map([...this.#measured].filter(([name]) => names.has(name)));
      if (copies.length === 0) return Number.POSITIVE_INFINITY;
      await this.#trim(copies, signal);
    } catch (error) {
      if (!signal.aborted) log.warn('old anonymous volumes stay', { err: explain(error) });
    }
    return clock.now() + roundMs;
  }

  async #trim(all: readonly Volume[], signal: AbortSignal): Promise<void> {
    const { disks, log, runtime, volumes } = this.#deps;
    const copies: Copy[] = [];
    for (const volume of all) copies.push(await this.#copyOf(volume, signal));
    const space = await disks?.space(volumes.anonymous.directory);
    for (const { name, replica } of surplusOf(copies, space)) {
      signal.throwIfAborted();
      const isUsed = async (): Promise<boolean> =>
        containersWith(await runtime.containers.list(), name).length > 0;
      if (await volumes.anonymous.removeCopy(name, isUsed))
        log.info('the files of an ended task were deleted', { volume: name, replica });
    }
  }

  async #copyOf(volume: Volume, signal: AbortSignal): Promise<Copy> {
    const { name, origin, aside, createdAt } = volume;
    const setAsideMs = aside?.atMs ?? 0;
    const known = this.#measured.get(name);
    const measured =
      known?.setAsideMs === setAsideMs ? known : await this.#measure(volume, setAsideMs, signal);
    this.#measured.set(name, measured);
    return {
      ...{ name, setAsideMs, bytes: measured.bytes },
      replica: `${origin?.service}.${origin?.slot}:${origin?.path}`,
      usedMs: setAsideMs - Date.parse(createdAt) || 0,
      isExpired: this.#deps.clock.monotonic() >= measured.expiresAtMs,
      isCovered: origin?.isCovered === true,
      isKept: aside?.isKept === true,
    };
  }

  async #measure(volume: Volume, atMs: number, signal: AbortSignal): Promise<Measured> {
    const { clock } = this.#deps;
    const bytes = volume.origin?.sizeBytes ?? (await this.#sizeOf(volume, signal));
    const leftMs = Math.min(discardedKeptMs, atMs + discardedKeptMs - clock.now());
    const expiresAtMs = clock.monotonic() + Math.max(keptAfterStartMsMin, leftMs);
    return { setAsideMs: atMs, bytes, expiresAtMs };
  }

  async #sizeOf({ name, mountpoint }: Volume, signal: AbortSignal): Promise<number> {
    const { disk, log, volumes } = this.#deps;
    let bytes = 0;
    const add = ({ sizeBytes }: { readonly sizeBytes: number }): undefined => {
      bytes += sizeBytes;
    };
    // A copy that cannot be read to its end must not keep the others from expiring.
    await disk.visitFiles(mountpoint, add, signal).catch(() => signal.throwIfAborted());
    // On a full disk, the copies must expire all the more.
    await volumes.anonymous.noteSize(name, bytes).catch((error: unknown) => {
      log.debug('the size of a copy is not recorded', { volume: name, err: explain(error) });
    });
    return bytes;
  }
}
