/** Merges the entries of service logs, and makes the entry that says what is missing. */
import type { Clock } from '#lib/clock';
import { Merge, type MergeLimits } from '#lib/merge/merge';
import { runBytes, splitRun } from '#model/logging/line-run';
import { LogLineKind, type TaskLogLine } from '#proto/gen/shoal';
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

export function entryOf(
  line: TaskLogLine,
  origin: Pick<LogEntry, 'task' | 'attributes'>,
): LogEntry {
  const { kind, time, data } = line;
  // The count decides how much memory the rendered lines get, so it must be possible.
  const moreLines = Math.min(line.moreLines, data.length);
  const stream = kind === LogLineKind.LOG_STDERR ? 'stderr' : 'stdout';
  return { task: origin.task, stream, time, data, moreLines, attributes: origin.attributes };
}

function note(task: LogTask, text: string, nowMs: number): LogEntry {
  const time = `${new Date(nowMs).toISOString().slice(0, -1)}000000Z`;
  const data = Buffer.from(`warning: ${text}\n`);
  return { task, stream: 'stderr', time, data, moreLines: 0, attributes: {}, isNote: true };
}

/** In Docker's words, which scripts look for. */
export function incompleteNote(task: LogTask, reason: string, nowMs: number): LogEntry {
  const text = 'incomplete log stream. some logs could not be retrieved for the following reasons';
  return { ...note(task, `${text}: ${reason}`, nowMs), isFailure: true };
}

export const noTask: LogTask = { id: '', nodeId: '', serviceId: '' };

/** Only for clients that have asked for earlier tasks, because it belongs to no task. */
export function coverageNote(what: string, nowMs: number, isFailure: boolean): LogEntry {
  return { ...note(noTask, `not covered: ${what}`, nowMs), isFailure };
}

const serviceNameDetail = 'com.docker.swarm.service.name';

/** Details for clients, which cannot look up the names of removed objects. */
export function namesOf(
  task: Pick<ArchivedTask, 'Service' | 'Slot' | 'Node'>,
): LogEntry['attributes'] {
  return {
    [serviceNameDetail]: task.Service,
    'com.docker.swarm.task.slot': String(task.Slot),
    'com.docker.swarm.node.name': task.Node,
  };
}

/** Empty unless the entry has the details of `namesOf`. */
export function serviceNameOf({ attributes }: LogEntry): string {
  return attributes[serviceNameDetail] ?? '';
}
