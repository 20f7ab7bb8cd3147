/** `shoal ps`, `logs` and `port`: the containers of this node, their output and their ports. */

import type { Command } from 'commander';
import { ellipsis, labelsText, secondsAgo, shortId } from '#lib/text/human';
import type { ContainerJson, ContainerSummaryJson } from '#services/shared/api-types/node';
import { filtersParameter, path } from '#services/shared/client/api';
import { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { type Column, type FilterFlags, printList } from '../../output/list.ts';
import { addLogFlags, type LogFlags, logQuery, printLogs } from '../logs.ts';
import { imageOf } from '../tasks.ts';
import { hintAtService } from './service-hint.ts';

const commandCharsMax = 20;

function portText({
  IP,
  PrivatePort,
  PublicPort,
  Type,
}: ContainerSummaryJson['Ports'][number]): string {
  const from = PublicPort === undefined ? '' : `${IP ? `${IP}:` : ''}${PublicPort}->`;
  return `${from}${PrivatePort}/${Type}`;
}

function containerColumns(nowMs: number, full: boolean): Column<ContainerSummaryJson>[] {
  const cut = (text: string): string => (full ? text : ellipsis(text, commandCharsMax));
  return [
    { head: 'CONTAINER ID', name: 'ID', cell: ({ Id }) => shortId(Id, full) },
    { name: 'Image', cell: ({ Image }) => (full ? Image : imageOf(Image)) },
    { name: 'Command', cell: ({ Command }) => `"${cut(Command)}"`, brief: false },
    {
      head: 'CREATED',
      name: 'RunningFor',
      cell: ({ Created }) => secondsAgo(nowMs, Created),
      brief: false,
    },
    { name: 'Status', cell: ({ Status }) => Status },
    { name: 'Ports', cell: ({ Ports }) => (Ports ?? []).map(portText).join(', ') },
    { name: 'Names', cell: (c) => c.Names.map((n) => n.slice(1)).join(',') },
    { name: 'State', cell: ({ State }) => State, hidden: true },
    { name: 'Labels', cell: ({ Labels }) => labelsText(Labels), hidden: true },
  ];
}

interface PsFlags extends FilterFlags {
  readonly all?: boolean;
  readonly last?: string;
  readonly latest?: boolean;
}

async function ps(context: Context, flags: PsFlags): Promise<void> {
  const query = {
    all: flags.all,
    limit: flags.latest === true ? '1' : flags.last,
    filters: filtersParameter(flags.filter),
  };
  const containers = await context.client().get<ContainerSummaryJson[]>('/containers/json', query);
  const full = flags.trunc === false;
  const columns = containerColumns(context.nowMs(), full);
  printList(context, containers, columns, ({ Id }) => shortId(Id, full), flags);
}

async function logs(context: Context, name: string, flags: LogFlags): Promise<void> {
  const query = logQuery(flags, context.nowMs());
  await printLogs(context, path`/containers/${name}/logs`, query).catch(
    hintAtService(context, 'logs', name),
  );
}

async function port(context: Context, name: string, wanted: string | undefined): Promise<void> {
  const { NetworkSettings } = await context
    .client()
    .get<ContainerJson>(path`/containers/${name}/json`);
  const lines = Object.entries(NetworkSettings.Ports ?? {})
    .filter(([key]) => wanted === undefined || key === wanted || key === `${wanted}/tcp`)
    .flatMap(([key, bindings]) =>
      (bindings ?? []).map(({ HostIp: ip, HostPort }) => {
        const address = `${ip.includes(':') ? `[${ip}]` : ip}:${HostPort}\n`;
        return wanted === undefined ? `${key} -> ${address}` : address;
      }),
    );
  if (wanted !== undefined && lines.length === 0) {
    throw new Error(`container ${name} does not publish port ${wanted}`);
  }
  context.print(lines.join(''));
}

export function containerCommands(context: Context): Command[] {
  const list = new ShoalCommand('ps')
    .description('List containers')
    .option('-a, --all', 'Include containers that do not run')
    .listOption('-f, --filter <filter>', 'Show only matches (ancestor, id, label, name, status)')
    .option('-n, --last <int>', 'Only this many of the newest containers, running or not')
    .option('-l, --latest', 'Only the newest container, running or not')
    .option('--no-trunc', 'Show long values in full')
    .option('-q, --quiet', 'Print only IDs')
    .option('--format <string>', 'Print as "table", as "json" or through a template')
    .examples('shoal ps --all --filter name=web')
    .action((flags: PsFlags) => ps(context, flags));
  const output = new ShoalCommand('logs')
    .description('Show what a container has logged')
    .argument('<container>')
    .examples('shoal logs --follow --tail 100 web')
    .action((name: string, flags: LogFlags) => logs(context, name, flags));
  addLogFlags(output);
  const ports = new ShoalCommand('port')
    .description("Show where a container's ports are published")
    .argument('<container>')
    .argument('[port[/protocol]]')
    .examples('shoal port web 80')
    .action((name: string, wanted: string | undefined) => port(context, name, wanted));
  return [list, output, ports];
}
