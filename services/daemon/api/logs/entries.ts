/** Merges the entries of service logs, and makes the entry that says what is missing. */
import type { Clock } from '#lib/clock';
import { Merge, type MergeLimits } from '#lib/merge/merge';
import { runBytes, splitRun } from '#model/logging/line-run';
import type { ArchivedTask } from '../archive/types.ts';
import { clusterLogLimits } from './limits.ts';
import type { LogEntry, LogTask } from './types.ts';

const entryTraits = {
  timeOf: ({ time, isNote }: LogEntry): string => (isNote === true ? '' : time),
  bytesOf: runBytes,
  split: splitRun,
};

export function newEntryMerge(
  clock: Clock,
  limits: MergeLimits = clusterLogLimits,
): Merge<LogEntry> {
  return new Merge<LogEntry>(limits, entryTraits, { clock });
}

/** In Docker's words, which scripts look for. */
export function incompleteNote(task: LogTask, reason: string, nowMs: number): LogEntry {
  const text =
    'warning: incomplete log stream. some logs could not be retrieved for the following reasons: ';
  const time = `${new Date(nowMs).toISOString().slice(0, -1)}000000Z`;
  const data = Buffer.from(`${text}${reason}\n`);
  return { task, stream: 'stderr', time, data, moreLines: 0, attributes: {}, isNote: true };
}

/** Details for clients, which cannot look up the names of removed objects. */
export function namesOf({ Service, Slot, Node }: ArchivedTask): LogEntry['attributes'] {
  return {
    'com.docker.swarm.service.name': Service,
    'com.docker.swarm.task.slot': String(Slot),
    'com.docker.swarm.node.name': Node,
  };
}
