/** Checks the programs for backups and moves and, on managers, former copies and lost volumes. Pure. */
import { installCommandFor } from '#lib/process/packages';
import { programs } from '#lib/process/programs';
import { humanDuration } from '#lib/text/human-duration';
import type { VolumeBackupJson } from '#services/shared/api-types/backups';
import type { NodeVolumeJson } from '#services/shared/api-types/node';
import { adviceOn, problemIn } from '../finding.ts';
import {
  type CopyProgram,
  copyPrograms,
  type Facts,
  type Finding,
  type Storage,
} from '../types.ts';

const topic = 'Volumes and backups';
/** More findings about single volumes would hide the rest of the report. */
const volumeFindingsMax = 10;
const namesMax = 5;

function listText(names: readonly string[]): string {
  const more = names.length > namesMax ? ` and ${names.length - namesMax} more` : '';
  return `${names.slice(0, namesMax).join(', ')}${more}`;
}

function placeText({ Name, Hostname }: Pick<NodeVolumeJson, 'Name' | 'Hostname'>): string {
  return `${Name} on ${Hostname}`;
}

function isScheduled({ Schedule, Retired }: VolumeBackupJson): boolean {
  return Schedule !== undefined && !Retired;
}

type NodeSupport = Storage['Nodes'][number];

function hasSchedules({ Volumes }: Storage, { ID }: NodeSupport): boolean {
  return Volumes.some((volume) => volume.NodeID === ID && isScheduled(volume));
}

/** Any manager may become the leader, which runs restic itself. */
function lackOf(storage: Storage, node: NodeSupport): readonly CopyProgram[] {
  const leads = node.IsManager && storage.Targets.length > 0;
  const needed = copyPrograms.filter(
    (program) => hasSchedules(storage, node) || (leads && program === 'restic'),
  );
  return needed.filter((program) => node.Programs?.[program] === '');
}

function checkNode(storage: Storage, node: NodeSupport, isOwn: boolean): Finding[] {
  const { Hostname, Programs } = node;
  const hasBackups = hasSchedules(storage, node);
  if (Programs === undefined && hasBackups) {
    const message = `node ${Hostname} cannot back up its volumes: it does not run Shoal`;
    return [problemIn(topic, message)];
  }
  const missing = lackOf(storage, node);
  if (missing.length === 0) return [];
  const reason = hasBackups ? 'its volumes have backup settings' : 'a leader needs it for backups';
  const message = `node ${Hostname} lacks ${missing.join(' and ')}: ${reason}`;
  const fix = `${installCommandFor(node.PackageManager, ...missing)}${isOwn ? '' : `   # on ${Hostname}`}`;
  return [problemIn(topic, message, fix)];
}

/** Leaves out the programs whose lack is `reported` as a problem. */
function checkMachine({ machine }: Facts, reported: readonly CopyProgram[]): Finding[] {
  return machine.missingCopyPrograms
    .filter((program) => !reported.includes(program))
    .map((program) => {
      const message = `${program} is not installed: this node could not ${programs[program].use}`;
      return adviceOn(topic, message, installCommandFor(machine.packageManager, program));
    });
}

/** The leader's list names the lost node, but leaves this command to `service explain`. */
function checkLost(volume: VolumeBackupJson, nowMs: number): Finding[] {
  const { Name, Hostname, NodeState, LastBackup, Retired } = volume;
  if (Retired || LastBackup === undefined || !['down', 'removed'].includes(NodeState)) return [];
  const age = humanDuration(nowMs - Date.parse(LastBackup.Time)).toLowerCase();
  const message = `volume ${placeText(volume)}: the node is ${NodeState}, and its last good backup is ${age} old`;
  const command = volume.Recovery ?? `shoal volume recover ${Name} --from ${Hostname}`;
  const condition = volume.RecoveryCondition ? `, ${volume.RecoveryCondition}` : '';
  return [adviceOn(topic, message, `${command}   # if the node is lost${condition}`)];
}

function checkRecoveries({ Volumes, nowMs }: Storage): Finding[] {
  const all = Volumes.flatMap((volume) => checkLost(volume, nowMs));
  if (all.length <= volumeFindingsMax) return all;
  const message = `${all.length - volumeFindingsMax} more volumes are on lost nodes`;
  return [...all.slice(0, volumeFindingsMax), adviceOn(topic, message, 'shoal backup status')];
}

function checkCopies({ copies }: Storage): Finding[] {
  const former = copies.filter(
    ({ SetAside }) => SetAside === 'outdated' || SetAside === 'replaced',
  );
  if (former.length === 0) return [];
  const text =
    'these former copies may have data that exists nowhere else, and stay until you remove them';
  return [adviceOn(topic, `${text}: ${listText(former.map(placeText))}`)];
}

export function checkStorage(facts: Facts): Finding[] {
  const { storage, info } = facts;
  if (storage === undefined) return checkMachine(facts, []);
  const own = storage.Nodes.find(({ ID }) => ID === info?.Swarm.NodeID);
  return [
    ...storage.Nodes.flatMap((node) => checkNode(storage, node, node === own)),
    ...checkRecoveries(storage),
    ...checkMachine(facts, own ? lackOf(storage, own) : []),
    ...checkCopies(storage),
  ];
}

/** Names the volume that the leader lists as the worst. Empty if none needs a backup. */
export function backupSummary({ storage }: Facts): string {
  const worst = storage?.Volumes[0];
  if (storage === undefined || worst?.State === undefined) return '';
  const { State, LastBackup } = worst;
  if (State === 'unneeded' || State === 'unused') return '';
  if (LastBackup === undefined) return `${placeText(worst)} has no backup`;
  const age = humanDuration(storage.nowMs - Date.parse(LastBackup.Time)).toLowerCase();
  if (State === 'saved') return `the least recent backup, of ${placeText(worst)}, is ${age} old`;
  const lack = State === 'faulty' ? 'a warning' : 'no schedule';
  return `${placeText(worst)} has ${lack}, and its backup is ${age} old`;
}
