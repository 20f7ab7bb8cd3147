/** Finds all that a node has of each service's logs: those of its containers, and its shelf. */
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { unlessCode, unlessMissing } from '#lib/errors';
import { KeyedMutex } from '#lib/keyed-mutex';
import { isId, type LogOwner } from '#model/logging/log-owner';
import type { LogCollector } from '../log-collector.ts';
import { Shelf } from './shelf.ts';

type Owners = ReadonlyMap<string, LogOwner | undefined>;

export interface ServiceLogsDeps {
  readonly logs: Pick<LogCollector, 'folder' | 'changes'>;
  readonly removedLogs: { readonly owners: Owners };
  /** Those of the existing containers, by container id. */
  owners(): Promise<Owners>;
}

/** A log that is still in the directory of its container. */
export interface TaskLog {
  readonly containerId: string;
  readonly folder: string;
  readonly owner: LogOwner;
  readonly state: 'running' | 'ended' | 'removed';
}

export interface ServiceLog {
  readonly id: string;
  readonly name: string;
  readonly stack: string;
  readonly tasks: readonly TaskLog[];
  readonly shelf: Shelf | undefined;
}

export class ServiceLogs {
  /** By service id. It serializes the changes of a shelf's files. */
  readonly turns = new KeyedMutex();
  readonly #folder: string;
  readonly #deps: ServiceLogsDeps;
  readonly #shelves = new Map<string, Shelf>();

  constructor(folder: string, deps: ServiceLogsDeps) {
    this.#folder = folder;
    this.#deps = deps;
  }

  async load(): Promise<void> {
    const entries = await unlessMissing(readdir(this.#folder, { withFileTypes: true }));
    for (const entry of entries ?? []) {
      if (!entry.isDirectory() || !isId(entry.name)) continue;
      this.#shelves.set(entry.name, await Shelf.load(join(this.#folder, entry.name)));
    }
  }

  get shelves(): Iterable<Shelf> {
    return this.#shelves.values();
  }

  /** Returns the service's shelf. A new one gets its directory when it is saved. */
  shelfOf(serviceId: string, owner: LogOwner | undefined): Shelf {
    return this.#shelves.getOrInsertComputed(serviceId, () => {
      const shelf = new Shelf(join(this.#folder, serviceId));
      if (owner !== undefined) shelf.describe(owner);
      return shelf;
    });
  }

  /** Removes a shelf without files. */
  forget(serviceId: string): Promise<void> {
    return this.turns.run(serviceId, async () => {
      const shelf = this.#shelves.get(serviceId);
      if (shelf === undefined || (await shelf.files()).length > 0) return;
      this.#shelves.delete(serviceId);
      await shelf.clear();
    });
  }

  /** Errors: unavailable, while containerd has not listed its containers yet. */
  async all(): Promise<readonly ServiceLog[]> {
    return this.#with(await this.#deps.owners());
  }

  /** Like `all`, but leaves the existing containers out if they are not known. */
  async allKnown(): Promise<readonly ServiceLog[]> {
    return this.#with((await unlessCode(this.#deps.owners(), 'unavailable')) ?? new Map());
  }

  #with(existing: Owners): readonly ServiceLog[] {
    const { logs, removedLogs } = this.#deps;
    const tasks = [...new Map([...removedLogs.owners, ...existing])].flatMap(
      ([containerId, owner]): TaskLog[] => {
        const ofExisting = logs.changes(containerId) === undefined ? 'ended' : 'running';
        const state = existing.has(containerId) ? ofExisting : 'removed';
        return owner ? [{ containerId, folder: logs.folder(containerId), owner, state }] : [];
      },
    );
    const byService = Map.groupBy(tasks, ({ owner }) => owner.serviceId);
    return [...new Set([...this.#shelves.keys(), ...byService.keys()])].map((id) => {
      const [shelf, own = []] = [this.#shelves.get(id), byService.get(id)];
      const owner = own.at(-1)?.owner;
      const name = owner?.serviceName ?? shelf?.about.name ?? '';
      return { id, name, stack: owner?.stack ?? shelf?.about.stack ?? '', tasks: own, shelf };
    });
  }
}
