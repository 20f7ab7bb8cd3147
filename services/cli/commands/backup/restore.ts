/** Restores and recovers volumes: says what would be lost, asks, and then restores what it said. */

import { Option } from 'commander';
import { capitalize } from '#lib/text/human';
import type { Finding } from '#proto/model/findings/finding';
import type { OperationJson } from '#services/api-types/storage';
import { path } from '#services/client/api';
import { requireConsent } from '#services/terminal/consent';
import {
  type FollowFlags,
  followOperations,
  throwAll,
} from '#services/workflows/volume-operations/follow';
import { chosenText, operationText } from '#services/workflows/volume-operations/text';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { notEmpty } from '../not-empty.ts';
import { parseAt } from './at.ts';
import { addChoiceOptions, type ChoiceFlags } from './choice.ts';

export interface RestoreFlags extends FollowFlags, ChoiceFlags {
  readonly node?: string;
  readonly allowEmpty?: boolean;
  readonly together?: boolean;
  readonly to?: string;
  readonly into?: string;
  readonly yes?: boolean;
  readonly dryRun?: boolean;
}

type Kind = 'restore' | 'recover';

/** The operation that would begin for the volume `name`. */
export interface Plan {
  readonly kind: Kind;
  readonly name: string;
  readonly at: string | undefined;
  readonly operation: OperationJson;
  /** Those of its volumes that had only the files of a carried path. */
  readonly unwritten?: readonly string[];
}

function post(context: Context, kind: Kind, name: string, body: object): Promise<OperationJson> {
  return context.client().post<OperationJson>(path`/shoal/v1/volumes/${name}/${kind}`, { body });
}

export async function planRestore(
  context: Context,
  kind: Kind,
  name: string,
  flags: RestoreFlags,
): Promise<Plan> {
  const at = flags.at === undefined ? undefined : parseAt(flags.at, context.nowMs());
  const operation = await post(context, kind, name, {
    From: flags.from,
    To: flags.node,
    At: at,
    BackupID: flags.id,
    Target: flags.target,
    AllowEmpty: flags.allowEmpty,
    Together: flags.together,
    NewName: flags.to,
    Into: flags.into,
    DryRun: true,
  });
  return { kind, name, at, operation };
}

function planText({ kind, operation, unwritten }: Plan, nowMs: number): string {
  const lines = operation.Volumes.map(({ Name, Backup }) => {
    if (Backup === undefined) {
      if (unwritten?.includes(Name)) return `  ${Name}: gets the project's files\n`;
      return `  ${Name}: ${kind === 'recover' ? 'has no backup and STARTS EMPTY' : 'keeps its data'}\n`;
    }
    return `  ${Name}: ${chosenText(Backup, nowMs)}\n`;
  });
  const notes = operation.Message?.split('\n').map((note) => `  Note: ${note}\n`) ?? [];
  return `${capitalize(operationText(operation))}:\n${[...lines, ...notes].join('')}`;
}

const consequences: Readonly<Record<Kind, Pick<Finding, 'Text' | 'Remedy'>>> = {
  restore: {
    Text: 'the tasks restart without what was written after the backup',
    Remedy: 'The present data is not deleted: it is set aside as a volume with another name',
  },
  recover: {
    Text: 'the tasks start without what was written after the backup',
    Remedy: 'If the lost node returns, it sets its copy aside as a volume with another name',
  },
};

/** Names the backup by its id, so that a newer one cannot take the place of the one that was shown. */
function begin(
  context: Context,
  { kind, name, at, operation }: Plan,
  flags: RestoreFlags,
  isAlone: boolean,
): Promise<OperationJson> {
  const other = flags.to ?? flags.into;
  const backup = operation.Volumes.find(({ Name }) => Name === (other ?? name))?.Backup;
  return post(context, kind, name, {
    NewName: flags.to,
    Into: flags.into,
    From: (other === undefined && operation.From.NodeID) || flags.from,
    // Plans do not know of each other, so several may have chosen a node that has room for one.
    To: isAlone ? operation.To.NodeID : flags.node,
    BackupID: backup?.ID,
    At: at,
    // The task's other volumes may have their backups in other targets.
    Target: flags.target,
    AllowEmpty: flags.allowEmpty,
    Together: flags.together,
  });
}

/** Returns what has failed. */
export async function carryOut(
  context: Context,
  plans: readonly Plan[],
  flags: RestoreFlags,
): Promise<readonly unknown[]> {
  const [first] = plans;
  if (first === undefined) return [];
  const text = plans.map((plan) => planText(plan, context.nowMs())).join('');
  if (flags.dryRun === true) {
    context.print(text);
    return [];
  }
  context.note(text);
  if (plans.length > 1 && flags.node === undefined) {
    context.note('The scheduler may choose other nodes.\n');
  }
  const { kind, name } = first;
  const { into } = flags;
  const loss: Finding = {
    ...{ Kind: kind, Name: into ?? name, ...consequences[kind], Harm: 'data' },
    ...(into !== undefined && { Text: `the tasks of ${into} restart with the data of ${name}` }),
  };
  await requireConsent(context, flags, flags.to === undefined ? [loss] : []);
  const begun: OperationJson[] = [];
  const refusals: unknown[] = [];
  for (const plan of plans) {
    await begin(context, plan, flags, plans.length === 1).then(
      // Its message has the notes of the plan, which are shown already.
      ({ Message: _notes, ...operation }) => begun.push(operation),
      (error: unknown) => refusals.push(error),
    );
  }
  return [...refusals, ...(await followOperations(context, begun, flags))];
}

/** Adds the options that `backup restore` and `volume recover` share. */
export function addRestoreOptions(command: ShoalCommand): ShoalCommand {
  return addChoiceOptions(command)
    .option('--dry-run', 'Only show which backups would be used')
    .option('-y, --yes', 'Go ahead without asking')
    .option('-d, --detach', 'Do not wait; print the ID of the operation')
    .option('-q, --quiet', 'Do not show progress');
}

export function addRestore(backup: ShoalCommand, context: Context): void {
  const command = backup
    .command('restore')
    .summary("Replace the data of a volume with its own or another volume's backup")
    .description(
      'Replace the data of a volume with a backup, by default the newest. The task runs during ' +
        'the download, and then restarts. The present data is set aside under another name. For ' +
        'a volume of a lost node, use "shoal volume recover". With --to, a new volume gets the ' +
        'backup, and no task is touched. With --into, another existing volume gets it.',
    )
    .argument('<volume>')
    .addOption(
      new Option('--to <name>', 'Restore into a new volume with this name')
        .conflicts('together')
        .argParser(notEmpty),
    )
    .addOption(
      new Option('--into <volume>', "Replace the data of this other volume, such as staging's")
        .conflicts(['to', 'together'])
        .argParser(notEmpty),
    )
    .option('--node <node>', "Restore on this node; the volume's own task moves there", notEmpty)
    .option('--together', "Also restore the task's other volumes from the same moment");
  addRestoreOptions(command)
    .examples(
      'shoal backup restore db',
      'shoal backup restore db --at 2026-12-01 --node worker3',
      'shoal backup restore db --to db-test',
      'shoal backup restore shop_db --into staging_db',
    )
    .action(async (name: string, flags: RestoreFlags) => {
      const plan = await planRestore(context, 'restore', name, flags);
      throwAll(await carryOut(context, [plan], flags));
    });
}
