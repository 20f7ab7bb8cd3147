/**
 * The store's interface for the rest of the manager: typed tables, read views, write transactions
 * and a watch. All of it is synchronous except `update`, which resolves once a majority has the
 * change.
 */
import type {
  Cluster,
  Config,
  Extension,
  Network,
  Node,
  Resource,
  Secret,
  Service,
  StoreRecord,
  StoreSnapshot,
  Task,
  Volume,
} from '#proto/gen/swarm';

/** The object types by table name. */
export interface Objects {
  readonly node: Node;
  readonly service: Service;
  readonly task: Task;
  readonly network: Network;
  readonly cluster: Cluster;
  readonly secret: Secret;
  readonly config: Config;
  readonly resource: Resource;
  readonly extension: Extension;
  readonly volume: Volume;
}

export type TableName = keyof Objects;

/** Secondary indexes by table. `name` holds lower-case names, unique where Swarm requires it. */
export interface Indexes {
  readonly node: 'name';
  /**
   * `port` keys are the published ports, requested or allocated, as decimal numbers. `host` keys are
   * made by `hostKeysOf`.
   */
  readonly service: 'name' | 'network' | 'secret' | 'config' | 'port' | 'host';
  /** `slot` keys are made by `slotKey`; `state` and `desiredState` keys are decimal numbers. */
  readonly task:
    | 'name'
    | 'service'
    | 'node'
    | 'slot'
    | 'state'
    | 'desiredState'
    | 'network'
    | 'oneOff';
  readonly network: 'name';
  readonly cluster: 'name';
  readonly secret: 'name';
  readonly config: 'name';
  readonly resource: 'name' | 'kind';
  readonly extension: 'name';
  readonly volume: 'name' | 'group';
}

export function slotKey(serviceId: string, slot: number): string {
  return `${serviceId}/${slot}`;
}

/** One table of a view. Objects are frozen, and may be kept longer than the view. */
export interface TableView<T extends TableName> {
  readonly size: number;
  get(id: string): Objects[T] | undefined;
  /** Sorted by id. */
  all(): readonly Objects[T][];
  /** The objects with this key in `index`, sorted by id. */
  where(index: Indexes[T], key: string): readonly Objects[T][];
  withIdPrefix(prefix: string): readonly Objects[T][];
}

/** A consistent view of all tables. Use it synchronously: it is valid only until the next await. */
export type ReadTx = { readonly [T in TableName]: TableView<T> };

/**
 * A transaction sees the newest proposed state and its own changes. The store sets `meta` (version,
 * creation and update time); of the caller's `meta`, it only compares the version.
 */
export interface WriteTx extends ReadTx {
  /** Who makes the transaction; see `model/events/actor.ts`. */
  readonly actor: string;
  /** Adds an event that does not follow from a changed object. */
  record(record: Partial<StoreRecord>): void;
  /** Returns the stored object. Throws `already_exists` if the id or a unique name is taken. */
  create<T extends TableName>(table: T, object: Objects[T]): Objects[T];
  /**
   * Returns the stored object. Throws `not_found` if there is no such object, and `aborted`
   * ("update out of sequence") if `object` does not have the stored object's `meta.version`.
   */
  update<T extends TableName>(table: T, object: Objects[T]): Objects[T];
  /** Throws `not_found`. */
  remove<T extends TableName>(table: T, id: string): void;
}

export type ChangeKind = 'create' | 'update' | 'remove';

/** One changed object. For a removal, `object` is its last state. */
export type Change = {
  readonly [T in TableName]: {
    readonly table: T;
    readonly kind: ChangeKind;
    readonly object: Objects[T];
    readonly previous: Objects[T] | undefined;
  };
}[TableName];

/**
 * The changes of one committed transaction. `version` is the transaction's number, which is also
 * the `meta.version` of its objects. When a follower restores a snapshot, all differences form one
 * commit, and its objects may have older versions.
 */
export interface Commit {
  readonly version: number;
  readonly changes: readonly Change[];
  /** Who made it, and the leader's time. Empty, zero or absent after a snapshot or an old leader. */
  readonly actor?: string;
  readonly timeMs?: number;
  readonly records?: readonly StoreRecord[];
}

/** The kept events, as a snapshot holds them. */
export type Backlog = Pick<StoreSnapshot, 'events' | 'eventFloors'>;

/** State that follows from the commits and travels in snapshots: `manager/state/events/event-log.ts`. */
export interface Journal {
  /** Called for each transaction, before the watchers. */
  append(commit: Commit, view: ReadTx): void;
  /** The `Backlog` as encoded parts of a snapshot, to be read once. Later commits do not change it. */
  backlog(): Iterable<Uint8Array>;
  restore(version: number, backlog: Backlog): void;
}

export interface ProposalWatcher {
  /** Called for each transaction when it has run, in order. It may never be committed. */
  onProposed(proposal: Commit): void;
  /** The proposed state has changed in another way: proposals were dropped or overtaken. */
  onReset(): void;
  /** Called before waiting transactions become a log entry. Those made in this call join them. */
  beforeEntry(): void;
}

/**
 * The state with all transactions that are not committed yet. Use it only to prepare further
 * transactions: they commit only if it does. Nothing outside the store may act on it.
 */
export interface Proposals {
  readonly view: ReadTx;
  /** Calls `watcher` synchronously, after the earlier watchers, until the result is called. */
  watch(watcher: ProposalWatcher): () => void;
}

export interface Store {
  /** The committed state. */
  readonly view: ReadTx;
  /** The number of the newest committed transaction. */
  readonly version: number;
  readonly proposals: Proposals;
  /**
   * Runs `body` at once on the newest proposed state and proposes its changes. Resolves with the
   * result of `body` once the changes are committed. If `body` throws, nothing is proposed; a
   * `ShoalError` from `body` is passed on once the state that it read is known to be committed.
   *
   * Also rejects with
   * - `unavailable` if this manager is not the leader, or lost leadership before the change was
   *   proposed or a refusal was certain: nothing happened;
   * - `unknown` if it lost leadership after the change was proposed: it may or may not happen;
   * - `resource_exhausted` if the transaction is too large or too many are waiting.
   */
  update<R>(body: (tx: WriteTx) => R, actor?: string): Promise<R>;
  /** Calls `listener` synchronously after each commit, in order, until the result is called. */
  watch(listener: (commit: Commit) => void): () => void;
}

/** The same store, with `actor` as the default for its transactions. */
export function actingAs(store: Store, actor: string): Store {
  return {
    get view(): ReadTx {
      return store.view;
    },
    get version(): number {
      return store.version;
    },
    proposals: store.proposals,
    update: (body, other = actor) => store.update(body, other),
    watch: (listener) => store.watch(listener),
  };
}
