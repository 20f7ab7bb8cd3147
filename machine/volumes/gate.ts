/**
 * Counts who needs a volume outside a running container, and holds new writers back while the
 * volume is frozen for a backup or an edit of carried files.
 */
import { ShoalError } from '#lib/errors';
import { abortable } from '#lib/signal';

/** A move or a restore keeps the volume from being used. Tasks wait until that has ended. */
export class FencedError extends ShoalError {
  constructor(message: string) {
    super('unavailable', message);
  }
}

/** A `read` changes nothing in the volume, so neither a fence nor a freeze stops it. */
export type VolumeAccess = 'read' | 'write';

export class VolumeGate {
  readonly #holds = new Set<{
    names: readonly string[];
    access: VolumeAccess;
    end: Promise<void>;
  }>();
  readonly #freezes = new Set<{ names: readonly string[]; end: Promise<void> }>();
  /** The end of the freeze of each frozen container, by its id. */
  readonly #frozen = new Map<string, Promise<void>>();
  /** The health checks that run now. */
  readonly #probes = new Set<{ readonly containerId: string; isDisturbed: boolean }>();

  isHeld(name: string, access?: VolumeAccess): boolean {
    return [...this.#holds].some(
      (hold) => hold.names.includes(name) && hold.access === (access ?? hold.access),
    );
  }

  /** Counts the caller as a user until the result is called. */
  async enter(names: readonly string[], access: VolumeAccess): Promise<() => void> {
    while (access === 'write') {
      const freeze = this.#freezeOf(names);
      if (freeze === undefined) break;
      await freeze;
    }
    return this.enterAtOnce(names, access);
  }

  #freezeOf(names: readonly string[]): Promise<void> | undefined {
    return [...this.#freezes].find((each) => overlap(each.names, names))?.end;
  }

  /** Like `enter`, for the caller that has closed the gate. */
  enterAtOnce(names: readonly string[], access: VolumeAccess): () => void {
    const end = Promise.withResolvers<void>();
    const hold = { names, access, end: end.promise };
    this.#holds.add(hold);
    return () => {
      this.#holds.delete(hold);
      end.resolve();
    };
  }

  /** Runs `work` once the present writers and freezes have ended. New ones wait for it. */
  async whileClosed<T>(
    names: readonly string[],
    signal: AbortSignal,
    work: () => Promise<T>,
  ): Promise<T> {
    for (let other = this.#freezeOf(names); other !== undefined; other = this.#freezeOf(names))
      await abortable(other, signal);
    const end = Promise.withResolvers<void>();
    const freeze = { names, end: end.promise };
    this.#freezes.add(freeze);
    try {
      const writers = [...this.#holds].filter(
        (hold) => hold.access === 'write' && overlap(hold.names, names),
      );
      await abortable(Promise.all(writers.map((hold) => hold.end)), signal);
      return await work();
    } finally {
      this.#freezes.delete(freeze);
      end.resolve();
    }
  }

  /** Suspends the health checks of these containers until the result is called. */
  suspendProbes(containerIds: readonly string[]): () => void {
    const end = Promise.withResolvers<void>();
    for (const id of containerIds) this.#frozen.set(id, end.promise);
    for (const probe of this.#probes) {
      if (containerIds.includes(probe.containerId)) probe.isDisturbed = true;
    }
    return () => {
      for (const id of containerIds) {
        if (this.#frozen.get(id) === end.promise) this.#frozen.delete(id);
      }
      end.resolve();
    };
  }

  /** The end of the container's freeze; undefined if it is not frozen. */
  thawOf(containerId: string): Promise<void> | undefined {
    return this.#frozen.get(containerId);
  }

  /** Runs a health check outside freezes. It repeats one that a freeze has interrupted. */
  async probe<T>(containerId: string, check: () => Promise<T>, signal: AbortSignal): Promise<T> {
    for (;;) {
      const freeze = this.#frozen.get(containerId);
      if (freeze !== undefined) {
        await abortable(freeze, signal);
        continue;
      }
      const probe = { containerId, isDisturbed: false };
      this.#probes.add(probe);
      try {
        const result = await check();
        if (!probe.isDisturbed) return result;
      } catch (error) {
        if (!probe.isDisturbed) throw error;
      } finally {
        this.#probes.delete(probe);
      }
    }
  }
}

function overlap(some: readonly string[], others: readonly string[]): boolean {
  return some.some((name) => others.includes(name));
}
