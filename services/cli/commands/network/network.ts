/** `shoal network`: manages the networks of the swarm and checks them on every node. */

import { type Command, Option } from 'commander';
import { labelsText, shortId } from '#lib/text/human';
import { compareNatural } from '#lib/text/natural';
import type { VerifyJson } from '#services/shared/api-types/cluster';
import type { NetworkJson } from '#services/shared/api-types/node';
import { filtersParameter, hasStatus, path } from '#services/shared/client/api';
import { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { type Column, type FilterFlags, printList } from '../../output/list.ts';
import { confirms } from '../../terminal/ask.ts';
import { forEachName } from '../each.ts';
import type { PruneFlags } from '../image/prune.ts';
import { type InspectFlags, inspectNames } from '../inspect.ts';
import { addConnectCommands } from './connect.ts';
import { type CreateFlags, networkBody } from './create.ts';
import { complaintOf, printVerification } from './verify.ts';

function columns(full: boolean): Column<NetworkJson>[] {
  return [
    { head: 'NETWORK ID', name: 'ID', cell: ({ Id }) => shortId(Id, full) },
    { name: 'Name', cell: ({ Name }) => Name },
    { name: 'Driver', cell: ({ Driver }) => Driver },
    { name: 'Scope', cell: ({ Scope }) => Scope },
    { name: 'IPv6', cell: ({ EnableIPv6 }) => String(EnableIPv6), hidden: true },
    { name: 'Internal', cell: ({ Internal }) => String(Internal), hidden: true },
    { name: 'Labels', cell: ({ Labels }) => labelsText(Labels), hidden: true },
    { name: 'CreatedAt', cell: ({ Created }) => Created, hidden: true },
  ];
}

async function list(context: Context, flags: FilterFlags): Promise<void> {
  const networks = await context.client().list<NetworkJson>('/networks', flags.filter);
  const sorted = networks.sort((a, b) => compareNatural(a.Name, b.Name));
  const full = !flags.trunc;
  printList(context, sorted, columns(full), ({ Id }) => shortId(Id, full), flags);
}

async function create(context: Context, name: string, flags: CreateFlags): Promise<void> {
  const body = networkBody(name, flags);
  const answer = await context
    .client()
    .post<{ Id: string; Warning?: string }>('/networks/create', { body });
  if (answer.Warning !== undefined && answer.Warning !== '') context.note(`${answer.Warning}\n`);
  context.print(`${answer.Id}\n`);
}

async function remove(
  context: Context,
  names: readonly string[],
  flags: { readonly force?: boolean },
): Promise<void> {
  await forEachName(names, async (name) => {
    try {
      await context.client().delete(path`/networks/${name}`);
    } catch (error) {
      if (!hasStatus(error, 404) || flags.force !== true) throw error;
      return;
    }
    context.print(`${name}\n`);
  });
}

async function prune(context: Context, flags: PruneFlags): Promise<void> {
  const warning = 'This will remove all networks of the swarm that no service uses.';
  if (flags.force !== true && !(await confirms(context, warning))) return;
  const answer = await context
    .client()
    .post<{ NetworksDeleted?: readonly string[] | null }>('/networks/prune', {
      query: { filters: filtersParameter(flags.filter) },
    });
  const names = answer.NetworksDeleted ?? [];
  if (names.length > 0) context.print(`Deleted Networks:\n${names.join('\n')}\n`);
}

async function verify(
  context: Context,
  name: string | undefined,
  flags: { readonly format?: string },
): Promise<void> {
  const report = await context
    .client()
    .get<VerifyJson>('/shoal/v1/networks/verify', { network: name });
  if (flags.format === 'json') context.print(`${JSON.stringify(report)}\n`);
  else printVerification(context, report);
  const complaint = complaintOf(report);
  if (complaint !== undefined) throw new Error(complaint);
}

function createCommand(context: Context): Command {
  return new ShoalCommand('create')
    .description('Create a network')
    .argument('<name>')
    .option('-d, --driver <string>', 'Network driver (overlay, macvlan, bridge)', 'overlay')
    .listOption('-o, --opt <map>', 'Driver options (overlay: encrypted; macvlan: parent=)')
    .listOption('--label <list>', 'Set a label on the network (KEY=VALUE)')
    .option('--attachable', 'Let standalone containers connect too')
    .option('--internal', 'Give the network no way out')
    .option('--ingress', 'Make this the network that carries published ports')
    .addOption(new Option('--scope <string>', 'Scope of the network').choices(['local', 'swarm']))
    .optionsGroup('Address options:')
    .listOption('--subnet <list>', 'Addresses of the network (10.1.0.0/24)')
    .listOption('--gateway <list>', 'Gateway of a subnet')
    .listOption('--ip-range <list>', 'Part of a subnet that containers get their addresses from')
    .listOption('--aux-address <map>', 'Addresses not to allocate (name=ip)')
    .option('--ipv6', 'Enable IPv6 networking')
    .option(
      '--ipam-driver <string>',
      'What assigns the addresses; only "default" exists',
      'default',
    )
    .listOption('--ipam-opt <map>', 'No effect: only stored with the network')
    .examples(
      'shoal network create --attachable --opt encrypted backend',
      'shoal network create --subnet 10.20.0.0/16 --gateway 10.20.0.1 backend',
    )
    .action((name: string, flags: CreateFlags) => create(context, name, flags));
}

export function networkCommand(context: Context): Command {
  const network = new ShoalCommand('network').description('Manage the networks of the swarm');
  network.addCommand(createCommand(context));
  network
    .command('ls')
    .alias('list')
    .description('List networks')
    .option('-q, --quiet', 'Print only IDs')
    .option('--no-trunc', 'Show long values in full')
    .listOption('-f, --filter <filter>', 'Show only matches (driver, id, label, name, scope, type)')
    .option('--format <string>', 'Print as "table", as "json" or through a template')
    .examples('shoal network ls --filter driver=overlay')
    .action((flags: FilterFlags) => list(context, flags));
  network
    .command('inspect')
    .description('Show the settings and state of networks')
    .argument('<network...>')
    .option('-f, --format <string>', 'Print as "json" or through a template')
    .option('-v, --verbose', 'Include services, tasks and nodes')
    .examples('shoal network inspect --verbose backend')
    .action((names: string[], flags: InspectFlags & { verbose?: boolean }) => {
      const query = flags.verbose === true ? { verbose: 'true' } : {};
      return inspectNames(context, names, flags, (name) =>
        context.client().get(path`/networks/${name}`, query),
      );
    });
  network
    .command('rm')
    .alias('remove')
    .description('Remove networks')
    .argument('<network...>')
    .option('-f, --force', 'Ignore networks that are not found')
    .examples('shoal network rm backend')
    .action((names: string[], flags: { force?: boolean }) => remove(context, names, flags));
  network
    .command('prune')
    .description('Remove the networks that nothing uses')
    .option('-f, --force', 'Go ahead without asking')
    .listOption('--filter <filter>', 'Select networks (label, label!, until)')
    .examples('shoal network prune --filter until=24h')
    .action((flags: PruneFlags) => prune(context, flags));
  addConnectCommands(network, context);
  network
    .command('verify')
    .summary('Check the networks on every node')
    .description(
      'Compare the kernel of every node with its network tables, repair what differs, and probe the ' +
        'MTU between the nodes. Exits with code 1 if a problem remains.',
    )
    .argument('[network]')
    .option('--format <string>', 'Print as "json"')
    .examples('shoal network verify backend')
    .action((name: string | undefined, flags: { format?: string }) => verify(context, name, flags));
  return network;
}
