/** `shoal node ls`, `ps` and `inspect`. */

import { capitalize } from '#lib/text/human';
import { compareNatural } from '#lib/text/natural';
import type { NodeJson, TaskJson } from '#services/shared/api-types/cluster';
import type { InfoJson } from '#services/shared/api-types/node';
import {
  markedVersion,
  newestVersion,
  versionOf,
} from '#services/shared/service-spec/engine-version';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { type Column, type FilterFlags, printList } from '../../output/list.ts';
import { renderNode } from '../../output/pretty-node.ts';
import { addInspect } from '../inspect.ts';
import { addPs, printTasksOf, type TaskFlags } from '../tasks.ts';
import { findNode } from './find.ts';

function managerStatus({ ManagerStatus, Spec, Status }: NodeJson): string {
  // A manager that has left keeps its role, but is down.
  const waits = Spec.Role === 'manager' && Status.State === 'ready';
  if (ManagerStatus === undefined) return waits ? 'Pending' : '';
  const { Leader, Reachability, CatchingUp } = ManagerStatus;
  if (Reachability === 'unreachable' && CatchingUp === true) return 'Behind';
  return Leader === true ? 'Leader' : capitalize(Reachability);
}

function conditions({ Status }: NodeJson): string {
  return [...new Set(Status.Conditions?.map(({ Summary }) => Summary))].join('; ');
}

function columns(self: string, nodes: readonly NodeJson[]): Column<NodeJson>[] {
  const newest = newestVersion(nodes);
  return [
    {
      name: 'ID',
      cell: ({ ID }) => ID,
      shown: ({ ID }) => (ID === self ? `${ID} *` : ID),
    },
    { name: 'Hostname', cell: (node) => node.Description.Hostname ?? '' },
    { name: 'Status', cell: (node) => capitalize(node.Status.State) },
    { name: 'Availability', cell: (n) => capitalize(n.Spec.Availability) },
    { name: 'ManagerStatus', cell: managerStatus },
    {
      name: 'EngineVersion',
      cell: versionOf,
      shown: (node) => markedVersion(versionOf(node), newest),
      brief: { head: 'VERSION', cell: (node) => markedVersion(versionOf(node), newest) },
    },
    {
      name: 'Conditions',
      cell: conditions,
      hidden: nodes.every((node) => conditions(node) === ''),
    },
    {
      name: 'Lacks',
      cell: ({ Description }) => (Description.Lacks ?? []).join('; '),
      hidden: true,
    },
    { name: 'Self', cell: ({ ID }) => ID === self, hidden: true },
  ];
}

async function list(context: Context, flags: FilterFlags): Promise<void> {
  const client = context.client();
  const nodes = await client.list<NodeJson>('/nodes', flags.filter);
  const self = flags.quiet === true ? '' : (await client.get<InfoJson>('/info')).Swarm.NodeID;
  const sorted = nodes.sort((a, b) =>
    compareNatural(a.Description.Hostname ?? '', b.Description.Hostname ?? ''),
  );
  printList(context, sorted, columns(self, nodes), ({ ID }) => ID, flags);
}

async function ps(context: Context, names: readonly string[], flags: TaskFlags): Promise<void> {
  await printTasksOf(context, names.length === 0 ? ['self'] : names, flags, async (name) => {
    const { ID } = await findNode(context, name);
    return context.client().list<TaskJson>('/tasks', [`node=${ID}`, ...(flags.filter ?? [])]);
  });
}

export function addShowCommands(node: ShoalCommand, context: Context): void {
  node
    .command('ls')
    .description('List nodes with their status and availability')
    .option('-q, --quiet', 'Print only IDs')
    .listOption(
      '-f, --filter <filter>',
      'Show only matches (id, label, node.label, membership, name, role)',
    )
    .option('--format <string>', 'Print as "table", as "json" or through a template')
    .examples('shoal node ls --filter role=manager')
    .action((flags) => list(context, flags));
  addPs(node, 'desired-state, id, name')
    .description('Show which tasks are on the given nodes, or on this one')
    .argument('[node...]')
    .examples('shoal node ps', 'shoal node ps --filter desired-state=running worker1')
    .action((names: string[], flags: TaskFlags) => ps(context, names, flags));
  addInspect(node, context, (name) => findNode(context, name), renderNode)
    .description('Show the settings and state of nodes')
    .argument('<node...>', 'ID or hostname, or "self" for this node')
    .examples('shoal node inspect --pretty self');
}
