/** Restores and recovers volumes: says what would be lost, asks, and then restores what it said. */

import { capitalize } from '#lib/text/human';
import type { Finding } from '#model/base/finding';
import type { OperationJson } from '#services/shared/api-types/volume-operations';
import { path } from '#services/shared/client/api';
import { parseAt } from '#services/shared/parse/backup-time';
import type { UserContext } from '#services/workflows/context/context';
import { passGate } from '#services/workflows/deploy/gate';
import { type FollowFlags, followOperations } from './follow.ts';
import { chosenText, operationText } from './text.ts';

export interface ChoiceFlags {
  readonly at?: string | undefined;
  readonly id?: string | undefined;
  readonly from?: string | undefined;
  readonly target?: string | undefined;
}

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

function post(
  context: UserContext,
  kind: Kind,
  name: string,
  body: object,
): Promise<OperationJson> {
  return context.client().post<OperationJson>(path`/shoal/v1/volumes/${name}/${kind}`, { body });
}

export async function planRestore(
  context: UserContext,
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
  context: UserContext,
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
  context: UserContext,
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
  await passGate(context, flags, flags.to === undefined ? [loss] : []);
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
