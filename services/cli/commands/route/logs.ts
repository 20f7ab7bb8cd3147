/** `shoal route logs`: the access logs of routes, from all nodes. */
import type { IncomingMessage } from 'node:http';
import { formatFunctions } from '#lib/template/functions';
import { parseTemplate } from '#lib/template/parse';
import { renderTemplate } from '#lib/template/template';
import { shortId } from '#lib/text/human';
import { visible } from '#lib/text/visible';
import { parseOutcomeFilter } from '#model/edge/outcome-filter';
import type { RequestJson, RouteLogJson } from '#services/shared/api-types/edge';
import { linesOf } from '#services/shared/client/api';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { reopenStream } from '../../reopen.ts';
import { addRangeFlags, type LogFlags, rangeQuery } from '../logs.ts';

const path = '/shoal/v1/routes/logs';

interface RouteLogFlags extends LogFlags {
  readonly format?: string;
  readonly status: readonly string[];
  readonly slowerThan?: string;
}

/** Returns the text without spaces, so that it stays one field. */
function fieldOf(text: string): string {
  const encoded = text.replace(/[\s\p{Cc}]/gu, encodeURIComponent);
  return text === '' ? '-' : visible(encoded);
}

function textOf(request: RequestJson): string {
  const { Time, Node, Client, User, Method, Host, Path, Protocol, Task, TaskID } = request;
  const figures = [`${request.Status}`, `${request.Bytes}`, `${request.DurationMs}ms`];
  const task = Task.replace(TaskID, () => shortId(TaskID, false));
  const fields = [Time, Node, Client, User, Method, Host, Path, Protocol, ...figures, task];
  return fields.map(fieldOf).join(' ');
}

function rendererOf(format = ''): (request: RequestJson, line: string) => string {
  if (format === '') return textOf;
  if (format === 'json' || format === '{{json .}}') return (_, line) => line;
  const template = parseTemplate(format, formatFunctions);
  return (request) =>
    renderTemplate(template, {
      ...request,
      Node: visible(request.Node),
      User: visible(request.User),
    });
}

/** Yields the lines of the answer, and a last one with `Stopped` if the connection breaks. */
async function* linesUntilBreak(answer: IncomingMessage): AsyncGenerator<string> {
  try {
    yield* linesOf(answer);
  } catch {
    yield JSON.stringify({ Stopped: true } satisfies RouteLogJson);
  }
}

/** Throws for invalid values. */
function outcomeQuery(flags: RouteLogFlags): Record<string, string | undefined> {
  const { slowerThan } = flags;
  const status = flags.status.length === 0 ? undefined : flags.status.join();
  if (status === undefined && slowerThan === undefined) return {};
  parseOutcomeFilter(status, slowerThan);
  return { status, slowerThan };
}

async function logs(
  context: Context,
  host: string | undefined,
  flags: RouteLogFlags,
): Promise<void> {
  // An empty variable in a script must not select all hosts.
  if (host === '') throw new Error('the host is empty: name one, or leave it out for all routes');
  const render = rendererOf(flags.format);
  const startMs = context.nowMs();
  const query = { ...rangeQuery(flags, startMs), host, ...outcomeQuery(flags) };
  let lastMs: number | undefined;
  let answer = await context.client().open('GET', path, { query });
  for (;;) {
    let isStopped = false;
    for await (const line of linesUntilBreak(answer)) {
      const value: RouteLogJson = JSON.parse(line);
      if ('Warning' in value) context.note(`${visible(value.Warning)}\n`);
      else if ('Stopped' in value) isStopped = true;
      else {
        lastMs = Math.max(lastMs ?? 0, Date.parse(value.Time));
        context.print(`${render(value, line)}\n`);
      }
    }
    if (!isStopped) return;
    if (flags.follow !== true) throw new Error('the daemon stopped before the end of the log');
    lastMs ??= flags.tail === '0' ? startMs : undefined;
    const since = lastMs === undefined ? undefined : new Date(lastMs + 1).toISOString();
    context.note('The connection was lost. Resuming.\n');
    const rest = since === undefined ? query : { ...query, since, tail: 'all' };
    const advice = `Continue on any manager${since === undefined ? '' : ` with --since ${since}`}`;
    answer = await reopenStream(context, path, rest, advice);
  }
}

export function addRouteLogsCommand(route: ShoalCommand, context: Context): void {
  const command = route
    .command('logs')
    .summary('Show the requests of routes that have an access log')
    .description(
      'Show the requests of routes that have an access log (--route-log), from all nodes: time, ' +
        'node, client, user, method, host, path, protocol, status, bytes, duration and task.',
    )
    .argument('[host]')
    .examples(
      'shoal route logs -f -n 20 shop.example.com',
      'shoal route logs --since 1h --format json',
      'shoal route logs --since 1d --status 5xx --slower-than 1s',
    )
    .action((host: string | undefined, flags: RouteLogFlags) => logs(context, host, flags));
  addRangeFlags(command);
  command
    .listOption('--status <list>', 'Only requests with one of these codes or classes (404,5xx)')
    .option('--slower-than <duration>', 'Only requests that took longer than this (500ms, 2s)')
    .option('--format <string>', 'Print as "json" or through a template');
}
