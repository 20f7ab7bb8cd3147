/**
 * Measures the Raft core alone: three cores on one thread, with logs in memory and direct delivery
 * of messages. The result is an upper bound for a leader, in entries per second of CPU time
 * including garbage collection.
 */
import { usPerSecond } from '#lib/time-units';
import { Consensus } from '#manager/state/raft/consensus/consensus';
import { noBytes } from '#manager/state/raft/consensus/types';
import { settingsOf } from '#manager/state/raft/driver/settings';
import { valueBytes } from './kv-server.ts';
import type { LoadOptions } from './methods.ts';

const voters = [1, 2, 3];
/** Entries that stay in the log after compaction. */
const keptEntries = 10_000;

function createCore(id: number): Consensus {
  const snapshot = { index: 1, term: 1, configuration: { voters, learners: [] }, data: noBytes };
  const stored = { hardState: { term: 1, vote: 0, commit: 1 }, snapshot, entries: [] };
  return new Consensus(settingsOf(id, {}), stored, { integer: () => 0 });
}

/** Delivers messages until no core has work left. */
function settle(cores: readonly Consensus[]): void {
  for (let isQuiet = false; !isQuiet;) {
    isQuiet = true;
    for (const core of cores) if (runTurn(core, cores)) isQuiet = false;
  }
}

/** Returns false if the core had no effects. */
function runTurn(core: Consensus, cores: readonly Consensus[]): boolean {
  while (core.canApply) core.applyNext();
  const { log, configuration } = core;
  if (log.applied - log.base.index >= 2 * keptEntries) {
    core.snapshotSaved({ ...log.positionAt(log.applied), configuration, data: noBytes });
    core.compact(log.applied - keptEntries);
  }
  const effects = core.takeEffects();
  for (const effect of effects) {
    if (effect.kind === 'send') cores[effect.message.to - 1]?.receive(effect.message);
    else if (effect.kind === 'write') core.written();
  }
  return effects.length > 0;
}

export function coreEntriesPerCpuSecond({ inFlight, ms }: LoadOptions): number {
  const cores = voters.map(createCore);
  const [leader] = cores;
  if (leader === undefined) throw new Error('there is no core to lead');
  leader.campaign();
  settle(cores);
  const batch = Array.from({ length: inFlight }, () => new Uint8Array(valueBytes).fill(1));
  const first = leader.log.applied;
  const began = performance.now();
  const before = process.cpuUsage();
  while (performance.now() - began < ms) {
    const outcome = leader.propose(batch);
    if (typeof outcome !== 'number') throw new Error(`the core refused a proposal: ${outcome}`);
    settle(cores);
  }
  const { user, system } = process.cpuUsage(before);
  for (const { log } of cores) {
    if (log.applied < leader.log.applied) throw new Error('a core lags behind in a quiet cluster');
  }
  return (leader.log.applied - first) / ((user + system) / usPerSecond);
}
