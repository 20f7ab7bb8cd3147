/** Bugs that show when a manager stays behind, or a disk goes back. */
import type { Mutant } from '../mutant.ts';

const by = 'old-disks';
const divergence = 'manager/state/raft/consensus/divergence.ts';

export const mutants: readonly Mutant[] = [
  {
    by: 'raft',
    name: 'a snapshot replaces a log that has diverged',
    path: divergence,
    search: 'const { index, term, landmarks = [] } = snapshot;',
    replace: 'const { index, term } = snapshot; const landmarks = [];',
  },
  {
    by: 'raft',
    name: 'a diverged member takes part again after a restart',
    path: 'manager/state/raft/driver/recovery.ts',
    search: "if (hasDiverged && start.mode !== 'recover') throw",
    replace: 'if (false) throw',
  },
  {
    by,
    name: 'a manager that stores nothing counts for the quorum',
    path: 'manager/model/voters.ts',
    search: 'reachable && isLagging !== true',
    replace: 'reachable',
  },
  {
    by,
    name: 'a leader compares only versions with its nodes',
    path: 'manager/nodes/dispatcher/lineage.ts',
    search: 'mark.version > (epochs[0]?.afterVersion ?? 0)',
    replace: 'mark.version > version',
  },
  {
    by,
    name: 'an old task starts beside the unknown one that has its volume',
    path: 'agent/worker/unknown-tasks.ts',
    search: 'this.#runners.size === 0 ||',
    replace: 'true ||',
  },
];
