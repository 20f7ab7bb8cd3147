/**
 * Tells which containers of this node are standalone, and which of them are up: starting, running,
 * or about to be restarted. A container keeps its network attachments exactly as long as it is up.
 */
import { needsSwarm, type StandaloneRecord } from './types.ts';

export class Presence {
  readonly #find: (id: string) => StandaloneRecord | undefined;
  readonly #all: () => readonly StandaloneRecord[];
  readonly #waiting = new Map<string, Set<() => void>>();

  constructor(
    find: (id: string) => StandaloneRecord | undefined,
    all: () => readonly StandaloneRecord[],
  ) {
    this.#find = find;
    this.#all = all;
  }

  knows(id: string): boolean {
    return this.#find(id) !== undefined;
  }

  isUp(id: string): boolean {
    const record = this.#find(id);
    return record !== undefined && record.phase !== 'down';
  }

  /** The ids of all containers that are up. */
  ids(): readonly string[] {
    return this.#all().flatMap(({ id }) => (this.isUp(id) ? [id] : []));
  }

  /** The ids of containers that are up and need no swarm. The others wait for the next swarm. */
  idsOutsideSwarm(): readonly string[] {
    const running = this.#all().filter(({ place }) => !needsSwarm(place));
    return running.flatMap(({ id }) => (this.isUp(id) ? [id] : []));
  }

  /** Resolves when the container is no longer up. Rejects with the signal's reason. */
  whenDown(id: string, signal: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      const waiting = this.#waiting.get(id) ?? new Set();
      this.#waiting.set(id, waiting);
      const end = (settle: () => void): void => {
        waiting.delete(check);
        if (waiting.size === 0 && this.#waiting.get(id) === waiting) this.#waiting.delete(id);
        signal.removeEventListener('abort', aborted);
        settle();
      };
      const check = (): void => {
        if (!this.isUp(id)) end(resolve);
      };
      const aborted = (): void => end(() => reject(signal.reason));
      waiting.add(check);
      signal.addEventListener('abort', aborted, { once: true });
      if (signal.aborted) aborted();
      else check();
    });
  }

  /** Call after every change of a record. */
  changed(id: string): void {
    for (const check of [...(this.#waiting.get(id) ?? [])]) check();
  }
}
