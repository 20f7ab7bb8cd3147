/** `shoal alert`: what the receiver was told, a test of it, and mutes. */
import type { Command } from 'commander';
import { Exit } from '#lib/process/exit';
import { parseDurationWith } from '#lib/text/duration';
import { humanDuration } from '#lib/text/human-duration';
import { visible } from '#lib/text/visible';
import type {
  AlertDestinationJson,
  AlertDestinationsJson,
  AlertJson,
  AlertMuteJson,
  AlertsJson,
} from '#services/shared/api-types/alerts';
import { ShoalCommand } from '../command.ts';
import type { Context } from '../context.ts';
import { type FormatFlags, formatOption } from '../output/format-option.ts';
import { type Column, printList } from '../output/list.ts';
import { problemText } from './status/render.ts';

const dayNs = 86_400e9;
const scopeHelp = 'node=NAME, service=NAME, stack=NAME or all';

function span(ms: number): string {
  return humanDuration(ms).toLowerCase();
}

function nameOf({ Secret, Format }: AlertDestinationJson): string {
  return `secret ${Secret}${Format ? ` (${Format})` : ''}`;
}

function summary({ Receiver, Heartbeat, DeliveredAt, Mutes }: AlertsJson, nowMs: number): string[] {
  const age = (time = ''): string => span(nowMs - Date.parse(time));
  const state = (one: AlertDestinationJson, otherwise: string): string =>
    nameOf(one) + (one.Error ? `, FAILING for ${age(one.FailingSince)}: ${one.Error}` : otherwise);
  const last = DeliveredAt ? `, last message ${age(DeliveredAt)} ago` : ', no message yet';
  return [
    `Receiver:   ${Receiver ? state(Receiver, last) : 'none; see "shoal alert --help"'}`,
    `Heartbeat:  ${Heartbeat ? state(Heartbeat, '') : 'none'}`,
    ...Mutes.map(
      ({ Scope, Until }) => `Muted:      ${Scope} for ${span(Date.parse(Until) - nowMs)}`,
    ),
  ];
}

async function list(context: Context, { format }: FormatFlags): Promise<void> {
  const found = await context.client().get<AlertsJson>('/shoal/v1/alerts');
  if (format === 'json') return context.print(`${JSON.stringify(found)}\n`);
  const nowMs = context.nowMs();
  context.print(`${summary(found, nowMs).map(visible).join('\n')}\n\n`);
  if (found.Alerts.length === 0) return context.print('No problems.\n');
  const columns: readonly Column<AlertJson>[] = [
    { name: 'State', cell: ({ State }) => State },
    { name: 'Severity', cell: ({ Severity }) => Severity },
    { name: 'For', cell: ({ Since = '' }) => span(nowMs - Date.parse(Since)) },
    { name: 'Problem', cell: problemText },
  ];
  printList(context, found.Alerts, columns, ({ ID }) => ID, {});
}

async function test(context: Context): Promise<void> {
  const found = await context.client().post<AlertDestinationsJson>('/shoal/v1/alerts/test');
  const rows = [
    ['test message', found.Receiver],
    ['heartbeat', found.Heartbeat],
  ] as const;
  for (const [what, one] of rows) {
    if (one === null) continue;
    const target = `the URL in ${nameOf(one)}`;
    if (one.Error === undefined) context.print(`Sent a ${what} to ${target}.\n`);
    else context.note(`Error: cannot send a ${what} to ${target}: ${visible(one.Error)}\n`);
  }
  if (rows.some(([, one]) => one?.Error !== undefined)) throw new Exit(1);
}

async function mute(context: Context, Scope: string, flags: { for: string }): Promise<void> {
  const body = { Scope, Seconds: Math.round(parseDurationWith(flags.for, { d: dayNs }) / 1e9) };
  const made = await context.client().post<AlertMuteJson>('/shoal/v1/alerts/mute', { body });
  context.print(`Muted ${visible(made.Scope)} until ${made.Until.replace(/\.\d+/, '')}.\n`);
}

async function unmute(context: Context, Scope: string): Promise<void> {
  await context.client().post('/shoal/v1/alerts/unmute', { body: { Scope } });
  context.print(`Unmuted ${visible(Scope)}.\n`);
}

export function alertCommand(context: Context): Command {
  const alert = new ShoalCommand('alert')
    .description('Manage the messages that the swarm sends about its problems')
    .examples(
      'shoal secret create ops-hook url.txt',
      'shoal swarm update --alert-secret ops-hook --alert-format slack',
      'shoal alert test',
    );
  alert
    .command('ls')
    .alias('list')
    .description('Show the receiver, the mutes, and which problems were announced')
    .addOption(formatOption('How to print the list; JSON is one line'))
    .examples('shoal alert ls')
    .action((flags: FormatFlags) => list(context, flags));
  alert
    .command('test')
    .description('Let the leader send a test message and a heartbeat')
    .examples('shoal alert test')
    .action(() => test(context));
  alert
    .command('mute')
    .description('Announce no new problems for a while')
    .argument('[scope]', scopeHelp, 'all')
    .option('--for <duration>', 'How long, at most 30d', '1h')
    .examples('shoal alert mute --for 2h node=w3', 'shoal alert mute --for 30m')
    .action((scope: string, flags: { for: string }) => mute(context, scope, flags));
  alert
    .command('unmute')
    .description('End a mute early')
    .argument('[scope]', scopeHelp, 'all')
    .examples('shoal alert unmute node=w3')
    .action((scope: string) => unmute(context, scope));
  return alert;
}
