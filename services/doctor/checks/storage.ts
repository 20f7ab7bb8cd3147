/** Checks the programs for backups and moves and, on managers, the backups of the swarm. Pure. */
import { installCommand, programs } from '#lib/process/programs';
import { humanDuration } from '#lib/text/human-duration';
import type { NodeVolumeJson } from '#services/api-types/node';
import type { VolumeBackupJson } from '#services/api-types/storage';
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
    const message = `node ${Hostname} cannot back up its volumes: it needs Shoal 0.3.0 or newer`;
    return [{ topic, level: 'problem', message }];
  }
  const missing = lackOf(storage, node);
  if (missing.length === 0) return [];
  const reason = hasBackups ? 'its volumes have backup settings' : 'a leader needs it for backups';
  const message = `node ${Hostname} lacks ${missing.join(' and ')}: ${reason}`;
  const fix = `${installCommand(...missing)}${isOwn ? '' : `   # on ${Hostname}`}`;
  return [{ topic, level: 'problem', message, fix }];
}

/** Leaves out the programs whose lack is `reported` as a problem. */
function checkMachine({ machine }: Facts, reported: readonly CopyProgram[]): Finding[] {
  return machine.missingCopyPrograms
    .filter((program) => !reported.includes(program))
    .map((program) => ({
      topic,
      level: 'advice',
      message: `${program} is not installed: this node could not ${programs[program].use}`,
      fix: installCommand(program),
    }));
}

function ageText({ LastBackup }: VolumeBackupJson, nowMs: number): string {
  if (LastBackup === undefined) return 'it has no backup';
  const age = humanDuration(nowMs - Date.parse(LastBackup.Time)).toLowerCase();
  return `its last good backup is ${age} old`;
}

function checkVolume(volume: VolumeBackupJson, nowMs: number): Finding[] {
  const { Name, Hostname, NodeState, Warning, LastBackup, Retired } = volume;
  if (Retired) return [];
  const what = `volume ${placeText(volume)}`;
  if ((NodeState === 'down' || NodeState === 'removed') && LastBackup !== undefined) {
    const message = `${what}: the node is ${NodeState}, and ${ageText(volume, nowMs)}`;
    // A leader of version 0.3.0 names no command.
    const command = volume.Recovery ?? `shoal volume recover ${Name} --from ${Hostname}`;
    const condition = volume.RecoveryCondition ? `, ${volume.RecoveryCondition}` : '';
    const fix = `${command}   # if the node is lost${condition}`;
    return [{ topic, level: Warning === undefined ? 'advice' : 'problem', message, fix }];
  }
  if (Warning === undefined) return [];
  const message = `${what}: ${Warning}; ${ageText(volume, nowMs)}`;
  return [{ topic, level: 'problem', message, fix: `shoal backup run ${Name} --node ${Hostname}` }];
}

function checkBackups({ Targets, Volumes, nowMs }: Storage): Finding[] {
  const ofTargets = Targets.flatMap(({ Name, Warning }): Finding[] =>
    Warning === undefined
      ? []
      : [{ topic, level: 'problem', message: `backup target ${Name}: ${Warning}` }],
  );
  // Until such a target is repaired, no backup into it succeeds.
  const awaitsRepair = ({ Target, LastBackup, NodeState }: VolumeBackupJson): boolean => {
    const { Damage } = Targets.find(({ Name }) => Name === (Target ?? LastBackup?.Target)) ?? {};
    return NodeState === 'ready' && Damage !== undefined && Damage.Kind !== 'lost';
  };
  const all = Volumes.filter((volume) => !awaitsRepair(volume))
    .flatMap((volume) => checkVolume(volume, nowMs))
    .sort((a, b) => Number(b.level === 'problem') - Number(a.level === 'problem'));
  if (all.length <= volumeFindingsMax) return [...ofTargets, ...all];
  const message = `${all.length - volumeFindingsMax} more volumes need attention`;
  const more: Finding = { topic, level: 'advice', message, fix: 'shoal backup status' };
  return [...ofTargets, ...all.slice(0, volumeFindingsMax), more];
}

function checkCopies({ copies }: Storage): Finding[] {
  const advise = (has: (copy: NodeVolumeJson) => boolean, text: string): Finding[] => {
    const names = copies.filter(has).map(placeText);
    if (names.length === 0) return [];
    return [{ topic, level: 'advice', message: `${text}: ${listText(names)}` }];
  };
  return [
    ...advise(
      ({ SetAside }) => SetAside === 'outdated' || SetAside === 'replaced',
      'these former copies may have data that exists nowhere else, and stay until you remove them',
    ),
    ...advise(
      ({ NodeBound, Backups, SetAside, Outdated }) =>
        NodeBound === true && !SetAside && !Outdated && !Backups?.LastAt && !Backups?.Schedule,
      'these volumes exist on one node only, and have no backup and no label shoal.backup.schedule',
    ),
  ];
}

export function checkStorage(facts: Facts): Finding[] {
  const { storage, info } = facts;
  if (storage === undefined) return checkMachine(facts, []);
  const own = storage.Nodes.find(({ ID }) => ID === info?.Swarm.NodeID);
  return [
    ...storage.Nodes.flatMap((node) => checkNode(storage, node, node === own)),
    ...checkBackups(storage),
    ...checkMachine(facts, own ? lackOf(storage, own) : []),
    ...checkCopies(storage),
  ];
}

/** What the report says of backups even if all is well. Empty if there is none. */
export function backupSummary({ storage }: Facts): string {
  if (storage === undefined) return '';
  const [oldest] = storage.Volumes.filter(isScheduled)
    .flatMap((volume) =>
      volume.LastBackup ? { volume, ms: Date.parse(volume.LastBackup.Time) } : [],
    )
    .sort((a, b) => a.ms - b.ms);
  if (oldest === undefined) return '';
  const age = humanDuration(storage.nowMs - oldest.ms).toLowerCase();
  return `the least recent backup, of ${placeText(oldest.volume)}, is ${age} old`;
}
