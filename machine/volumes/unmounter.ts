/** Unmounts the file systems of volumes when the last container that needs them has ended. */
import type { Clock } from '#lib/clock';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import { ReconcileLoop } from '#lib/reconcile-loop';
import type { Runtime } from '../runtime/types.ts';
import type { LocalVolumes } from './volumes.ts';

/** Containers that never ran leave no event behind, and a busy file system is tried again. */
const periodMs = 60_000;

export interface VolumeUnmounterDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly runtime: Runtime;
  readonly volumes: LocalVolumes;
}

export class VolumeUnmounter extends ReconcileLoop {
  readonly #deps: VolumeUnmounterDeps;

  constructor(deps: VolumeUnmounterDeps) {
    const subscribe = (wake: () => void): (() => void) =>
      deps.runtime.watch((event) => {
        if (event.kind === 'reconnected') wake();
        if (event.kind === 'exit') void this.#handleExit(event.id);
      });
    super({ ...deps, subscribe, round: () => this.#round() });
    this.#deps = deps;
  }

  /** A round reads the kernel's table of mounts, which grows with the number of containers. */
  async #handleExit(id: string): Promise<void> {
    const info = await this.#deps.runtime.containers.inspect(id).catch(() => undefined);
    const mayHaveVolumes = info?.request.mounts.some(({ volume }) => volume !== undefined) ?? true;
    if (mayHaveVolumes) this.wake();
  }

  async #round(): Promise<number> {
    const { clock, log, runtime, volumes } = this.#deps;
    const readUsed = async (): Promise<ReadonlySet<string>> => {
      const alive = (await runtime.containers.list()).filter(({ state }) => state !== 'exited');
      return new Set(
        alive.flatMap(({ request }) => request.mounts.flatMap(({ volume }) => volume ?? [])),
      );
    };
    for (const failure of await volumes.unmountUnused(readUsed)) {
      log.warn('a volume stays mounted', { reason: failure.message });
    }
    return clock.now() + periodMs;
  }
}
