/** Metrics of every manager: its Raft member and its copy of the store. */
import type { RaftStatus } from '#manager/state/raft/types';
import { tableNames } from '#manager/state/store/schema';
import type { Store } from '#manager/state/store/types';
import { type Family, family } from '../family.ts';

export interface ManagerState {
  readonly raft: RaftStatus;
  readonly store: Pick<Store, 'view' | 'version' | 'watch'>;
}

function peersOf({ members, raftId }: RaftStatus): RaftStatus['members'] {
  return members.filter((member) => member.raftId !== raftId);
}

export const managerFamilies: readonly Family<ManagerState>[] = [
  family('shoal_raft_is_leader', 'Whether this manager leads.', ({ raft }) => raft.isLeader),
  family(
    'shoal_raft_has_leader',
    'Whether this manager runs and knows a leader.',
    ({ raft }) => raft.condition === 'running' && raft.leader !== undefined,
  ),
  family('shoal_raft_term', 'The term. Each election increases it.', ({ raft }) => raft.term),
  family('shoal_raft_last_index', 'The last entry of the log.', ({ raft }) => raft.lastIndex),
  family('shoal_raft_commit_index', 'The last committed entry.', ({ raft }) => raft.commit),
  family('shoal_raft_applied_index', 'The last applied entry.', ({ raft }) => raft.applied),
  family('shoal_raft_members', 'Members of the Raft group.', ({ raft: { members } }) => [
    [{ kind: 'voter' }, members.filter(({ learner }) => !learner).length],
    [{ kind: 'learner' }, members.filter(({ learner }) => learner).length],
  ]),
  family(
    'shoal_raft_peer_reachable',
    'Whether the leader hears from another manager.',
    ({ raft }) =>
      raft.isLeader
        ? peersOf(raft).map(({ nodeId, reachable }) => [{ node_id: nodeId }, reachable])
        : [],
  ),
  family(
    'shoal_raft_peer_lag_entries',
    'Entries of the leader that another manager lacks.',
    ({ raft }) =>
      peersOf(raft).map(({ nodeId, matchIndex }) => [
        { node_id: nodeId },
        matchIndex === undefined ? undefined : raft.lastIndex - matchIndex,
      ]),
  ),
  family('shoal_store_version', 'The last committed transaction.', ({ store }) => store.version),
  family('shoal_store_objects', 'Objects in the store.', ({ store }) =>
    tableNames.map((kind) => [{ kind }, store.view[kind].size]),
  ),
];
