/**
 * Finds the volumes that have only the files which a project has carried to them. The swarm's state
 * has those files, so such a volume needs no backup. Reading them takes time, which the report of
 * the volumes must not wait for.
 */
import type { Clock } from '#lib/clock';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { abortable } from '#lib/signal';
import type { CarriedVolumes } from '#machine/volumes/carried/carried-volumes';
import type { LocalVolumes } from '#machine/volumes/volumes';
import { deepEqual } from '#model/base/equal';

/** Most programs write soon after their start or never, so the pauses between looks double. */
const lookMsMin = 2_000;
export const lookMsMax = 60_000;

export interface UnwrittenVolumesDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly volumes: Pick<LocalVolumes, 'list' | 'watch'>;
  readonly carriedVolumes: Pick<CarriedVolumes, 'isUnwritten' | 'watch'>;
  onChange(): void;
}

export class UnwrittenVolumes extends ReconcileLoop {
  readonly #deps: UnwrittenVolumesDeps;
  #names: readonly string[] = [];
  /** Whether a volume may have become unwritten. Otherwise only those in `#names` are read. */
  #needsSurvey = true;
  /** On the monotonic clock. */
  #lookAtMs = 0;
  #pauseMs = lookMsMin;

  constructor(deps: UnwrittenVolumesDeps) {
    const subscribe = (): (() => void) => {
      const ends = [deps.volumes, deps.carriedVolumes].map((one) => one.watch(() => this.#doubt()));
      return () => {
        for (const end of ends) end();
      };
    };
    const round = (signal: AbortSignal) => abortable(this.#round(signal), signal);
    super({ ...deps, subscribe, round, timing: 'rough' });
    this.#deps = deps;
  }

  get names(): readonly string[] {
    return this.#names;
  }

  #doubt(): void {
    this.#needsSurvey = true;
    this.#pauseMs = lookMsMin;
    this.#lookAtMs = Math.min(this.#lookAtMs, this.#deps.clock.monotonic() + lookMsMin);
    this.wake();
  }

  async #round(signal: AbortSignal): Promise<number> {
    const { clock, onChange } = this.#deps;
    if (clock.monotonic() >= this.#lookAtMs) {
      this.#lookAtMs = Number.POSITIVE_INFINITY;
      const names = await this.#look(signal);
      const isChanged = !deepEqual(names, this.#names);
      this.#names = names;
      if (isChanged) onChange();
      if (names.length > 0 || this.#needsSurvey)
        this.#lookAtMs = Math.min(this.#lookAtMs, clock.monotonic() + this.#pauseMs);
      this.#pauseMs = Math.min(lookMsMax, 2 * this.#pauseMs);
    }
    return clock.now() + this.#lookAtMs - clock.monotonic();
  }

  /** A volume that cannot be read counts as written, until a later look. */
  async #look(signal: AbortSignal): Promise<string[]> {
    const { volumes, carriedVolumes, log } = this.#deps;
    const isSurvey = this.#needsSurvey;
    this.#needsSurvey = false;
    const retry = (error: unknown): undefined => {
      log.debug('the carried volumes will be examined again', { err: explain(error) });
      this.#needsSurvey = true;
    };
    const names: string[] = [];
    for (const volume of (await volumes.list().catch(retry)) ?? []) {
      if (signal.aborted || !(isSurvey || this.#names.includes(volume.name))) continue;
      if (await carriedVolumes.isUnwritten(volume).catch(retry)) names.push(volume.name);
    }
    return names;
  }
}
