/** `shoal route`: shows the routes of the services, and the swarm's authority for them. */

import type { Command } from 'commander';
import { ellipsis } from '#lib/text/human';
import { humanDuration } from '#lib/text/human-duration';
import { visible } from '#lib/text/visible';
import type { RouteAuthorityJson, RouteJson, RoutesJson } from '#services/shared/api-types/edge';
import { filtersParameter } from '#services/shared/client/api';
import {
  issuerText,
  nodeProblems,
  optionsText,
  rateText,
  routeName,
  totalTraffic,
} from '#services/shared/service-spec/route-text';
import { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { formatOption } from '../../output/format-option.ts';
import { type Column, type FilterFlags, printList } from '../../output/list.ts';
import { addFallbackCommand } from './fallback.ts';
import { addRouteLogsCommand } from './logs.ts';
import { addMoveCommand } from './move.ts';
import type { SuggestFlags } from './suggest.ts';

/** Keeps a row on one line of a wide terminal. */
const errorCharsMax = 50;

function expiryText({ Certificate }: RouteJson, nowMs: number): string {
  if (Certificate === undefined) return '';
  const leftMs = Date.parse(Certificate.NotAfter) - nowMs;
  const time = humanDuration(Math.abs(leftMs)).toLowerCase();
  return leftMs > 0 ? `in ${time}` : `${time} ago`;
}

function columnsAt(
  nowMs: number,
  trunc: boolean,
  hasOptions: boolean,
): readonly Column<RouteJson>[] {
  const hidden = true;
  return [
    { name: 'Route', cell: routeName },
    { name: 'Service', cell: ({ ServiceName }) => ServiceName },
    { name: 'Port', cell: ({ Port }) => String(Port) },
    {
      name: 'Backends',
      cell: ({ ReadyBackends, DesiredBackends }) => `${ReadyBackends}/${DesiredBackends}`,
    },
    { name: 'Certificate', cell: issuerText },
    {
      name: 'Expires',
      cell: ({ Certificate }) => Certificate?.NotAfter ?? '',
      shown: (route) => (trunc ? expiryText(route, nowMs) : (route.Certificate?.NotAfter ?? '')),
    },
    { name: 'Options', cell: optionsText, hidden: !hasOptions },
    {
      name: 'Error',
      cell: (route) => route.Error ?? '',
      shown: (route) => (trunc ? ellipsis(route.Error ?? '', errorCharsMax) : (route.Error ?? '')),
      fitted: (route) => route.Error ?? '',
    },
    { name: 'Host', cell: ({ Host }) => Host, hidden },
    { name: 'Path', cell: ({ Path }) => Path, hidden },
    { name: 'Stack', cell: ({ Stack }) => Stack, hidden },
    {
      head: 'REQUESTS/S',
      name: 'Requests',
      cell: (route) => rateText(totalTraffic(route).RequestsPerSecond),
      hidden,
    },
    {
      head: 'ERRORS/S',
      name: 'Errors',
      cell: (route) => rateText(totalTraffic(route).ErrorsPerSecond),
      hidden,
    },
  ];
}

/** The errors that the table has cut off, each once. The cause is often at the end of one. */
function cutErrors(routes: readonly RouteJson[]): string[] {
  const cut = routes.filter(({ Error: error = '' }) => error.length > errorCharsMax);
  return [...Map.groupBy(cut, (route) => route.Error)].map(([error, own]) => {
    const [first, ...others] = own.map(routeName);
    return `${first}${others.length === 0 ? '' : ` and ${others.length} more`}: ${error}`;
  });
}

async function list(context: Context, flags: FilterFlags): Promise<void> {
  const { Routes, Nodes } = await context
    .client()
    .get<RoutesJson>('/shoal/v1/routes', { filters: filtersParameter(flags.filter) });
  const hasOptions = Routes.some((route) => optionsText(route) !== '');
  const columns = columnsAt(context.nowMs(), flags.trunc === true, hasOptions);
  printList(context, Routes, columns, ({ Host, Path }) => Host + Path, flags);
  if (flags.quiet === true) return;
  const isCut = flags.trunc && (flags.format ?? 'table') === 'table';
  const errors = isCut ? cutErrors(Routes) : [];
  const isNew = (problem: string): boolean => !errors.some((error) => error.includes(problem));
  const ofNodes = nodeProblems(Nodes.filter(({ Problem = '' }) => isNew(Problem)));
  for (const note of [...errors, ...ofNodes]) context.note(`${visible(note)}\n`);
}

async function printAuthority(context: Context, flags: { readonly renew?: true }): Promise<void> {
  const client = context.client();
  const { Certificate } = flags.renew
    ? await client.post<RouteAuthorityJson>('/shoal/v1/routes/ca/renew')
    : await client.get<RouteAuthorityJson>('/shoal/v1/routes/ca');
  context.print(`${Certificate.trimEnd()}\n`);
}

export function routeCommand(context: Context): Command {
  const route = new ShoalCommand('route').description('Show the HTTPS routes of the services');
  route
    .command('ls')
    .description('List routes with their backends, certificates and errors')
    .option('-q, --quiet', 'Print only hosts and paths')
    .listOption('-f, --filter <filter>', 'Show only matches (error, host, issuer, service, stack)')
    .option('--format <string>', 'Print as "table", as "json" or through a template')
    .option('--no-trunc', 'Show long values in full')
    .examples('shoal route ls', 'shoal route ls --filter error=true --no-trunc')
    .action((flags: FilterFlags) => list(context, flags));
  route
    .command('ca')
    .summary("Print the root certificate of the swarm's authority for routes")
    .description(
      "Print the root certificate of the swarm's authority for routes. It signs private " +
        'names, and all names until "swarm update --acme-email" is set.',
    )
    .option('--renew', 'Renew it first, for 20 years. Clients accept the former one until it ends')
    .examples('shoal route ca > routes-ca.pem', 'shoal route ca --renew > routes-ca.pem')
    .action((flags: { readonly renew?: true }) => printAuthority(context, flags));
  addRouteLogsCommand(route, context);
  addMoveCommand(route, context);
  route
    .command('suggest')
    .summary("Print the labels that replace Traefik's")
    .description(
      "Print the labels that replace Traefik's on the services of a stack, or on all, and name " +
        'what has no equivalent. It changes nothing. A service gets no route if that could lose ' +
        'a protection.',
    )
    .argument('[stack]', 'Name of a stack')
    .listOption(
      '--traefik-config <file>',
      'A static or dynamic configuration file of Traefik, in YAML',
    )
    .addOption(formatOption('Print as text, or as one line of JSON for each service'))
    .examples('shoal route suggest shop', 'shoal route suggest --traefik-config traefik.yml')
    .action(async (stack: string | undefined, flags: SuggestFlags) =>
      (await import('./suggest.ts')).suggest(context, stack, flags),
    );
  addFallbackCommand(route, context);
  return route;
}
