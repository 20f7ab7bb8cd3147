/** Restores the volumes of a lost node on other nodes. */

import { messageOf } from '#lib/errors';
import { warningText } from '#lib/text/warning';
import type { BackupStatusJson, VolumeBackupJson } from '#services/shared/api-types/backups';
import type { NodeVolumeJson } from '#services/shared/api-types/node';
import { ApiError, path } from '#services/shared/client/api';
import type { UserContext } from '#services/workflows/context/context';
import { following, throwAll } from './follow.ts';
import { carryOut, type Plan, planRestore, type RestoreFlags } from './restore.ts';

/** A new leader, also that of a restored cluster, needs some time to find a node down. */
const undecidedMsMax = 90_000;

export interface RecoverFlags extends RestoreFlags {
  readonly all?: boolean;
}

interface Wanted {
  readonly name: string;
  readonly from: string | undefined;
}

type Place = Pick<VolumeBackupJson, 'Name' | 'NodeID' | 'Hostname' | 'NodeState'>;

function isLost({ NodeState }: Place): boolean {
  return NodeState === 'down' || NodeState === 'removed';
}

function isOn(node: string | undefined, { NodeID, Hostname }: Place): boolean {
  return node === undefined || Hostname === node || NodeID.startsWith(node);
}

/** The volumes with backups, once each of their nodes is known to be ready or lost. */
function backedUpVolumes(context: UserContext, flags: RecoverFlags): Promise<readonly Place[]> {
  return following(context, flags, 'Nothing was changed.', (follower) =>
    follower.until(async () => {
      const { Volumes } = await context.client().get<BackupStatusJson>('/shoal/v1/backups/status');
      const volumes = Volumes.filter((volume) => !volume.Retired && isOn(flags.from, volume));
      const undecided = volumes.find((volume) => !isLost(volume) && volume.NodeState !== 'ready');
      if (undecided === undefined) return volumes;
      const { Hostname } = undecided;
      return follower.waitingFor(
        [{ key: Hostname, text: `waiting to see if ${Hostname} is down` }],
        `node ${Hostname} is neither ready nor down: try again, or name volumes`,
      );
    }, undecidedMsMax),
  );
}

/** The local volumes of lost nodes that have no backup. */
async function unsavedVolumes(
  context: UserContext,
  flags: RecoverFlags,
): Promise<NodeVolumeJson[]> {
  const { Volumes } = await context
    .client()
    .get<{ Volumes: NodeVolumeJson[] }>('/shoal/v1/volumes');
  return Volumes.filter((each) => isLost(each) && isOn(flags.from, each)).filter(
    ({ NodeBound, Backups, SetAside, Outdated, Unwritten }) =>
      NodeBound && !(SetAside || Outdated) && !(Unwritten ? Backups?.LastAt : Backups),
  );
}

async function lostVolumes(context: UserContext, flags: RecoverFlags): Promise<readonly Wanted[]> {
  const lost = (await backedUpVolumes(context, flags)).filter(isLost);
  if (lost.length === 0) context.note('No volume with backups is on a lost node.\n');
  return lost.map(({ Name, NodeID }) => ({ name: Name, from: NodeID }));
}

/** Lets the replicas start whose volumes all have just the files that their tasks carry. */
async function refill(context: UserContext, unwritten: readonly NodeVolumeJson[]): Promise<void> {
  for (const { Name, Hostname } of unwritten) {
    const body = { From: Hostname, OnlyUnwritten: true };
    const { Replicas } = await context
      .client()
      .post<{ Replicas: string[] }>(path`/shoal/v1/volumes/${Name}/abandon`, { body });
    for (const replica of Replicas)
      context.print(`${replica} starts on another node, where ${Name} gets the project's files\n`);
  }
}

function covers({ operation: { From, Volumes } }: Plan, { name, from }: Wanted): boolean {
  const isFrom = from === undefined || From.Hostname === from || From.NodeID.startsWith(from);
  return isFrom && Volumes.some(({ Name }) => Name === name);
}

export async function recover(
  context: UserContext,
  names: readonly string[],
  flags: RecoverFlags,
): Promise<void> {
  if ((flags.all === true) === names.length > 0) throw new Error('name volumes, or use --all');
  if (flags.id !== undefined && names.length !== 1)
    throw new Error('--id needs exactly one volume');
  const wanted =
    flags.all === true
      ? await lostVolumes(context, flags)
      : names.map((name) => ({ name, from: flags.from }));
  const unsaved = await unsavedVolumes(context, flags);
  const unwritten = unsaved.filter(({ Unwritten }) => Unwritten);
  for (const { Name, Hostname, Unwritten } of flags.all === true ? unsaved : []) {
    if (!Unwritten)
      context.note(warningText(`no backup is known of volume ${Name} on node ${Hostname}`));
  }
  const plans: Plan[] = [];
  const refusals: Error[] = [];
  for (const each of wanted) {
    // The volumes of one task are recovered together.
    if (plans.some((plan) => covers(plan, each))) continue;
    const { name, from } = each;
    if (flags.all && unwritten.some(({ Name, NodeID }) => Name === name && NodeID === from))
      continue;
    try {
      const plan = await planRestore(context, 'recover', name, { ...flags, ...(from && { from }) });
      const own = unwritten.filter(({ NodeID }) => NodeID === plan.operation.From.NodeID);
      plans.push({ ...plan, unwritten: own.map(({ Name }) => Name) });
    } catch (error) {
      if (!(error instanceof ApiError) || wanted.length === 1) throw error;
      context.note(warningText(`volume ${name} is left out: ${messageOf(error)}`));
      refusals.push(new Error(`volume ${name} was not recovered: ${messageOf(error)}`));
    }
  }
  const failures = await carryOut(context, plans, flags);
  if (flags.all === true && flags.dryRun !== true) await refill(context, unwritten);
  throwAll([...refusals, ...failures]);
}
