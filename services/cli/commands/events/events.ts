/** `shoal events`: prints events of the swarm and this node as they happen. */

import type { Command } from 'commander';
import { formatFunctions, show } from '#lib/template/functions';
import { parseTemplate } from '#lib/template/parse';
import { renderTemplate } from '#lib/template/template';
import { visible } from '#lib/text/visible';
import { nsPerMs, nsPerSecond } from '#lib/time-units';
import type { EventJson } from '#services/shared/api-types/cluster';
import { filtersParameter } from '#services/shared/client/api';
import { parseTimeFlag } from '#services/shared/parse/timestamp';
import { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { archivedEvents } from './archived.ts';
import { followEvents } from './follow.ts';

/** Reads the nanoseconds from the text: a JavaScript number would lose the last digits. */
function nanosOf(line: string): bigint {
  return BigInt(/"timeNano"\s*:\s*(\d+)/.exec(line)?.[1] ?? '0');
}

/** `offsetMinutes` is the offset of the user's time zone from UTC. */
export function timeText(nanos: bigint, offsetMinutes: number): string {
  const localMs = Number(nanos / BigInt(nsPerMs)) + offsetMinutes * 60_000;
  const seconds = new Date(localMs).toISOString().slice(0, 19);
  const fraction = String(nanos % BigInt(nsPerSecond)).padStart(9, '0');
  if (offsetMinutes === 0) return `${seconds}.${fraction}Z`;
  const total = Math.abs(offsetMinutes);
  const two = (value: number): string => String(value).padStart(2, '0');
  const sign = offsetMinutes < 0 ? '-' : '+';
  return `${seconds}.${fraction}${sign}${two(Math.floor(total / 60))}:${two(total % 60)}`;
}

/** Renders one event as docker does. */
function renderEvent(line: string, offsetMinutes: number, showsActor: boolean): string {
  const { Type, Action, Actor, by }: EventJson = JSON.parse(line);
  const attributes = Object.entries(Actor.Attributes ?? {}).sort(([a], [b]) => (a < b ? -1 : 1));
  const list = attributes.map(([key, value]) => `${key}=${value}`).join(', ');
  const time = timeText(nanosOf(line), offsetMinutes);
  const text = `${time} ${Type} ${Action} ${Actor.ID}${list === '' ? '' : ` (${list})`}`;
  // A line feed in a label must not look like another event.
  return `${visible(showsActor && by !== undefined ? `${text} by ${by}` : text)}\n`;
}

/** Templates use the field names of docker's Go struct. */
function templateFields(line: string): Record<string, unknown> {
  const event: EventJson = JSON.parse(line);
  return {
    Type: event.Type,
    Action: event.Action,
    Actor: event.Actor,
    Scope: event.scope ?? '',
    Cursor: event.cursor ?? '',
    By: event.by ?? '',
    Stack: event.stack ?? '',
    Time: event.time,
    TimeNano: show(nanosOf(line)),
  };
}

/** Scripts act on each line, so task events and actors need a flag that docker does not have. */
function showsAll({ all, after, archive, audit, node }: EventFlags): boolean {
  return (all ?? after ?? archive ?? audit ?? node[0]) !== undefined;
}

function rendererOf(flags: EventFlags, offsetMinutes: number): (line: string) => string {
  const { format = '' } = flags;
  if (format === '') return (line) => renderEvent(line, offsetMinutes, showsAll(flags));
  if (format === 'json' || format === '{{json .}}') return (line) => `${line}\n`;
  const template = parseTemplate(format, formatFunctions);
  return (line) => `${renderTemplate(template, templateFields(line))}\n`;
}

interface EventFlags {
  readonly filter: readonly string[];
  readonly since?: string;
  readonly until?: string;
  readonly all?: boolean;
  readonly after?: string;
  readonly archive?: boolean;
  readonly audit?: boolean;
  readonly node: readonly string[];
  readonly format?: string;
}

async function events(context: Context, flags: EventFlags): Promise<void> {
  // An empty variable in a script must not skip the events since its last run.
  if (flags.after === '') throw new Error('--after is empty: give a cursor, "oldest" or "now"');
  if (flags.archive === true && flags.after !== undefined) {
    throw new Error('--archive takes no cursor: use --since instead of --after');
  }
  const now = context.nowMs();
  const timeOf = (text: string | undefined): string | undefined =>
    text === undefined ? undefined : parseTimeFlag(text, now);
  const render = rendererOf(flags, -new Date(now).getTimezoneOffset());
  const query = {
    filters: filtersParameter(flags.filter),
    since: timeOf(flags.since),
    until: timeOf(flags.until),
    after: flags.after ?? (flags.audit === true ? 'oldest' : undefined),
    audit: flags.audit === true ? '1' : undefined,
    nodes: flags.node.join() || undefined,
  };
  const { after: _, nodes, ...selection } = query;
  const lines =
    flags.archive === true
      ? archivedEvents(context, selection, nodes?.split(',') ?? [])
      : followEvents(context, { ...query, all: showsAll(flags) ? '1' : '0' });
  for await (const line of lines) context.print(render(line));
}

export function eventsCommand(context: Context): Command {
  return new ShoalCommand('events')
    .description('Show what happens in the swarm and on this node, as it happens')
    .listOption('-f, --filter <filter>', 'Show only matches (type, service, stack, by, ...)')
    .option('--since <string>', 'Show events since a timestamp or relative time (10m, 3d)')
    .option('--until <string>', 'Stop at a timestamp or relative time (10m, 3d)')
    .option('-a, --all', 'Also show task, role and cluster events, and who caused each')
    .option('--after <cursor>', 'Continue after the event with this cursor, or after "oldest"')
    .option('--archive', 'Show past events of the swarm and all nodes from NATS, and end')
    .option('--audit', 'Show who did what, from the oldest kept record')
    .listOption('--node <node>', 'Show container and image events of a node, or of "all"')
    .option('--format <string>', 'Print as "json" or through a template')
    .examples(
      'shoal events --since 10m --filter type=service',
      'shoal events --audit --until 0s',
      'shoal events --node all --filter event=oom',
    )
    .action((flags: EventFlags) => events(context, flags));
}
