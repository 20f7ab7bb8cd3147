/**
 * Reads the sentences that have no codes: those of Docker Engines, and those that the first releases
 * have stored in tasks and services. No other file may do that; `test/tidy/texts.ts` checks it. The
 * texts are repeated here on purpose: they are what those programs wrote, whatever this one writes.
 */
import type { UpdateReason } from '#proto/gen/swarm';
import type { Reason, ReasonCode } from './sentences.ts';

/** The first that fits counts. Errors may quote anything, so patterns for their start come first. */
const taskPatterns: readonly (readonly [RegExp, ReasonCode])[] = [
  [/^no suitable node/, 'no-node'],
  [/^starts with/, 'without-data'],
  [/^waiting for service [^\s,]+, which does not exist/, 'service-missing'],
  [/^waiting for service [^\s,]+, whose success is unknown/, 'service-result-unknown'],
  [/^waiting for service /, 'service-awaited'],
  [/^waiting for itself/, 'service-cycle'],
  [/^waiting for the node: /, 'node-unfit'],
  [/^waiting for the task to listen on [^:]*: it listens /, 'listens-elsewhere'],
  [/^waiting for the task to listen/, 'not-listening'],
  [/^task: exit code is not known: the container ended while/, 'machine-stopped'],
  [/unhealthy container/, 'unhealthy'],
  [/it used more memory than its limit/, 'out-of-memory'],
  [/^task: non-zero exit/, 'exited'],
  [/killed after its grace period/, 'killed'],
  [/^assigned node no longer meets constraints/, 'evicted'],
  [/executable file not found|exec: "|exec format error/, 'bad-command'],
  [/ cannot be started: /, 'not-started'],
  [/did not answer, and (another node )?may have the image/, 'image-away'],
  [/no such image|unauthorized|(^| )(pull|pulling|manifest|registry) /i, 'no-image'],
  [/^host port |port is already allocated|address already in use/, 'port-taken'],
];

export function legacyTaskReason(err: string): Reason {
  const code = taskPatterns.find(([pattern]) => pattern.test(err))?.[1] ?? 'other';
  const [, service = ''] = /^waiting for service ([^\s,]+)/.exec(err) ?? [];
  return { code, service, oldTask: oldTaskIn(err) };
}

function oldTaskIn(err: string): NonNullable<Reason['oldTask']> {
  if (!err.startsWith('no suitable node')) return '';
  if (err.endsWith('; only the task that it replaces is in the way')) return 'in-the-way';
  return err.endsWith('; the task that it replaces was told to stop') ? 'stopping' : '';
}

/** Also finds the failed task in the message of an aborted release. */
export function legacyUpdateReason(message: string): UpdateReason {
  const note = '; old tasks were stopped first, because the new ones had no room beside them';
  const [summary = '', ...waits] = message.replace(note, '').split(/; (?=waiting for )/);
  const wait = waits.join('; ');
  const isForService = /^waiting for (service |itself)/.test(wait);
  return {
    summary,
    failedTaskId: / termination of task (\w+)/.exec(summary)?.[1] ?? '',
    hasStoppedFirst: message.includes(note),
    wait,
    waitCode: isForService ? legacyTaskReason(wait).code : wait && 'other',
  };
}

const refusalSentences = [
  [/page not found/, 'unknown-path'],
  [/no such image/i, 'no-image'],
  [/is being removed/, 'being-removed'],
  [/only updates to Labels are allowed/, 'other-data'],
  [/out of sequence/, 'out-of-sequence'],
] as const;

export function legacyRefusal(message: string): string | undefined {
  return refusalSentences.find(([sentence]) => sentence.test(message))?.[1];
}
