/** Reads the logs of tasks from the stream `logs`. */
import { runAfter, timeOfLine } from '#model/logging/line-run';
import type {
  ArchivedLogQuery,
  ArchivedTask,
  LoggedTaskQuery,
  TaskSelector,
} from '#services/daemon/api/archive/types';
import { namesOf } from '#services/daemon/api/logs/entries';
import type { LogEntry, LogTask } from '#services/daemon/api/logs/types';
import type { Broker, ReadStart, StoredMessage } from '../broker.ts';
import { isWithin, startAt, taskSubject } from '../messages.ts';
import { decodeBatch, endOf, type LogBatch } from './log-message.ts';

/** A stream cannot be read backwards: the search for a tail goes back in steps that grow by this. */
const lookBackFactor = 8;
/** A job may have had thousands of tasks. A few of them are faster to read one by one. */
const singleReadsMax = 50;
const gapText = '[earlier output was removed from the node before NATS had it]\n';

async function lastOfEach(broker: Broker, subjects: readonly string[]): Promise<StoredMessage[]> {
  const found = await Promise.all(subjects.map((subject) => broker.last('logs', subject)));
  return found.flatMap((message) => message ?? []).sort((a, b) => a.sequence - b.sequence);
}

export async function* readLoggedTasks(
  broker: Broker,
  selector: TaskSelector,
  { sinceMs, untilMs, isWanted }: LoggedTaskQuery,
  signal: AbortSignal,
): AsyncGenerator<ArchivedTask> {
  const filter = taskSubject(selector);
  const subjects = (await broker.subjects('logs', filter)).filter((subject) => {
    const [NodeID = '', Service = '', ServiceID = '', ID = ''] = subject.split('.');
    return isWanted({ NodeID, Service, ServiceID, ID });
  });
  const pages =
    subjects.length <= singleReadsMax
      ? [await lastOfEach(broker, subjects)]
      : broker.read('logs', filter, 'last-of-each', signal);
  const left = new Set(subjects);
  for await (const page of pages) {
    const wanted = page.filter(({ subject }) => left.delete(subject));
    for (const batch of wanted.flatMap((message) => decodeBatch(message) ?? [])) {
      const { task } = batch;
      const isLater = untilMs !== 0 && Date.parse(task.CreatedAt) > untilMs;
      if (!isLater && Date.parse(endOf(batch)) >= sinceMs) yield task;
    }
  }
}

function select(batch: LogBatch, task: LogTask, query: ArchivedLogQuery): readonly LogEntry[] {
  const { runs, isAfterGap } = batch;
  const attributes = { ...batch.attributes, ...namesOf(batch.task) };
  return runs.flatMap((whole, index): readonly LogEntry[] => {
    // The lines of a run lie in one millisecond.
    const isWanted = query[whole.stream] && isWithin(Date.parse(whole.time), query);
    const run = isWanted ? runAfter(whole, query.after) : undefined;
    if (run === undefined) return [];
    const entry = { ...run, task, attributes };
    if (!isAfterGap || index > 0 || run !== whole || !query.stderr) return [entry];
    return [{ ...entry, stream: 'stderr', data: Buffer.from(gapText), moreLines: 0 }, entry];
  });
}

/** Yields the selected lines from `start` up to the message `end`. */
type Scan = (start: ReadStart, end: number) => AsyncIterable<readonly LogEntry[]>;

async function* readTail(scan: Scan, end: number, tail: number): ReturnType<Scan> {
  let sequence = end + 1;
  let count = 0;
  for (let step = lookBackFactor; count < tail && sequence > 1; step *= lookBackFactor) {
    const counted = sequence;
    sequence = Math.max(1, counted - step);
    for await (const entries of scan({ sequence }, counted - 1)) {
      for (const { moreLines } of entries) count += moreLines + 1;
    }
  }
  if (count === 0) return;
  let skip = count - tail;
  for await (const entries of scan({ sequence }, end)) {
    yield entries.flatMap((entry) => {
      if (skip <= 0) return entry;
      const skipped = Math.min(skip, entry.moreLines + 1);
      skip -= skipped;
      return runAfter(entry, timeOfLine(entry, skipped - 1)) ?? [];
    });
  }
}

/** Yields the lines that the stream has now; at least one batch if it has any of the task. */
export async function* readArchivedLog(
  broker: Broker,
  task: LogTask,
  query: ArchivedLogQuery,
  signal: AbortSignal,
): AsyncGenerator<readonly LogEntry[]> {
  const filter = taskSubject({ ID: task.id, ServiceID: task.serviceId, NodeID: task.nodeId });
  const last = await broker.last('logs', filter);
  if (last === undefined) return;
  yield [];
  const { subject } = last;
  const { sinceMs, untilMs, after, tail } = query;
  async function* scan(start: ReadStart, end: number): ReturnType<Scan> {
    const isInside = ({ sequence }: StoredMessage): boolean => sequence <= end;
    for await (const page of broker.read('logs', subject, start, signal)) {
      const batches = page.filter(isInside).flatMap((message) => decodeBatch(message) ?? []);
      yield batches.flatMap((batch) => select(batch, task, query));
      const isPast = untilMs !== 0 && batches.some((batch) => Date.parse(endOf(batch)) > untilMs);
      if (isPast || !page.every(isInside)) return;
    }
  }
  if (tail !== undefined) yield* readTail(scan, last.sequence, tail);
  else yield* scan(startAt(Math.max(sinceMs, Date.parse(after) || 0)), last.sequence);
}
