/** `shoal volume recover`: restores the volumes of a lost node on other nodes. */

import { messageOf } from '#lib/errors';
import { warningText } from '#lib/text/warning';
import type { NodeVolumeJson } from '#services/api-types/node';
import type { BackupStatusJson, VolumeBackupJson } from '#services/api-types/storage';
import { ApiError } from '#services/client/api';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { following, throwAll } from '../await-operations.ts';
import {
  addRestoreOptions,
  carryOut,
  type Plan,
  planRestore,
  type RestoreFlags,
} from '../backup/restore.ts';
import { notEmpty } from '../not-empty.ts';

/** A new leader, also that of a restored cluster, needs some time to find a node down. */
const undecidedMsMax = 90_000;

interface RecoverFlags extends RestoreFlags {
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
function backedUpVolumes(context: Context, flags: RecoverFlags): Promise<readonly Place[]> {
  return following(context, flags, 'Nothing was changed.', async (follower) => {
    const startMs = context.nowMs();
    for (;;) {
      const { Volumes } = await context.client().get<BackupStatusJson>('/shoal/v1/backups/status');
      const volumes = Volumes.filter((volume) => !volume.Retired && isOn(flags.from, volume));
      const undecided = volumes.find((volume) => !isLost(volume) && volume.NodeState !== 'ready');
      if (undecided === undefined) return volumes;
      const { Hostname } = undecided;
      if (context.nowMs() - startMs >= undecidedMsMax) {
        throw new Error(`node ${Hostname} is neither ready nor down: try again, or name volumes`);
      }
      follower.display.show([{ key: Hostname, text: `waiting to see if ${Hostname} is down` }]);
      await follower.pause();
    }
  });
}

async function lostVolumes(context: Context, flags: RecoverFlags): Promise<readonly Wanted[]> {
  const lost = (await backedUpVolumes(context, flags)).filter(isLost);
  const { Volumes } = await context
    .client()
    .get<{ Volumes: NodeVolumeJson[] }>('/shoal/v1/volumes');
  for (const volume of Volumes.filter((each) => isLost(each) && isOn(flags.from, each))) {
    const { Name, Hostname, NodeBound, Backups, SetAside, Outdated } = volume;
    if (!NodeBound || Backups || SetAside || Outdated) continue;
    context.note(warningText(`no backup is known of volume ${Name} on node ${Hostname}`));
  }
  if (lost.length === 0) context.note('No volume with backups is on a lost node.\n');
  return lost.map(({ Name, NodeID }) => ({ name: Name, from: NodeID }));
}

function covers({ operation: { From, Volumes } }: Plan, { name, from }: Wanted): boolean {
  const isFrom = from === undefined || From.Hostname === from || From.NodeID.startsWith(from);
  return isFrom && Volumes.some(({ Name }) => Name === name);
}

async function recover(
  context: Context,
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
  const plans: Plan[] = [];
  const refusals: Error[] = [];
  for (const each of wanted) {
    // The volumes of one task are recovered together.
    if (plans.some((plan) => covers(plan, each))) continue;
    const { name, from } = each;
    try {
      plans.push(await planRestore(context, 'recover', name, { ...flags, ...(from && { from }) }));
    } catch (error) {
      if (!(error instanceof ApiError) || wanted.length === 1) throw error;
      context.note(warningText(`volume ${name} is left out: ${messageOf(error)}`));
      refusals.push(new Error(`volume ${name} was not recovered: ${messageOf(error)}`));
    }
  }
  throwAll([...refusals, ...(await carryOut(context, plans, flags))]);
}

export function addRecover(volume: ShoalCommand, context: Context): void {
  const command = volume
    .command('recover')
    .summary('Restore the volumes of a lost node from their backups')
    .description(
      'When a node is down or removed, restore its volumes on other nodes, and start their ' +
        'tasks there. It first says how old the backups are. If the node returns, it sets its ' +
        'copies aside.',
    )
    .argument('[volume...]')
    .option('-a, --all', 'Recover all volumes of lost nodes that have backups')
    .option('--node <node>', 'Node to restore on (default: the scheduler chooses)', notEmpty)
    .option('--allow-empty', "Start a task's other volumes empty if they have no backup");
  addRestoreOptions(command)
    .examples('shoal volume recover db', 'shoal volume recover --all --from worker2')
    .action((names: string[], flags: RecoverFlags) => recover(context, names, flags));
}
