/**
 * Tells which containers of this node are standalone, and which of them are up: starting, running,
 * or about to be restarted. A container keeps its network attachments exactly as long as it is up.
 */
import { SetMap } from '#lib/collections';
import { abortable } from '#lib/signal';
import type { NodeNetworking } from '../../network/node-networking.ts';
import { hasUnknownAttachments } from './networking.ts';
import type { Records } from './records.ts';
import { needsSwarm } from './types.ts';

export class Presence {
  readonly #records: Pick<Records, 'get' | 'all'>;
  readonly #waiting = new SetMap<string, PromiseWithResolvers<void>>();

  constructor(records: Pick<Records, 'get' | 'all'>) {
    this.#records = records;
  }

  knows(id: string): boolean {
    return this.#records.get(id) !== undefined;
  }

  isUp(id: string): boolean {
    const record = this.#records.get(id);
    return record !== undefined && record.phase !== 'down';
  }

  /** The ids of all containers that are up. */
  ids(): readonly string[] {
    return this.#records.all().flatMap(({ id }) => (this.isUp(id) ? [id] : []));
  }

  /** The ids of containers that are up and need no swarm. The others wait for the next swarm. */
  idsOutsideSwarm(): readonly string[] {
    const running = this.#records.all().filter(({ place }) => !needsSwarm(place));
    return running.flatMap(({ id }) => (this.isUp(id) ? [id] : []));
  }

  /** Whether a container may have attachments that the node does not know yet. */
  awaitsAttachments(swarm: NodeNetworking['swarm']): boolean {
    return this.#records.all().some((record) => hasUnknownAttachments(record, { swarm }));
  }

  /** Resolves when the container is no longer up. Rejects with the signal's reason. */
  async whenDown(id: string, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    if (!this.isUp(id)) return;
    const down = Promise.withResolvers<void>();
    this.#waiting.add(id, down);
    await abortable(down.promise, signal).finally(() => this.#waiting.delete(id, down));
  }

  /** Call after every change of a record. */
  changed(id: string): void {
    if (this.isUp(id)) return;
    for (const down of this.#waiting.get(id)) down.resolve();
  }
}
