/** `shoal node`: shows and changes the nodes of the swarm. */

import { type Command, Option } from 'commander';
import { capitalize } from '#lib/text/human';
import { compareNatural } from '#lib/text/natural';
import { parsePairs } from '#lib/text/units';
import { warningText } from '#lib/text/warning';
import type { Finding } from '#model/base/finding';
import type { NodeJson, TaskJson } from '#services/shared/api-types/cluster';
import type { InfoJson } from '#services/shared/api-types/node';
import { path } from '#services/shared/client/api';
import {
  markedVersion,
  newestVersion,
  versionOf,
} from '#services/shared/service-spec/engine-version';
import type { ConsentFlags } from '#services/workflows/deploy/gate';
import { leftFiles } from '#services/workflows/drain/left-files';
import { saveSpec } from '#services/workflows/drain/save-spec';
import { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { type Column, type FilterFlags, printList } from '../../output/list.ts';
import { renderNode } from '../../output/pretty-node.ts';
import { requireConsent } from '../../terminal/consent.ts';
import { changeEach, forEachName } from '../each.ts';
import { addInspect } from '../inspect.ts';
import { availabilityOption } from '../swarm.ts';
import { addPs, printTasksOf, type TaskFlags } from '../tasks.ts';
import { addCommand } from './add.ts';
import { addDrain } from './drain.ts';
import { findNode } from './find.ts';
import { warnOfWaits } from './plain-drain.ts';
import { roleFindings } from './role-change.ts';
import { addReboot, addUpgrade } from './upkeep.ts';

function managerStatus({ ManagerStatus, Spec, Status }: NodeJson): string {
  // A manager that has left keeps its role, but is down.
  const waits = Spec.Role === 'manager' && Status.State === 'ready';
  if (ManagerStatus === undefined) return waits ? 'Pending' : '';
  return ManagerStatus.Leader === true ? 'Leader' : capitalize(ManagerStatus.Reachability);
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

interface UpdateFlags {
  readonly role?: string;
  readonly availability?: string;
  readonly labelAdd: readonly string[];
  readonly labelRm: readonly string[];
  readonly yes?: boolean;
}

async function update(context: Context, name: string, flags: UpdateFlags): Promise<void> {
  const node = await findNode(context, name);
  const labels = { ...node.Spec.Labels, ...parsePairs(flags.labelAdd) };
  for (const label of flags.labelRm) {
    if (!(label in labels)) throw new Error(`key ${label} doesn't exist in node's labels`);
    delete labels[label];
  }
  const spec = {
    ...node.Spec,
    Labels: labels,
    Role: flags.role ?? node.Spec.Role,
    Availability: flags.availability ?? node.Spec.Availability,
  };
  const drains = flags.availability === 'drain';
  await requireConsent(context, flags, [
    ...(drains ? await leftFiles(context.client(), node.ID, 'plain') : []),
    ...(await roleFindings(context, node, spec.Role)),
  ]);
  const change = (): Promise<void> => saveSpec(context.client(), node, spec);
  await (drains ? warnOfWaits(context, node, change) : change());
  context.print(`${name}\n`);
}

async function setRole(
  context: Context,
  names: readonly string[],
  role: string,
  flags: ConsentFlags,
): Promise<void> {
  const done = role === 'manager' ? 'promoted to a manager' : 'demoted';
  const findings: Finding[] = [];
  const unknown = new Map<string, unknown>();
  for (const name of new Set(names)) {
    const node = await findNode(context, name).catch((error) => void unknown.set(name, error));
    if (node !== undefined) findings.push(...(await roleFindings(context, node, role)));
  }
  await requireConsent(context, flags, findings);
  await forEachName(names, async (name) => {
    if (unknown.has(name)) throw unknown.get(name);
    const node = await findNode(context, name);
    if (role === 'manager' && node.Spec.Role === role && node.ManagerStatus === undefined) {
      context.print(`Node ${name} waits to become a manager: "shoal status" says why.\n`);
      return;
    }
    if (node.Spec.Role === role) {
      context.print(`Node ${name} is already a ${role}.\n`);
      return;
    }
    await saveSpec(context.client(), node, { ...node.Spec, Role: role });
    context.print(`Node ${name} ${done} in the swarm.\n`);
  });
}

async function remove(context: Context, name: string, force: boolean | undefined): Promise<void> {
  const answer = await context
    .client()
    .delete<{ Warnings?: string[] } | undefined>(path`/nodes/${name}`, { force });
  for (const warning of answer?.Warnings ?? []) context.note(warningText(warning));
}

async function ps(context: Context, names: readonly string[], flags: TaskFlags): Promise<void> {
  await printTasksOf(context, names.length === 0 ? ['self'] : names, flags, async (name) => {
    const { ID } = await findNode(context, name);
    return context.client().list<TaskJson>('/tasks', [`node=${ID}`, ...(flags.filter ?? [])]);
  });
}

export function nodeCommand(context: Context): Command {
  const node = new ShoalCommand('node').description('Manage the nodes of the swarm');
  addLooking(node, context);
  addChanging(node, context);
  addDrain(node, context);
  node.addCommand(addCommand(context));
  addUpgrade(node, context);
  addReboot(node, context);
  return node;
}

function addLooking(node: ShoalCommand, context: Context): void {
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

function addChanging(node: ShoalCommand, context: Context): void {
  node
    .command('update')
    .description('Change the availability, role or labels of a node')
    .argument('<node>')
    .addOption(new Option('--role <string>', 'New role').choices(['worker', 'manager']))
    .addOption(availabilityOption())
    .listOption('--label-add <list>', 'Set a label on the node (KEY=VALUE)')
    .listOption('--label-rm <list>', 'Remove the label with this key')
    .option('-y, --yes', 'Go on without asking if tasks leave files behind, or wait for a volume')
    .examples(
      'shoal node update --availability drain worker1',
      'shoal node update --label-add zone=a worker1',
    )
    .action((name: string, flags: UpdateFlags) => update(context, name, flags));
  node
    .command('promote')
    .description('Turn workers into managers')
    .argument('<node...>')
    .option('-y, --yes', 'Go on without asking if a replica would wait for its volume')
    .examples('shoal node promote worker1 worker2')
    .action((names: string[], flags: ConsentFlags) => setRole(context, names, 'manager', flags));
  node
    .command('demote')
    .description('Turn managers into workers')
    .argument('<node...>')
    .option('-y, --yes', 'Go on without asking if a replica would wait for its volume')
    .examples('shoal node demote manager3')
    .action((names: string[], flags: ConsentFlags) => setRole(context, names, 'worker', flags));
  node
    .command('rm')
    .description('Remove nodes that have left or are down')
    .argument('<node...>')
    .option('-f, --force', 'Remove a node even if it is not down')
    .examples('shoal node rm worker3')
    .action((names: string[], { force }: { force?: boolean }) =>
      changeEach(context, names, (name) => remove(context, name, force)),
    );
}
