/** Describes the plan of a rebuild, and its result. */

import { shortId } from '#lib/restic/problems';
import { humanSize } from '#lib/text/human';
import { visible } from '#lib/text/visible';
import type { Item } from '#services/shared/api-types/derive';
import type { RebuildJson } from '#services/shared/api-types/target-restore';
import { backupTime } from '#services/workflows/volume-operations/text';
import { ageOf } from './restore.ts';

type NodeJson = Item<RebuildJson['Nodes']>;
type VolumeJson = Item<RebuildJson['Volumes']>;

function nodeLine({ Hostname, Role, Labels, WasDown, Machine }: NodeJson): string {
  const labels = Object.entries(Labels).map((label) => label.join('='));
  const facts = [Role, ...labels, ...(WasDown ? ['was down'] : [])];
  return `${Hostname} (${facts.join(', ')}): ${Machine ? `replaced by ${Machine}` : 'not replaced'}`;
}

export function fateOf({ Outcome, Backup, Reason, GetsFiles }: VolumeJson, nowMs: number): string {
  const size = Backup?.Size === undefined ? '' : `${humanSize(Backup.Size)}, `;
  const backup = Backup && `backup ${shortId(Backup.ID)}, ${size}${ageOf(Backup.Time, nowMs)} old`;
  const texts = {
    due: backup,
    restored: `is restored`,
    kept: 'its machine has joined with newer data, which stays',
    carried: "gets the project's files, to which no service had written",
    disposable: `${GetsFiles ? "gets the project's files" : 'starts empty'}, as its service allows`,
    lost: GetsFiles
      ? `gets the project's files, and LOSES WHAT SERVICES HAVE WRITTEN, because ${Reason}`
      : `STARTS EMPTY, because ${Reason}`,
    left: `is NOT RESTORED: ${Reason}`,
  };
  return texts[Outcome] ?? '';
}

export function volumeLine({ Nodes }: RebuildJson, volume: VolumeJson, nowMs: number): string {
  const hostname = Nodes.find(({ ID }) => ID === volume.NodeID)?.Hostname ?? 'a removed node';
  return visible(`${volume.Name} of ${hostname}: ${fateOf(volume, nowMs)}`);
}

export function section(heading: string, lines: readonly string[]): string {
  if (lines.length === 0) return '';
  return `${heading}:\n${lines.map((line) => `  ${visible(line)}\n`).join('')}`;
}

/** One sentence, without a full stop, for each backup that is missing or damaged. */
export function gapTexts({ Volumes }: Pick<RebuildJson, 'Volumes'>): string[] {
  return Volumes.filter(({ Outcome }) => Outcome !== 'kept').flatMap(({ Name, PassedOver = [] }) =>
    PassedOver.map((backup) =>
      visible(
        `backup ${shortId(backup.ID)} of ${Name} (made on ${backup.Hostname} at ${backupTime(backup)}) is NOT USED, because ${backup.Flaw}`,
      ),
    ),
  );
}

export function imageName(reference: string): string {
  return reference.replace(/^docker\.io\/(library\/)?/, '').replace(/(?<=@sha256:.{12}).*/, '');
}

export function dumpLine({ Volume, Task, Command }: Item<RebuildJson['Loads']>): string {
  return `${Volume}: ${Task} loads it with "${Command}"`;
}

export function planText(plan: RebuildJson): string {
  const nowMs = Date.parse(plan.StartedAt);
  const { State, Nodes, Images, Volumes, Loads } = plan;
  const sorted = <T>(items: readonly T[], lineOf: (item: T) => string): string[] =>
    items.map(lineOf).sort();
  return [
    `State: backup ${shortId(State.ID)} of ${backupTime(State)}, ${ageOf(State.Time, nowMs)} old\n`,
    section('Nodes', sorted(Nodes, nodeLine)),
    section('Images', sorted(Images, imageName)),
    section(
      'Volumes',
      sorted(Volumes, (volume) => volumeLine(plan, volume, nowMs)),
    ),
    section('Newer backups', gapTexts(plan)),
    section('Dumps', Loads.map(dumpLine)),
  ].join('');
}

/** The restored volume with the oldest backup. */
export function oldestData(volumes: readonly VolumeJson[], nowMs: number) {
  const [oldest] = volumes
    .filter(({ Outcome }) => Outcome === 'restored')
    .flatMap(({ Name, Backup }) => (Backup ? { Name, Time: Backup.Time } : []))
    .sort((a, b) => Date.parse(a.Time) - Date.parse(b.Time));
  return oldest && { name: oldest.Name, age: ageOf(oldest.Time, nowMs) };
}

/** How old the oldest restored data was at the start. */
export function dataAgeText({ Volumes, State, StartedAt }: RebuildJson): string {
  const startMs = Date.parse(StartedAt);
  const state = `The state was ${ageOf(State.Time, startMs)} old`;
  const oldest = oldestData(Volumes, startMs);
  if (oldest === undefined) return `${state}, and no volume was restored.`;
  return `${state}, and the oldest data ${oldest.age} (volume ${visible(oldest.name)}).`;
}
