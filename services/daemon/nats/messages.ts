/** What the messages of all streams have in common: subjects, tasks, times and careful parsing. */
import { type Fields, isObject, tryParseJson } from '#lib/objects';
import { stackOf } from '#model/access/roles';
import { rfc3339 } from '#model/base/time';
import type { Task } from '#proto/gen/swarm';
import type { ArchivedTask, TaskSelector, TimeRange } from '#services/daemon/api/archive/types';
import type { Message, ReadStart } from './broker.ts';
import { clockSkewMsMax } from './limits.ts';

/** Longer than any name or id. A server drops the connection for a subject of 4 KB. */
const tokenCharsMax = 128;

/** Makes one token of a subject: dots, spaces and wildcards must not take effect. */
export function token(text: string): string {
  return text.slice(0, tokenCharsMax).replace(/[^\w-]/g, '~') || '~';
}

/** The subject of a task, or the filter for a selection of tasks. */
export function taskSubject({ NodeID, Service, ServiceID, ID }: TaskSelector): string {
  return [NodeID, Service, ServiceID, ID]
    .map((part) => (part === undefined ? '*' : token(part)))
    .join('.');
}

export function archivedTask(task: Task, hostname: string): ArchivedTask {
  return {
    ID: task.id,
    Slot: task.slot,
    ServiceID: task.serviceId,
    Service: task.serviceAnnotations?.name ?? '',
    Stack: stackOf(task.serviceAnnotations),
    NodeID: task.nodeId,
    Node: hostname,
    CreatedAt: rfc3339(task.meta?.createdAt),
    TTY: task.spec?.container?.tty === true,
  };
}

export function isRecordOf(type: 'string' | 'number', value: unknown): boolean {
  return isObject(value) && Object.values(value).every((item) => typeof item === type);
}

/** Empty unless the body is a JSON object: other programs can publish to the streams, too. */
export function fieldsOf({ body }: Message): Fields {
  const value = tryParseJson(body);
  return isObject(value) ? value : {};
}

/** Whether the value describes the task of the subject, which is what NATS authorizes. */
export function isTaskOf({ subject }: Message, value: unknown): boolean {
  if (!isObject(value)) return false;
  const { ID, ServiceID, Service, Stack, NodeID, Node, CreatedAt, Slot } = value;
  const hasTexts = isRecordOf('string', { ID, ServiceID, Service, Stack, NodeID, Node, CreatedAt });
  return hasTexts && typeof Slot === 'number' && taskSubject(value) === subject;
}

export function isWithin(timeMs: number, { sinceMs, untilMs }: TimeRange): boolean {
  return timeMs >= sinceMs && (untilMs === 0 || timeMs <= untilMs);
}

/** A message is stored after the time that it is about, so earlier ones need not be read. */
export function startAt(sinceMs: number): ReadStart {
  return sinceMs > clockSkewMsMax ? { timeMs: sinceMs - clockSkewMsMax } : { sequence: 1 };
}
