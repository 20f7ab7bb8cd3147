/**
 * Recovers a node from its disk: opens the WAL and the snapshots, loads the newest intact state,
 * and refuses data that is inconsistent. A new member first writes its identity.
 */
import { Readable } from 'node:stream';
import { explain, ShoalError } from '#lib/errors';
import {
  createMemberRecord,
  createSnapshotMeta,
  createWalIdentity,
  type WalIdentity,
} from '#proto/gen/shoal';
import { emptyConfiguration } from '../consensus/configuration.ts';
import type { Entry, Position, Snapshot, Stored } from '../consensus/types.ts';
import { confStateOf, soleChangeAt } from '../consensus/wire.ts';
import { changeOf, emptyMembership, Membership, membershipOf } from '../membership.ts';
import { SnapshotStore } from '../snapshot/snapshot-store.ts';
import type { RaftDeps, RaftOptions, StartMode } from '../types.ts';
import { mayVoteAfterLoss } from '../wal/after-loss.ts';
import { CorruptionError, DivergedLogError, LostEntriesError } from '../wal/failure.ts';
import { clearMark, hasMark } from '../wal/marks.ts';
import { Wal } from '../wal/wal.ts';
import type { WalRecord, WalState } from '../wal/wal-state.ts';
import { soleVoterRecord } from './sole-voter.ts';

/** The state from which the driver starts. */
export interface RecoveredNode {
  readonly identity: WalIdentity;
  readonly wal: Wal;
  readonly snapshots: SnapshotStore;
  readonly stored: Stored;
  /** The membership as of the loaded snapshot, or the one that a joining member was given. */
  readonly membership: Membership;
}

/** Raft ids are in [1, 2^53), so that a JavaScript number holds them exactly. */
function newRaftId(deps: RaftDeps): number {
  return 1 + deps.random.integer(Number.MAX_SAFE_INTEGER - 1);
}

function firstRecord(
  options: RaftOptions,
  deps: RaftDeps,
  start: StartMode,
): WalRecord | undefined {
  const { clusterId, nodeId, address } = options;
  if (start.mode === 'restart' || start.mode === 'recover') return undefined;
  if (start.mode === 'join') {
    const known = membershipOf(start.members, start.removed);
    return { identity: createWalIdentity({ clusterId, nodeId, raftId: start.raftId, known }) };
  }
  const raftId = newRaftId(deps);
  const change = changeOf('make-voter', createMemberRecord({ raftId, nodeId, address }));
  return {
    identity: createWalIdentity({ clusterId, nodeId, raftId, known: emptyMembership }),
    hardState: { term: 1, vote: 0, commit: 1 },
    entries: [soleChangeAt({ term: 1, index: 1 }, change)],
  };
}

/** Returns the identity on disk. For a new member, writes `record` first. */
async function ensureIdentity(
  wal: Wal,
  state: WalState,
  options: RaftOptions,
  record: WalRecord | undefined,
): Promise<WalIdentity> {
  const { directory, clusterId, nodeId } = options;
  if (record !== undefined) {
    if (state.identity !== undefined) {
      throw new ShoalError(
        'failed_precondition',
        `${directory} already holds raft member ${state.identity.raftId} of cluster ` +
          `${state.identity.clusterId}; restart it, or remove the directory to start over`,
      );
    }
    await wal.append(record);
    Object.assign(state, record);
  }
  const { identity } = state;
  if (identity === undefined) {
    throw new ShoalError(
      'not_found',
      `the Raft log in ${directory} is missing. If the other managers have a majority, run "shoal ` +
        `swarm leave --force" here, "shoal node demote ${nodeId}" and "shoal swarm join-token ` +
        `manager" on another manager, the printed command here, and then "shoal node rm ${nodeId}" ` +
        'on that manager; the volumes stay. Otherwise, first run "shoal swarm init ' +
        '--force-new-cluster" on one that has its log. If none has, leave the swarm and restore a backup',
    );
  }
  if (identity.clusterId !== clusterId || identity.nodeId !== nodeId) {
    throw new ShoalError(
      'failed_precondition',
      `${directory} belongs to node ${identity.nodeId} of cluster ${identity.clusterId}, not ` +
        `to node ${nodeId} of cluster ${clusterId}`,
    );
  }
  return identity;
}

/**
 * True if the log contains the snapshot's last entry or starts right after it. Then the snapshot
 * was made from this log.
 */
function isMadeFromLog({ entries }: WalState, at: Position): boolean {
  const first = entries[0];
  const same = first === undefined ? undefined : entries[at.index - first.index];
  return at.index === 0 || same?.term === at.term || first?.index === at.index + 1;
}

/**
 * Returns the entries after the snapshot, or what is wrong if log and snapshot do not fit together.
 */
function entriesAfter(state: WalState, at: Position): readonly Entry[] | string {
  const { entries, snapshot, hardState } = state;
  const commit = hardState?.commit ?? 0;
  if (snapshot !== undefined && snapshot.index > at.index) {
    return `the log begins behind the snapshot at ${snapshot.index}, which is not there`;
  }
  const first = entries[0];
  if (first !== undefined && first.index > at.index + 1) {
    return `the log begins at entry ${first.index}, the snapshot before it ends at ${at.index}`;
  }
  // A received snapshot replaces this member's own entries.
  const behind = isMadeFromLog(state, at) ? entries.filter((entry) => entry.index > at.index) : [];
  const last = behind.at(-1)?.index ?? at.index;
  return commit <= last ? behind : `entry ${commit} was committed, but the log ends at ${last}`;
}

type Loaded = Omit<Stored, 'hardState'>;

/** Loads the newest snapshot that is intact and fits the log. */
async function loadNewest(
  snapshots: SnapshotStore,
  state: WalState,
  deps: RaftDeps,
  directory: string,
): Promise<Loaded> {
  let firstError: unknown;
  for (const position of [...snapshots.positions].reverse()) {
    const entries = entriesAfter(state, position);
    if (typeof entries === 'string') {
      firstError ??= new CorruptionError(directory, entries);
      continue;
    }
    try {
      return { snapshot: await restore(snapshots, position, deps), entries };
    } catch (error) {
      if (!(error instanceof CorruptionError)) throw error;
      deps.log.error('raft snapshot is damaged, trying an older one', { reason: explain(error) });
      firstError ??= error;
      await snapshots.discard(position);
    }
  }
  if (firstError !== undefined) throw firstError;
  const entries = entriesAfter(state, { index: 0, term: 0 });
  if (typeof entries === 'string') throw new CorruptionError(directory, entries);
  return { snapshot: undefined, entries };
}

async function restore(
  snapshots: SnapshotStore,
  position: Position,
  deps: RaftDeps,
): Promise<Snapshot> {
  const reader = await snapshots.read(position);
  try {
    await deps.stateMachine.restore(reader.chunks());
    const { index, term, confState, membership, landmarks } = reader.meta;
    const data = Membership.encode(membership ?? emptyMembership);
    const { voters, learners } = confState ?? emptyConfiguration;
    return { index, term, configuration: { voters, learners }, data, landmarks };
  } finally {
    await reader.close();
  }
}

/**
 * A received snapshot is stored in its file before its mark is written to the WAL. If the process
 * died in between, write the mark now: otherwise, entries after the snapshot would not follow the
 * old log.
 */
async function markReceived(wal: Wal, state: WalState, { snapshot }: Loaded): Promise<void> {
  if (snapshot === undefined || state.entries.length === 0) return;
  const { index, term } = snapshot;
  if (!isMadeFromLog(state, { index, term })) await wal.append({ snapshot: { index, term } });
}

/** Starts a new cluster from a given state, saved as a snapshot at entry 1. */
async function saveInitialState(
  snapshots: SnapshotStore,
  { clusterId, raftId, nodeId }: WalIdentity,
  address: string,
  state: Iterable<Uint8Array>,
): Promise<void> {
  const membership = membershipOf([{ raftId, nodeId, address, learner: false }], []);
  const confState = confStateOf({ voters: [raftId], learners: [] });
  const meta = createSnapshotMeta({ clusterId, index: 1, term: 1, confState, membership });
  await snapshots.save(meta, Readable.from(state));
}

/** Appends the removal of all other members to the WAL, before anything of it takes effect. */
async function becomeSoleVoter(
  wal: Wal,
  state: WalState,
  found: Loaded & { readonly identity: WalIdentity; readonly membership: Membership },
  address: string,
): Promise<Loaded> {
  const { snapshot, entries } = found;
  const at = snapshot ?? { index: 0, term: 0 };
  const remains = { ...found, snapshot: at, hardState: state.hardState };
  const record = soleVoterRecord(remains, address);
  await wal.append(record);
  state.hardState = record.hardState;
  return { snapshot, entries: [...entries, ...(record.entries ?? [])] };
}

export function walDirectory(directory: string): string {
  return `${directory}/wal`;
}

/**
 * Recovers the node, or creates a new member. Rejects with `CorruptionError`, `LostEntriesError`,
 * `DivergedLogError`, `WalFailure` or a `ShoalError` that says what to do.
 */
export async function recoverNode(
  options: RaftOptions,
  deps: RaftDeps,
  start: StartMode,
): Promise<RecoveredNode> {
  const { directory, segmentBytes } = options;
  const { disk, random, clock, log, cipher, defer = setImmediate } = deps;
  const walOptions = {
    directory: walDirectory(directory),
    ...(segmentBytes === undefined ? {} : { segmentBytes }),
  };
  const { wal, state, wasTorn } = await Wal.open(walOptions, { disk, random, cipher });
  try {
    if (wasTorn) log.info('raft log ended in an unfinished write, which was cut off');
    const identity = await ensureIdentity(wal, state, options, firstRecord(options, deps, start));
    const hasDiverged = await hasMark(disk, walOptions.directory, 'diverged');
    if (hasDiverged && start.mode !== 'recover') throw new DivergedLogError(options.nodeId);
    const store = { disk, cipher, clock, defer };
    const snapshots = await SnapshotStore.open(`${directory}/snapshots`, store);
    if (start.mode === 'bootstrap' && start.state !== undefined) {
      await saveInitialState(snapshots, identity, options.address, start.state);
    }
    const found = await loadNewest(snapshots, state, deps, directory);
    await markReceived(wal, state, found);
    const membership =
      found.snapshot === undefined
        ? (identity.known ?? emptyMembership)
        : Membership.decode(found.snapshot.data);
    const hasLost = await hasMark(disk, walOptions.directory, 'lost-entries');
    if (hasLost && start.mode !== 'recover') {
      const configuration = found.snapshot?.configuration ?? emptyConfiguration;
      const remains = { ...found, hardState: state.hardState, membership, configuration };
      if (!mayVoteAfterLoss(remains)) throw new LostEntriesError(walOptions.directory);
    }
    const loaded =
      start.mode === 'recover'
        ? await becomeSoleVoter(wal, state, { ...found, identity, membership }, options.address)
        : found;
    if (hasLost) {
      log.warn('raft log has lost its last entries; the member continues without them', walOptions);
      await clearMark(disk, walOptions.directory, 'lost-entries');
    }
    if (hasDiverged) await clearMark(disk, walOptions.directory, 'diverged');
    const hardState = state.hardState ?? { term: 0, vote: 0, commit: 0 };
    return { identity, wal, snapshots, stored: { ...loaded, hardState }, membership };
  } catch (error) {
    await wal.close();
    throw error;
  }
}
