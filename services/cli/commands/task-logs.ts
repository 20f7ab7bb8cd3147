/** The flags of `service logs` and `stack logs`, and the lines of many tasks that both print. */
import { shortId } from '#lib/text/human';
import { parseInteger } from '#lib/text/units';
import { visible } from '#lib/text/visible';
import { failureDetail, noteDetail } from '#model/logging/answers';
import type { NodeJson, ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import { type CallOptions, chunksOf, path } from '#services/shared/client/api';
import type { Client } from '#services/shared/client/client';
import { readFrames } from '#services/shared/client/frames';
import type { ShoalCommand } from '../command.ts';
import type { Context } from '../context.ts';
import { addLogFlags, type LogFlags, logQuery, printLogs } from './logs.ts';

export interface TaskLogFlags extends LogFlags {
  readonly grep?: string;
  readonly regexp?: boolean;
  readonly ignoreCase?: boolean;
  readonly context?: string;
  readonly all?: boolean;
  readonly raw?: boolean;
  readonly resolve?: boolean;
  readonly running?: boolean;
  readonly taskIds?: boolean;
  readonly trunc?: boolean;
}

/** Begins the names of the details that tell which task wrote a line. */
const idPrefix = 'com.docker.swarm.';
const lineFeed = 10;

/** Names the task that lines come from, such as `web.1.xo6zhqfyfg4s@node1`. */
async function nameOf(client: Client, details: string, flags: TaskLogFlags): Promise<string> {
  const ids = new Map(new URLSearchParams(details.replaceAll(',', '&')));
  const idOf = (kind: string): string => ids.get(`${idPrefix}${kind}.id`) ?? '';
  const [taskId, serviceId, nodeId] = [idOf('task'), idOf('service'), idOf('node')];
  const { resolve, taskIds, trunc } = flags;
  const isResolved = resolve !== false;
  // The lines of earlier tasks bring their names, because their objects may no longer exist.
  const givenSlot = ids.get(`${idPrefix}task.slot`);
  const mayLook = isResolved && givenSlot === undefined;
  const [task, service, node] = await Promise.all([
    givenSlot === undefined ? client.find<TaskJson>(path`/tasks/${taskId}`) : undefined,
    mayLook ? client.find<ServiceJson>(path`/services/${serviceId}`) : undefined,
    mayLook ? client.find<NodeJson>(path`/nodes/${nodeId}`) : undefined,
  ]);
  const givenName = (kind: string): string =>
    visible((isResolved && ids.get(`${idPrefix}${kind}.name`)) || idOf(kind));
  const number = task?.Slot ?? Number(givenSlot ?? 0);
  const slot = `${service?.Spec.Name ?? givenName('service')}.${number}`;
  const shown = shortId(taskId, trunc === false);
  const name = taskIds === false ? slot : `${slot}.${shown}`;
  // Aligns the lines of a service with ten replicas or more.
  const widthMax = String(service?.Spec.Mode?.Replicated?.Replicas ?? 0).length;
  const padding = ' '.repeat(Math.max(0, widthMax - String(number).length));
  return `${name}@${node?.Description.Hostname || givenName('node')}${padding}`;
}

/** What stands between the time and the text of a task's lines. */
async function prefixOf(client: Client, details: string, flags: TaskLogFlags): Promise<Buffer> {
  const others = details.split(',').filter((pair) => !pair.startsWith(idPrefix));
  const shown = flags.details === true && others.length > 0 ? `${others.join(',')} ` : '';
  if (flags.raw === true) return Buffer.from(shown);
  return Buffer.from(`${await nameOf(client, details, flags)}    | ${shown}`);
}

/** Joins the pieces of a long line, and ends the line of a task before that of another one begins. */
class LinePrinter {
  readonly #write: (bytes: Uint8Array) => void;
  /** The task whose line is unfinished. */
  #open: string | undefined;

  constructor(write: (bytes: Uint8Array) => void) {
    this.#write = write;
  }

  print(source: string, time: Buffer, prefix: Buffer, text: Buffer): void {
    const goesOn = this.#open === source;
    if (!goesOn) this.end();
    this.#write(goesOn ? text : Buffer.concat([time, prefix, text]));
    this.#open = text.at(-1) === lineFeed ? undefined : source;
  }

  end(): void {
    if (this.#open !== undefined) this.#write(Uint8Array.of(lineFeed));
    this.#open = undefined;
  }
}

function queryOf(flags: TaskLogFlags, nowMs: number): NonNullable<CallOptions['query']> {
  const { grep, regexp, ignoreCase, context, all, since, until, running } = flags;
  if (grep === undefined && (regexp || ignoreCase || context !== undefined)) {
    throw new Error('--regexp, --ignore-case and --context need --grep');
  }
  if (grep === '') throw new Error('--grep needs a text');
  return {
    ...logQuery(flags, nowMs),
    ...{ archived: all ? 'all' : 'lost', running },
    earlier: all || (grep ?? since ?? until) !== undefined || undefined,
    ...{ grep, regexp, 'ignore-case': ignoreCase },
    context: context && String(parseInteger(context, 'number of lines')),
  };
}

/** With `isMerged`, what the tasks have written to standard error goes to standard output, too. */
export async function printTaskLogs(
  context: Context,
  url: string,
  flags: TaskLogFlags,
  isMerged: boolean,
): Promise<void> {
  const client = context.client();
  const query = queryOf(flags, context.nowMs());
  if (flags.raw === true && !isMerged) return printLogs(context, url, query);
  const answer = await client.open('GET', url, { query: { ...query, details: '1', frames: '1' } });
  const prefixes = new Map<string, Buffer>();
  const output = new LinePrinter((bytes) => context.print(bytes));
  const errors = isMerged ? output : new LinePrinter((bytes) => context.note(bytes));
  const notes: string[] = [];
  let hasLines = false;
  let hasFailed = false;
  for await (const { isError, bytes } of readFrames(chunksOf(answer))) {
    // A line is `[TIME ]DETAILS TEXT`.
    const line = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    const timeEnd = flags.timestamps === true ? line.indexOf(' ') + 1 : 0;
    const detailsEnd = line.indexOf(' ', timeEnd);
    const details = line.toString('utf8', timeEnd, detailsEnd);
    const text = line.subarray(detailsEnd + 1);
    if (details.includes(noteDetail)) {
      hasFailed ||= details.includes(failureDetail);
      // They would scroll out of sight.
      if (flags.follow === true) context.note(text.toString());
      else notes.push(text.toString());
      continue;
    }
    const prefix = prefixes.get(details) ?? (await prefixOf(client, details, flags));
    prefixes.set(details, prefix);
    (isError ? errors : output).print(details, line.subarray(0, timeEnd), prefix, text);
    hasLines = true;
  }
  for (const printer of [output, errors]) printer.end();
  for (const note of notes) context.note(note);
  if (flags.grep === undefined) return;
  if (hasFailed) throw new Error('the search is incomplete, and may have missed lines');
  if (!hasLines && flags.tail !== '0') context.note(noMatchText(flags.grep, flags));
}

function noMatchText(text: string, { regexp }: TaskLogFlags): string {
  const isLikePattern = regexp !== true && /[|^$\\]|\.[*+]/.test(text);
  return `No line matches.${isLikePattern ? ' For a regular expression, add -E.' : ''}\n`;
}

function once(text: string, earlier: string | undefined): string {
  if (earlier === undefined) return text;
  throw new Error(`give --grep once; -E --grep 'A|B' finds either text`);
}

export function addTaskLogFlags(command: ShoalCommand): void {
  command
    .option(
      '--grep <text>',
      'Show only the lines that contain this text, also of earlier tasks',
      once,
    )
    .option('-E, --regexp', 'Take the text of --grep as a regular expression')
    .option('-i, --ignore-case', 'Let --grep match upper and lower case alike')
    .option('-C, --context <int>', 'Also show this many lines before and after each match')
    .option('-a, --all', 'Also show earlier tasks, as --since, --until and --grep do')
    .option('--running', 'Leave out ended tasks; --tail counts the lines of each task')
    .option('--raw', 'Print the lines without the names of task and node')
    .option('--no-resolve', 'Show IDs in place of names')
    .option('--no-task-ids', "Leave the task's ID out of each line")
    .option('--no-trunc', 'Show long values in full');
  addLogFlags(command);
}
