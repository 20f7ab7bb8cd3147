/** Bugs around the Raft core that real implementations have had, or that were almost made here. */
import type { Mutant } from './mutant.ts';

const core = 'manager/state/raft/consensus';
const driver = 'manager/state/raft/driver';
const wal = 'manager/state/raft/wal';
const by = 'raft';

const elections: readonly Mutant[] = [
  {
    by,
    tests: `${core}/disks`,
    name: 'a leader whose disk hangs stays the leader',
    path: `${core}/leader.ts`,
    search: "this.transferTo(to, 'disk-stalled');",
    replace: '',
  },
  {
    by,
    tests: 'manager/state/raft/node-disk',
    name: 'the vote is not stored',
    path: `${driver}/log-writer.ts`,
    search: 'await this.#append({ hardState, entries });',
    replace: 'await this.#append({ hardState: { ...hardState, vote: 0 }, entries });',
  },
  {
    by,
    name: 'term and vote are not stored',
    path: `${driver}/log-writer.ts`,
    search: 'await this.#append({ hardState, entries });',
    replace: 'if (entries.length > 0) await this.#append({ hardState, entries });',
  },
  {
    by,
    name: 'an election starts without a pre-vote',
    path: `${core}/consensus.ts`,
    search: "this.canCampaign) this.#stand('pre-vote');",
    replace: "this.canCampaign) this.#stand('vote');",
  },
  {
    by,
    name: 'a leader is announced before it has applied its first entry',
    path: `${driver}/leadership.ts`,
    search: 'this.#leadingTerm === 0 || term !== this.#leadingTerm) return;',
    replace: 'this.#leadingTerm === 0) return;',
  },
];

const replication: readonly Mutant[] = [
  {
    by,
    name: 'entries are acknowledged before they are on disk',
    path: `${driver}/log-writer.ts`,
    search: '    if (snapshot === undefined) {\n',
    replace:
      '    if (snapshot === undefined) {\n      this.#deps.onWritten(write);\n      return await this.#append({ hardState, entries });\n',
  },
];

const application: readonly Mutant[] = [
  {
    by,
    name: 'an entry is skipped at the end of a time slice',
    path: `${driver}/applier.ts`,
    search: 'if (entry === undefined) return;',
    replace: 'if (entry === undefined || count % entriesPerClockCheck === 0) return;',
  },
  {
    by,
    name: 'entries are applied twice',
    path: `${driver}/applier.ts`,
    search: 'else if (data.length > 0) this.#deps.stateMachine.apply({ index, term, data });',
    replace:
      'else for (const each of [data, data]) if (each.length > 0) this.#deps.stateMachine.apply({ index, term, data });',
  },
  {
    by,
    tests: `${driver}/reads`,
    name: 'reads join a quorum check that started before them',
    path: `${driver}/reads.ts`,
    search: '      this.#waiting.add(waiter);\n    });',
    replace:
      '      ((this.#round?.waiters as Set<Waiter> | undefined) ?? this.#waiting).add(waiter);\n    });',
  },
  {
    by,
    name: 'reads do not wait until their index is applied',
    path: `${driver}/reads.ts`,
    search: 'if (next === undefined || next.index > index) return;',
    replace: 'if (next === undefined || next.index < 0) return;',
  },
  {
    by,
    name: 'a proposal with unknown outcome is reported as refused',
    path: `${driver}/proposals.ts`,
    search: 'const error = unknownOutcome();',
    replace: 'const error = this.#notLeaderError();',
  },
  {
    by,
    name: 'removed ids are forgotten',
    path: 'manager/state/raft/membership.ts',
    search: 'const removed = [...new Set([...membership.removed, ...removedNow])];',
    replace: 'const removed = [...new Set(removedNow)];',
  },
  {
    by,
    tests: 'manager/state/raft/node-histories',
    name: 'a voter is removed in one step',
    path: `${driver}/member-changes.ts`,
    search: 'if (this.#isLearner(raftId)) await',
    replace: 'if (raftId > 0) await',
  },
];

const disk: readonly Mutant[] = [
  {
    by,
    name: 'the record of a received snapshot is lost',
    path: `${driver}/log-writer.ts`,
    search: 'snapshot: { index, term }, ',
    replace: '',
  },
  {
    by,
    name: 'checksums of batches are not verified',
    path: `${wal}/frame.ts`,
    search: 'return crc32(body, segment.salt) === head.bodyChecksum ? body : undefined;',
    replace: 'return body;',
  },
  {
    by,
    tests: 'manager/state/raft/wal',
    name: 'the first batch after a restart lacks the identity',
    path: `${wal}/wal.ts`,
    search: 'this.#headIsDue = recovered.tail.writer.isEmpty && recovered.sealed.length > 0;',
    replace: 'this.#headIsDue = false;',
  },
  {
    by,
    name: 'recovery relies on a batch that was never synced',
    path: `${wal}/recovery.ts`,
    search: '    await rewriteLast(disk, path, bytes, scan);\n',
    replace: '',
  },
  {
    by,
    name: 'a torn batch is not cut off',
    path: `${wal}/recovery.ts`,
    search: "if (scan.tail === 'torn' && !isLast) {",
    replace: "if (scan.tail === 'torn') {",
  },
  {
    by,
    name: 'writes are not synced',
    path: `${wal}/segment-writer.ts`,
    search: "await disk.open(options.path, 'durable')",
    replace: "await disk.open(options.path, 'write')",
  },
  {
    by,
    name: 'the log is compacted beyond the older snapshot',
    path: 'manager/state/raft/snapshot/snapshotter.ts',
    search: 'await wal.compact(oldest.index);',
    replace: 'await wal.compact(second.index + 10);',
  },
];

export const raftMutants: readonly Mutant[] = [
  ...elections,
  ...replication,
  ...application,
  ...disk,
];
