/**
 * Stores for tests. `createTestStore` leads a cluster of one and commits proposals before the next
 * timer or IO. `createHeldStore` commits only when the test says so, to test what happens before.
 */
import type { Clock } from '#lib/clock';
import { type Logger, nullLogger } from '#lib/log';
import { FakeClock } from '#lib/testing/fake-clock';
import { MemoryStore, type Proposer, type StoreOptions } from '../store.ts';
import type { Journal } from '../types.ts';

/** Commits each entry in its own microtask. */
class ImmediateProposer implements Proposer {
  #index = 0;
  store: MemoryStore | undefined;

  async propose(data: Uint8Array): Promise<void> {
    await Promise.resolve();
    this.store?.apply({ index: ++this.#index, data });
  }
}

/** A leading store that commits at once. */
export function createTestStore(
  clock: Clock = new FakeClock(),
  options: StoreOptions = {},
  log: Logger = nullLogger,
  journal: Journal | undefined = undefined,
): MemoryStore {
  const proposer = new ImmediateProposer();
  const store = new MemoryStore(options, { clock, proposer, log, journal });
  proposer.store = store;
  store.leadershipChanged(true);
  return store;
}

interface Held extends PromiseWithResolvers<void> {
  readonly data: Uint8Array;
}

/** Holds proposals until the test commits or refuses them. */
export class HeldProposer implements Proposer {
  readonly held: Held[] = [];
  /** All committed entries. */
  readonly log: Uint8Array[] = [];
  store: MemoryStore | undefined;

  propose(data: Uint8Array): Promise<void> {
    const entry = { data, ...Promise.withResolvers<void>() };
    this.held.push(entry);
    return entry.promise;
  }

  /** Commits the oldest held proposals and returns their number. */
  commit(count = this.held.length): number {
    const entries = this.held.splice(0, count);
    for (const entry of entries) {
      this.log.push(entry.data);
      this.store?.apply({ index: this.log.length, data: entry.data });
      entry.resolve();
    }
    return entries.length;
  }

  /** Refuses the oldest held proposal. */
  refuse(error: unknown): void {
    this.held.shift()?.reject(error);
  }
}

/** A leading store whose commits wait for `proposer.commit()`. */
export function createHeldStore(
  clock: Clock = new FakeClock(),
  options: StoreOptions = {},
  log: Logger = nullLogger,
): { readonly store: MemoryStore; readonly proposer: HeldProposer } {
  const proposer = new HeldProposer();
  const store = new MemoryStore(options, { clock, proposer, log });
  proposer.store = store;
  store.leadershipChanged(true);
  return { store, proposer };
}
