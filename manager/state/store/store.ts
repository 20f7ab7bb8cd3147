/**
 * The replicated object store of a manager. On the leader, transactions run at once on the newest
 * proposed state and become committed state when the log returns them. Followers only apply the
 * log. docs/internals/store.md explains the design.
 */

import { assert } from '#lib/assert';
import type { Clock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { StoreTransaction } from '#proto/gen/swarm';
import { changeOf, encodeTransaction } from './action.ts';
import { decodeEntry } from './entry.ts';
import { defaultLimits, type StoreLimits } from './limits.ts';
import type { Owner } from './ordered-map.ts';
import { type Pending, Pipeline, type Proposer, resolveAll, type Waiter } from './pipeline.ts';
import { confirmRefusal, refusalWaiter } from './refusal.ts';
import { decodeSnapshot, encodeSnapshot } from './snapshot.ts';
import { asChange, difference, emptyState, readers, type State, withChange } from './state.ts';
import { TableReader } from './table.ts';
import { type Outcome, Transaction } from './transaction.ts';
import type {
  Change,
  Commit,
  Journal,
  Proposals,
  ProposalWatcher,
  ReadTx,
  Store,
  WriteTx,
} from './types.ts';
import { Watchers } from './watchers.ts';

export type { Proposer } from './pipeline.ts';
export { versionOf } from './state.ts';

export interface StoreOptions {
  readonly limits?: Partial<StoreLimits>;
}

export interface StoreDeps {
  readonly clock: Clock;
  readonly proposer: Proposer;
  readonly log: Logger;
  readonly journal?: Journal | undefined;
}

/** A committed log entry, as the Raft driver delivers it. */
export interface LogEntry {
  readonly index: number;
  readonly data: Uint8Array;
}

/** A transaction on a committed view that is never proposed. It costs only what it changes. */
export function scratchCopy({ node }: ReadTx, nowMs: number): WriteTx {
  assert(node instanceof TableReader, 'the view is one of a store');
  return new Transaction({ version: 0, tables: node.tables }, Number.MAX_SAFE_INTEGER, nowMs, '');
}

/** The key for a cache of what follows from the view's content. Every write gives another key. */
export function contentKeyOf({ node }: ReadTx): object {
  assert(node instanceof TableReader, 'the view is one of a store');
  return node.tables;
}

export class MemoryStore implements Store {
  readonly proposals: Proposals;
  readonly #options: StoreOptions;
  readonly #deps: StoreDeps;
  readonly #pipeline: Pipeline;
  readonly #watchers: Watchers<(commit: Commit) => void>;
  readonly #proposalWatchers: Watchers<ProposalWatcher>;
  #committed: State = emptyState();
  /** The state after the entry being applied. Transactions started by listeners build on it. */
  #applying: State | undefined;
  #view: ReadTx | undefined;
  /** Transaction numbers are never reused, not even those of failed transactions. */
  #newestNumber = 0;
  #isLeader = false;
  /** Aborted when this manager loses leadership. */
  #leadership = new AbortController();
  #restoring = false;
  #inBody = false;

  constructor(options: StoreOptions, deps: StoreDeps) {
    this.#options = options;
    this.#deps = deps;
    const limits = { ...defaultLimits, ...options.limits };
    this.#pipeline = new Pipeline(limits, deps.clock.now(), {
      ...deps,
      beforeEntry: () => this.#notifyProposals((watcher) => watcher.beforeEntry()),
      onDropped: () => this.#notifyProposals((watcher) => watcher.onReset()),
    });
    this.#watchers = new Watchers(deps.log);
    this.#proposalWatchers = new Watchers(deps.log);
    this.proposals = {
      view: readers(() => this.#newest.tables),
      watch: (watcher) => this.#proposalWatchers.add(watcher),
    };
  }

  get #newest(): State {
    return this.#pipeline.newest?.outcome.state ?? this.#applying ?? this.#committed;
  }

  #notifyProposals(call: (watcher: ProposalWatcher) => void): void {
    this.#proposalWatchers.notify(this.#newest.version, call);
  }

  /** The current committed state. The returned view does not change when transactions commit. */
  get view(): ReadTx {
    const { tables } = this.#committed;
    this.#view ??= readers(() => tables);
    return this.#view;
  }

  get version(): number {
    return this.#committed.version;
  }

  watch(listener: (commit: Commit) => void): () => void {
    return this.#watchers.add(listener);
  }

  update<R>(body: (tx: WriteTx) => R, actor = ''): Promise<R> {
    return new Promise((resolve, reject) => {
      this.#requireLeader();
      this.#pipeline.refuseWhenFull();
      const base = this.#newest;
      try {
        const { outcome, result } = this.#runBody(base, body, actor);
        this.#enqueue(base, outcome, { resolve: () => resolve(result), reject });
      } catch (error) {
        if (error instanceof ShoalError) this.#reportRefusal(error, reject);
        else throw error;
      }
    });
  }

  /**
   * The body threw a ShoalError. Reject only once the state it read is committed; otherwise the
   * refusal may rest on a write that never happened.
   */
  #reportRefusal(refusal: ShoalError, reject: (error: unknown) => void): void {
    const waiter = refusalWaiter(refusal, reject);
    if (this.#pipeline.waitForNewest(waiter)) return;
    confirmRefusal(waiter, this.#deps.proposer, this.#leadership.signal);
  }

  /** Applies the next committed log entry. Throws `data_loss` if it cannot be decoded. */
  apply(entry: LogEntry): void {
    const idle = this.#applying === undefined && !this.#inBody && !this.#restoring;
    assert(idle, 'log entries are applied one after another');
    const own = this.#pipeline.takeCommitted(entry.data);
    if (own !== undefined) this.#commitOwn(own);
    else this.#commitForeign(entry);
  }

  /**
   * The Raft driver calls this when leadership changes. It must report a new leadership only after
   * all entries that were in the log at the election are applied, because transactions build on the
   * newest state.
   */
  leadershipChanged(isLeader: boolean): void {
    if (this.#isLeader && !isLeader) {
      this.#leadership.abort(new ShoalError('unavailable', 'this manager lost leadership'));
      this.#leadership = new AbortController();
      const lost = 'this manager lost leadership';
      this.#pipeline.drop(
        new ShoalError('unknown', `${lost}: it is not known whether the change was committed`),
        new ShoalError('unavailable', `${lost}: the change was not made`),
      );
    }
    this.#isLeader = isLeader;
  }

  /**
   * Returns a store with the committed state, whose changes commit at once and stay in that store.
   * Both share the objects, so the copy costs nothing. `charge` gets the size of each log entry, and
   * throws `resource_exhausted` to refuse it.
   */
  detachedCopy(charge: (bytes: number) => void): MemoryStore {
    const { clock, log } = this.#deps;
    const propose = async (data: Uint8Array): Promise<void> => {
      charge(data.length);
      await Promise.resolve();
      copy.apply({ index: 0, data });
    };
    const copy = new MemoryStore(this.#options, { clock, log, proposer: { propose } });
    copy.#committed = this.#committed;
    copy.leadershipChanged(true);
    return copy;
  }

  /** Returns a snapshot of the present state. Its chunks may be split differently on the way. */
  snapshot(): AsyncIterable<Uint8Array> {
    return encodeSnapshot(this.#committed, this.#deps.journal?.backlog());
  }

  /**
   * Replaces the state with a snapshot. Watchers get one commit with all differences. The old state
   * stays in place until this resolves. Throws `data_loss` if the bytes are damaged.
   */
  async restore(chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>): Promise<void> {
    assert(!this.#restoring && !this.#isLeader, 'only a follower restores, one snapshot at a time');
    this.#restoring = true;
    try {
      const { backlog, ...state } = await decodeSnapshot(chunks, this.#committed);
      const { version } = this.#committed;
      if (state.version < version) {
        const message = `the snapshot (${state.version}) is older than the store (${version})`;
        throw new ShoalError('failed_precondition', message);
      }
      // States with the same version are equal on all managers.
      if (state.version === version) return;
      this.#deps.journal?.restore(state.version, backlog);
      this.#commit({ state, changes: difference(this.#committed, state) });
    } finally {
      this.#restoring = false;
    }
  }

  #requireLeader(): void {
    if (this.#isLeader) return;
    throw new ShoalError('unavailable', 'this manager is not the leader: ask the leader instead');
  }

  #runBody<R>(
    base: State,
    body: (tx: WriteTx) => R,
    actor: string,
  ): { outcome: Outcome; result: R } {
    assert(!this.#inBody, 'transactions are not nested');
    this.#newestNumber = Math.max(this.#newestNumber, base.version) + 1;
    const transaction = new Transaction(base, this.#newestNumber, this.#deps.clock.now(), actor);
    this.#inBody = true;
    try {
      const result = body(transaction);
      assert(!(result instanceof Promise), 'the body of a transaction is synchronous');
      return { result, outcome: transaction.close() };
    } finally {
      transaction.close();
      this.#inBody = false;
    }
  }

  #enqueue(base: State, outcome: Outcome, waiter: Waiter): void {
    const { changes, records = [] } = outcome;
    if (changes.length > 0 || records.length > 0) {
      const bytes = encodeTransaction(outcome);
      this.#pipeline.add({ ...waiter, baseVersion: base.version, outcome, bytes, dependents: [] });
      const proposal = { version: outcome.state.version, changes };
      this.#notifyProposals((watcher) => watcher.onProposed(proposal));
      return;
    }
    // There is nothing to commit, but the state that the body read may not be committed yet.
    if (!this.#pipeline.waitForNewest(waiter)) waiter.resolve();
  }

  #commitOwn(transactions: readonly Pending[]): void {
    const base = transactions[0]?.baseVersion;
    assert(base === this.#committed.version, 'own transactions commit in order');
    this.#applying = transactions.at(-1)?.outcome.state;
    for (const pending of transactions) {
      this.#commit(pending.outcome);
      resolveAll(pending);
    }
    this.#applying = undefined;
  }

  #commitForeign({ index, data }: LogEntry): void {
    const { baseVersion, transactions } = this.#decode(index, data);
    if (baseVersion !== undefined && baseVersion !== this.#committed.version) {
      // A leader built this entry on one that never got into the log. All managers compare the
      // same two versions here, so all of them skip it.
      const fields = { index, baseVersion, version: this.#committed.version };
      this.#deps.log.info('skipped a log entry that builds on another state', fields);
      return;
    }
    if (this.#pipeline.newest !== undefined) {
      const overtaken = 'another change was committed first: nothing was changed; try again';
      const error = new ShoalError('unavailable', overtaken);
      this.#pipeline.drop(error, error);
    }
    const outcomes: Outcome[] = [];
    for (const transaction of transactions) {
      outcomes.push(outcomeOf(transaction, outcomes.at(-1)?.state ?? this.#committed));
    }
    this.#applying = outcomes.at(-1)?.state;
    this.#notifyProposals((watcher) => watcher.onReset());
    for (const outcome of outcomes) this.#commit(outcome);
    this.#applying = undefined;
  }

  #decode(index: number, data: Uint8Array): ReturnType<typeof decodeEntry> {
    try {
      return decodeEntry(data, this.#committed.version);
    } catch (cause) {
      throw new ShoalError('data_loss', `log entry ${index} cannot be read`, { cause });
    }
  }

  #commit({ state, ...rest }: Outcome): void {
    this.#committed = state;
    this.#view = undefined;
    const commit = { version: state.version, ...rest };
    if (!this.#restoring) this.#deps.journal?.append(commit, this.view);
    this.#watchers.notify(commit.version, (listener) => listener(commit));
  }
}

/** Applies a transaction from the log to `base`. */
function outcomeOf({ version, actions, ...rest }: StoreTransaction, base: State): Outcome {
  assert(version > base.version, 'versions grow along the log');
  const owner: Owner = {};
  const changes: Change[] = [];
  let { tables } = base;
  for (const action of actions) {
    const change = changeOf(action, tables, version);
    if (change === undefined) continue;
    tables = withChange(tables, change, owner);
    changes.push(asChange(change));
  }
  return { state: { version, tables }, changes, ...rest };
}
