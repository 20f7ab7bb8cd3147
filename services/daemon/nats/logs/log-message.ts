/** A message of the stream `logs`: consecutive lines of one task. */
import { isUtf8 } from 'node:buffer';
import { must } from '#lib/assert';
import { isObject } from '#lib/objects';
import { type LineRun, lastTimeOf } from '#model/logging/line-run';
import type { ArchivedTask } from '#services/daemon/api/archive/types';
import type { Message } from '../broker.ts';
import { fieldsOf, isRecordOf, isTaskOf, taskSubject } from '../messages.ts';

export interface OutputRun extends LineRun {
  readonly stream: 'stdout' | 'stderr';
}

export interface LogBatch {
  readonly task: ArchivedTask;
  /** What the task's log options add to each line. */
  readonly attributes: Readonly<Record<string, string>>;
  /** Never empty. */
  readonly runs: readonly OutputRun[];
  /** Whether lines before these were removed from the node before they could be sent. */
  readonly isAfterGap: boolean;
}

const lineTimePattern = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{9}Z$/;

/** The time of the last line. Times rise within a log, so it is also the position in the log. */
export function endOf({ runs }: Pick<LogBatch, 'runs'>): string {
  return lastTimeOf(must(runs.at(-1), 'a batch has lines'));
}

function runJson({ time, stream, data, moreLines }: OutputRun): object {
  const bytes = Buffer.from(data.buffer, data.byteOffset, data.length);
  const content = isUtf8(bytes) ? { Text: bytes.toString() } : { Base64: bytes.toString('base64') };
  return { Time: time, Stream: stream, Lines: moreLines + 1, ...content };
}

export function encodeBatch(batch: LogBatch): Message {
  const { task, attributes, runs, isAfterGap } = batch;
  const body = JSON.stringify({
    Task: task,
    ...(Object.keys(attributes).length > 0 && { Attributes: attributes }),
    ...(isAfterGap && { AfterGap: true }),
    Output: runs.map(runJson),
  });
  return { subject: taskSubject(task), id: `${task.ID}@${endOf(batch)}`, body };
}

function decodeRun(value: unknown): OutputRun | undefined {
  if (!isObject(value)) return undefined;
  const { Time, Stream, Lines, Text, Base64 } = value;
  const content = Text ?? Base64;
  if (typeof Time !== 'string' || !lineTimePattern.test(Time)) return undefined;
  if (typeof content !== 'string' || (Stream !== 'stdout' && Stream !== 'stderr')) return undefined;
  const data = Buffer.from(content, content === Text ? 'utf8' : 'base64');
  // The count decides how much memory the rendered lines get, so it must be possible.
  const moreLines = Number.isInteger(Lines) ? Number(Lines) - 1 : -1;
  if (moreLines < 0 || moreLines > data.length) return undefined;
  return { time: Time, stream: Stream, data, moreLines };
}

/** Undefined for a message that no daemon has written. */
export function decodeBatch(message: Message): LogBatch | undefined {
  const { Task, Attributes = {}, AfterGap, Output } = fieldsOf(message);
  if (!isTaskOf(message, Task) || !isRecordOf('string', Attributes)) return undefined;
  const runs = Array.isArray(Output) ? Output.flatMap((run) => decodeRun(run) ?? []) : [];
  if (runs.length === 0) return undefined;
  return {
    task: Task as ArchivedTask,
    attributes: Attributes as LogBatch['attributes'],
    runs,
    isAfterGap: AfterGap === true,
  };
}
