/** `shoal node update`, `promote`, `demote` and `rm`. */

import { Option } from 'commander';
import { parsePairs } from '#lib/text/units';
import { warningText } from '#lib/text/warning';
import type { Finding } from '#model/base/finding';
import { path } from '#services/shared/client/api';
import type { ConsentFlags } from '#services/workflows/deploy/gate';
import { leftFiles } from '#services/workflows/drain/left-files';
import { saveSpec } from '#services/workflows/drain/save-spec';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { requireConsent } from '../../terminal/consent.ts';
import { changeEach, forEachName } from '../each.ts';
import { availabilityOption } from '../swarm.ts';
import { findNode } from './find.ts';
import { warnOfWaits } from './plain-drain.ts';
import { roleFindings } from './role-change.ts';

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
    if (!Object.hasOwn(labels, label)) {
      throw new Error(`key ${label} doesn't exist in node's labels`);
    }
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

export function addChangeCommands(node: ShoalCommand, context: Context): void {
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
