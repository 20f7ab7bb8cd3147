/** Shows the plan of a rebuild and restores the state, or finds the rebuild that an earlier run began. */

import { must } from '#lib/assert';
import { visible } from '#lib/text/visible';
import { warningText } from '#lib/text/warning';
import type { Finding } from '#model/base/finding';
import type { RebuildJson, TargetRestoreJson } from '#services/shared/api-types/target-restore';
import { hasStatus } from '#services/shared/client/api';
import { NotYet, until } from '#services/shared/client/wait';
import type { UserContext } from '#services/workflows/context/context';
import { findingText, passGate } from '#services/workflows/deploy/gate';
import { patient } from '#services/workflows/deploy/wait/elections';
import { throwAll } from '#services/workflows/volume-operations/follow';
import { machinesOf, type RebuildFlags } from './flags.ts';
import { gapTexts, planText } from './plan-text.ts';
import { noteSteps, postRestore } from './restore.ts';

export const rebuildPath = '/shoal/v1/cluster/rebuild';
export const endRehearsal =
  '"shoal swarm leave --force" and "shoal volume prune --all" on each of its machines';

export interface Begun {
  readonly rebuild: RebuildJson;
  /** The id of the node that this client talks to. */
  readonly ownId: string;
  readonly allowsEmpty: boolean;
}

function allowsLoss({ yes, allowEmpty }: RebuildFlags): boolean {
  return yes === true || allowEmpty === true;
}

const emptyVolumes: Finding = {
  Kind: 'empty-volumes',
  Name: '',
  Text: 'the replicas of the volumes that start empty will run without their data',
  Remedy: '',
  Harm: 'data',
};

const olderBackups: Finding = {
  Kind: 'older-backups',
  Name: '',
  Text: 'volumes will lack what only their newer backups have',
  Remedy:
    'Put the lost files of the target back, or run "restic rebuild-index" if they are those of its ' +
    'index. To go on with the newest intact backups, repeat the command with --yes',
  Harm: 'data',
};

function startsEmpty({ Volumes }: RebuildJson): boolean {
  return Volumes.some(({ Outcome }) => Outcome === 'lost');
}

/** A rehearsal loses nothing by older backups. It fails for them at its end. */
function takesOlder({ Rehearsal, Volumes }: RebuildJson): boolean {
  const open = Volumes.filter(({ Outcome }) => Outcome !== 'restored');
  return !Rehearsal && gapTexts({ Volumes: open }).length > 0;
}

/** What a rehearsal has found that a rebuild would lose. */
export function rehearsalFailures(plan: RebuildJson): Error[] {
  return plan.Rehearsal ? gapTexts(plan).map((text) => new Error(text)) : [];
}

/** Throws unless the user agrees to the data that is lost. Returns whether volumes start empty. */
async function agreesToLoss(context: UserContext, plan: RebuildJson, flags: RebuildFlags) {
  if (plan.Phase !== 'restoring') return false;
  if (startsEmpty(plan)) await passGate(context, { yes: allowsLoss(flags) }, [emptyVolumes]);
  if (takesOlder(plan)) await passGate(context, flags, [olderBackups]);
  return startsEmpty(plan);
}

/** Throws what the real run would, without a terminal. */
function endDryRun(context: UserContext, plan: RebuildJson, flags: RebuildFlags): undefined {
  const isOpen = plan.Phase === 'restoring';
  const unagreed = [
    ...(isOpen && startsEmpty(plan) && !allowsLoss(flags) ? [emptyVolumes] : []),
    ...(isOpen && takesOlder(plan) && flags.yes !== true ? [olderBackups] : []),
  ];
  for (const finding of unagreed) context.note(findingText(finding));
  throwAll([
    ...(unagreed.length > 0
      ? [new Error('the real run would stop for that, unless you agree or add --yes')]
      : []),
    ...(plan.Awaited ?? []).map(
      (name) => new Error(`a task would wait for volume ${visible(name)}, which is not restored`),
    ),
    ...rehearsalFailures(plan),
  ]);
}

async function restoreState(
  context: UserContext,
  request: TargetRestoreJson,
  flags: RebuildFlags,
): Promise<Begun | undefined> {
  const body = {
    ...request,
    Rebuild: true,
    Rehearsal: flags.rehearse === true,
    Machines: machinesOf(flags),
    SkipVolumes: flags.skipVolume,
    AllowEmpty: allowsLoss(flags),
    DryRun: flags.dryRun === true,
  };
  const { Plan, NodeID, BackupID, Warnings } = await postRestore(context, body, flags);
  const rebuild = must(Plan, 'a daemon that accepts Rebuild returns the plan');
  context.print(planText(rebuild));
  for (const warning of Warnings) context.note(warningText(warning));
  if (!rebuild.Rehearsal)
    context.note('The former swarm must not run any more. Beside one that does, use --rehearse.\n');
  if (flags.dryRun === true) {
    noteSteps(context, 'Afterwards:', rebuild.NextSteps);
    return endDryRun(context, rebuild, flags);
  }
  const allowsEmpty = await agreesToLoss(context, rebuild, flags);
  if (NodeID !== '') return { rebuild, ownId: NodeID, allowsEmpty };
  // The former swarm may have saved a newer state while the user read the plan.
  const agreed = {
    ...body,
    AllowEmpty: allowsEmpty,
    ...(takesOlder(rebuild) && { AllowOlder: true }),
    ...(body.At === undefined && { BackupID }),
  };
  const restored = await postRestore(context, agreed, flags);
  if (restored.NodeID === '')
    throw new Error('the target has changed meanwhile: repeat the command');
  return { rebuild: restored.Plan ?? rebuild, ownId: restored.NodeID, allowsEmpty };
}

/** Throws if the swarm of this node is not the one that the command asks for. */
function requireSame(
  rebuild: RebuildJson,
  { URL, BackupID }: TargetRestoreJson,
  flags: RebuildFlags,
) {
  const isOver = rebuild.Phase === 'finished';
  if (rebuild.Rehearsal && (isOver || flags.rehearse !== true)) {
    throw new Error(
      `this machine has the rehearsal of ${rebuild.StartedAt}: end it with ${endRehearsal}`,
    );
  }
  const isSame =
    rebuild.Rehearsal === (flags.rehearse === true) &&
    rebuild.URL === URL &&
    rebuild.State.ID.startsWith(BackupID ?? '');
  if (isSame) return;
  if (isOver) throw new Error(inSwarm);
  const what = `this machine has begun another restore, from ${visible(rebuild.URL)}`;
  throw new Error(
    `${what}: repeat that command, or run "shoal swarm leave --force" on the new machines`,
  );
}

const inSwarm =
  'this node is already part of a swarm: run the command on a machine that is in none';

async function resume(
  context: UserContext,
  request: TargetRestoreJson,
  flags: RebuildFlags,
  ownId: string,
): Promise<Begun | undefined> {
  const client = patient(context, {}).client();
  const found = await client.get<RebuildJson>(rebuildPath).catch((error: unknown) => {
    throw hasStatus(error, 404) ? new Error(inSwarm) : error;
  });
  requireSame(found, request, flags);
  const body = { Step: 'plan', Machines: machinesOf(flags), SkipVolumes: flags.skipVolume };
  const rebuild = flags.dryRun ? found : await client.post<RebuildJson>(rebuildPath, { body });
  context.print(`This swarm was restored at ${rebuild.StartedAt}.\n`);
  context.print(planText(rebuild));
  if (flags.dryRun === true) return endDryRun(context, rebuild, flags);
  return { rebuild, ownId, allowsEmpty: await agreesToLoss(context, rebuild, flags) };
}

interface Membership {
  readonly NodeID: string;
  readonly LocalNodeState: string;
  readonly ControlAvailable: boolean;
}

/** A manager reads its whole state at its start, and an earlier command may still restore it. */
const pendingMsMax = 5 * 60_000;

function settledMembership(context: UserContext): Promise<Membership> {
  let asked = 0;
  return until(context, { limitMs: pendingMsMax, pace: 'quick' }, async () => {
    const { Swarm } = await context.client().get<{ Swarm: Membership }>('/info');
    if (Swarm.LocalNodeState !== 'pending') return Swarm;
    if (asked++ === 0) context.note('Waiting for this node to start\n');
    return new NotYet(
      'this node has been starting for 5 minutes: see "shoal info" and the log of shoald',
    );
  });
}

/** Returns undefined after a dry run. */
export async function begin(
  context: UserContext,
  request: TargetRestoreJson,
  flags: RebuildFlags,
): Promise<Begun | undefined> {
  const Swarm = await settledMembership(context);
  if (Swarm.NodeID === '') return restoreState(context, request, flags);
  if (!Swarm.ControlAvailable) throw new Error(inSwarm);
  return resume(context, request, flags, Swarm.NodeID);
}
