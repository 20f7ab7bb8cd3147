/** `shoal node upgrade` and `shoal node reboot`: their flags, their questions and their output. */

import { readFile } from 'node:fs/promises';
import { InvalidArgumentError, Option } from 'commander';
import { messageOf } from '#lib/errors';
import { readTextFile } from '#lib/files/read-text';
import { parseDurationMs } from '#lib/text/duration';
import { unlockKeyIn } from '#model/cluster/unlock-key';
import type { NodeJson, SwarmJson } from '#services/shared/api-types/cluster';
import { packageKind } from '#services/workflows/context/through-ssh';
import { Display } from '#services/workflows/deploy/wait/display';
import {
  bootIdFile,
  type LoginFlags,
  machinesThroughSsh,
} from '#services/workflows/upkeep/machines';
import { isManager, nameOf, runsShoal } from '#services/workflows/upkeep/plan';
import { rebootNodes } from '#services/workflows/upkeep/reboot';
import { swarmThroughApi } from '#services/workflows/upkeep/swarm';
import type { Plan, Upkeep } from '#services/workflows/upkeep/types';
import { upgradeNodes } from '#services/workflows/upkeep/upgrade';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { readSecret } from '../../terminal/ask.ts';
import { requireConsent, withQuestions } from '../../terminal/consent.ts';
import { printTable } from '../../terminal/table.ts';
import { unlockKeyOption } from '../takeover/flags.ts';
import { findNode } from './find.ts';

interface Flags extends LoginFlags {
  readonly all?: boolean;
  readonly dryRun?: boolean;
  readonly yes?: boolean;
  readonly unlockKeyFile?: string;
  /** In milliseconds. */
  readonly waitTimeout: number;
}

interface RebootFlags extends Flags {
  readonly ifRequired?: boolean;
  readonly moveVolumes?: boolean;
  readonly stopTasks?: boolean;
  /** In milliseconds. */
  readonly balancerDelay: number;
}

async function select(
  context: Context,
  names: readonly string[],
  { all = false }: Flags,
): Promise<[NodeJson, ...NodeJson[]]> {
  if (all === names.length > 0) throw new Error('give either the names of nodes or --all');
  const nodes = all ? await context.client().get<NodeJson[]>('/nodes') : [];
  for (const name of names) {
    const node = await findNode(context, name);
    if (!runsShoal(node)) throw new Error(`node ${name} does not run Shoal`);
    if (!nodes.some(({ ID }) => ID === node.ID)) nodes.push(node);
  }
  for (const node of nodes.filter((one) => !runsShoal(one))) {
    context.note(`Note: node ${nameOf(node)} is left out, because it does not run Shoal\n`);
  }
  const [first, ...rest] = nodes.filter(runsShoal);
  if (first === undefined) throw new Error('no node runs Shoal');
  return [first, ...rest];
}

/** The swarm would tell the key, but the user needs it if the command is interrupted. */
async function askUnlockKey(context: Context, { unlockKeyFile }: Flags): Promise<string> {
  const client = context.client();
  const { Spec } = await client.get<SwarmJson>('/swarm');
  if (Spec.EncryptionConfig?.AutoLockManagers !== true) return '';
  const key =
    unlockKeyFile === undefined
      ? await readSecret(context, 'Managers are locked after a restart. Enter unlock key: ')
      : unlockKeyIn(await readTextFile(unlockKeyFile));
  const { UnlockKey } = await client.get<{ UnlockKey: string }>('/swarm/unlockkey');
  if (key === UnlockKey) return UnlockKey;
  throw new Error('that is not the unlock key of the swarm: "shoal swarm unlock-key" shows it');
}

function printPlan(context: Context, { steps }: Plan): void {
  const roleOf = ({ ManagerStatus }: NodeJson): string => {
    if (ManagerStatus === undefined) return 'worker';
    return ManagerStatus.Leader === true ? 'leader' : 'manager';
  };
  const rows = steps.map(({ node, text }) => [nameOf(node), roleOf(node), text]);
  printTable(context, ['NODE', 'ROLE', 'PLAN'], rows);
}

function upkeepOf(context: Context, flags: Flags): Upkeep {
  // Each step keeps its line, because ssh and the drain write to the terminal, too.
  const display = new Display({ ...context, live: undefined }, false);
  let unlockKey = '';
  const agree = async (plan: Plan): Promise<boolean> => {
    if (plan.steps.length > 0) printPlan(context, plan);
    const finding = { Kind: 'upkeep', Name: '', Harm: 'value', Remedy: '' } as const;
    const findings = plan.warnings.map((text) => ({ ...finding, Text: text.replace(/\.$/, '') }));
    await requireConsent(context, { yes: flags.yes || flags.dryRun }, findings);
    if (flags.dryRun === true) return false;
    if (plan.steps.some(({ node }) => isManager(node))) {
      unlockKey = await askUnlockKey(context, flags);
    }
    return true;
  };
  return {
    swarm: swarmThroughApi(withQuestions(context)),
    machines: machinesThroughSsh(context, flags, () => unlockKey),
    timeoutMs: flags.waitTimeout,
    nowMs: context.nowMs,
    sleep: context.sleep,
    show: (node, text) => display.show(`${nameOf(node)}: ${text}`),
    print: (line) => context.print(`${line}\n`),
    agree,
  };
}

function durationOption(flags: string, help: string, initial: string): Option {
  return new Option(flags, help).default(parseDurationMs(initial), initial).argParser((text) => {
    try {
      return parseDurationMs(text);
    } catch (error) {
      throw new InvalidArgumentError(messageOf(error));
    }
  });
}

function withSharedOptions(command: ShoalCommand, timeout: string): ShoalCommand {
  const timeoutHelp = 'How long to wait for each node, and then for the services';
  return command
    .argument('[node...]', 'ID or hostname, or "self" for this node')
    .option('--all', 'All nodes of the swarm')
    .option('--dry-run', 'Only check the machines and print the plan')
    .option('-y, --yes', 'Go ahead without asking')
    .option('--ssh-user <user>', 'Log in as this user: root, or one with passwordless sudo')
    .option('--ssh-by-name', 'Log in at the hostnames of the nodes instead of their addresses')
    .listOption('--ssh-option <list>', 'Option for ssh, as in its configuration file')
    .addOption(unlockKeyOption())
    .addOption(durationOption('--wait-timeout <duration>', timeoutHelp, timeout));
}

export function addUpgrade(node: ShoalCommand, context: Context): void {
  const command = node
    .command('upgrade')
    .summary('Install a new version of Shoal on nodes, one at a time')
    .description(
      'Install a new version of Shoal on nodes through ssh, one at a time and the managers first. ' +
        'Containers keep running. The command stops at the first failure, and continues when repeated.',
    )
    .option('--package <file>', 'Install this .deb, or .tgz of npm, instead of what apt offers');
  withSharedOptions(command, '2m')
    .examples(
      'shoal node upgrade --all',
      'shoal node upgrade --package shoal_VERSION_amd64.deb --all',
    )
    .action(async (names: string[], flags: Flags) => {
      await packageKind(flags.package);
      const selected = await select(context, names, flags);
      await upgradeNodes(upkeepOf(context, flags), selected);
    });
}

export function addReboot(node: ShoalCommand, context: Context): void {
  const delayHelp = 'How long a load balancer takes to notice a change of /.shoal/health';
  const command = node
    .command('reboot')
    .summary('Drain and reboot nodes, one at a time')
    .description(
      'Drain and reboot nodes through ssh, one at a time, and restore the availability of each. ' +
        'The command stops at the first failure, and continues when repeated.',
    )
    .option('--if-required', 'Only nodes whose updates ask for a reboot')
    .option(
      '--move-volumes',
      'Move tasks with their volumes, instead of stopping them for the reboot',
    )
    .option('--stop-tasks', 'Stop tasks that cannot leave their node, instead of failing')
    .addOption(durationOption('--balancer-delay <duration>', delayHelp, '30s'));
  withSharedOptions(command, '15m')
    .examples('shoal node reboot --all --if-required', 'shoal node reboot --move-volumes worker1')
    .action(async (names: string[], flags: RebootFlags) => {
      const selected = await select(context, names, flags);
      await rebootNodes(upkeepOf(context, flags), selected, {
        ifRequired: flags.ifRequired === true,
        movesVolumes: flags.moveVolumes === true,
        stopsTasks: flags.stopTasks === true,
        balancerMs: flags.balancerDelay,
        // A client without this file does not run on a node.
        localBootId: (await readFile(bootIdFile, 'utf8').catch(() => 'none')).trim(),
      });
    });
}
