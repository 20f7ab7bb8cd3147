/** Shows the plan of a rebuild and restores the state, or finds the rebuild that an earlier run began. */

import { must } from '#lib/assert';
import { visible } from '#lib/text/visible';
import { warningText } from '#lib/text/warning';
import type { Finding } from '#proto/model/findings/finding';
import type { RebuildJson, TargetRestoreJson } from '#services/api-types/target-restore';
import { hasStatus } from '#services/client/api';
import { requireConsent } from '#services/terminal/consent';
import type { Context } from '../../context.ts';
import { noteSteps, postRestore } from '../cluster-from-target.ts';
import { machinesOf, type RebuildFlags } from './flags.ts';
import { planText } from './plan-text.ts';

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

/** Throws unless the user agrees to the volumes that start empty. Returns whether there are any. */
async function agreesToLoss(context: Context, plan: RebuildJson, flags: RebuildFlags) {
  if (plan.Phase !== 'restoring' || !plan.Volumes.some(({ Outcome }) => Outcome === 'lost'))
    return false;
  const loss: Finding = {
    Kind: 'empty-volumes',
    Name: '',
    Text: 'the replicas of the volumes that start empty will run without their data',
    Remedy: '',
    Harm: 'data',
  };
  await requireConsent(context, { yes: allowsLoss(flags) }, [loss]);
  return true;
}

async function restoreState(
  context: Context,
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
    return undefined;
  }
  const allowsEmpty = await agreesToLoss(context, rebuild, flags);
  if (NodeID !== '') return { rebuild, ownId: NodeID, allowsEmpty };
  // The former swarm may have saved a newer state while the user read the plan.
  const agreed = { ...body, AllowEmpty: true, ...(body.At === undefined && { BackupID }) };
  const restored = await postRestore(context, agreed, flags);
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
  context: Context,
  request: TargetRestoreJson,
  flags: RebuildFlags,
  ownId: string,
): Promise<Begun | undefined> {
  const client = context.client();
  const found = await client.get<RebuildJson>(rebuildPath).catch((error: unknown) => {
    throw hasStatus(error, 404) ? new Error(inSwarm) : error;
  });
  requireSame(found, request, flags);
  const body = { Step: 'plan', Machines: machinesOf(flags), SkipVolumes: flags.skipVolume };
  const rebuild = flags.dryRun ? found : await client.post<RebuildJson>(rebuildPath, { body });
  context.print(`This swarm was restored at ${rebuild.StartedAt}.\n`);
  context.print(planText(rebuild));
  if (flags.dryRun === true) return undefined;
  return { rebuild, ownId, allowsEmpty: await agreesToLoss(context, rebuild, flags) };
}

/** Returns undefined after a dry run. */
export async function begin(
  context: Context,
  request: TargetRestoreJson,
  flags: RebuildFlags,
): Promise<Begun | undefined> {
  const { Swarm } = await context
    .client()
    .get<{ Swarm: { NodeID: string; ControlAvailable: boolean } }>('/info');
  if (Swarm.NodeID === '') return restoreState(context, request, flags);
  if (!Swarm.ControlAvailable) throw new Error(inSwarm);
  return resume(context, request, flags, Swarm.NodeID);
}
