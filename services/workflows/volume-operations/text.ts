/** Describes backups and the operations on volumes, and shows their progress. */

import { humanSize } from '#lib/text/human';
import { humanDuration } from '#lib/text/human-duration';
import type { BackupJson } from '#services/shared/api-types/backups';
import type { OperationJson } from '#services/shared/api-types/volume-operations';
import type { WorkflowContext } from '#services/workflows/context/context';
import { Display, pipePeriodMs } from '#services/workflows/deploy/wait/display';

export function isEnded({ Phase }: OperationJson): boolean {
  return Phase === 'succeeded' || Phase === 'failed';
}

export function namesText({ Volumes }: OperationJson): string {
  return Volumes.map(({ Name, Backup }) => {
    const source = Backup?.VolumeName ?? Name;
    return source === Name ? Name : `${source} as ${Name}`;
  }).join(', ');
}

/** As long as restic shows it. */
export function backupId({ ID }: BackupJson): string {
  return ID.slice(0, 8);
}

/** Without the fraction of a second. `--at` takes this text. */
export function backupTime({ Time }: BackupJson): string {
  return Time.replace(/\.\d+Z$/, 'Z');
}

/** Says which backup a command uses, and how old it is. */
export function chosenText(backup: BackupJson, nowMs: number): string {
  const age = humanDuration(nowMs - Date.parse(backup.Time)).toLowerCase();
  const made = `made on ${backup.Hostname} at ${backupTime(backup)}`;
  return `backup ${backupId(backup)} in ${backup.Target} is ${age} old (${made})`;
}

export function placeText({ From, To }: OperationJson): string {
  const isInPlace = From.NodeID === To.NodeID || From.Hostname === '';
  return isInPlace ? `on ${To.Hostname}` : `from ${From.Hostname} to ${To.Hostname}`;
}

/** `move of db from w1 to w2`. */
export function operationText(operation: OperationJson): string {
  const noun = operation.Kind === 'recover' ? 'recovery' : operation.Kind;
  return `${noun} of ${namesText(operation)} ${placeText(operation)}`;
}

const doneVerbs = {
  move: 'Moved',
  backup: 'Backed up',
  restore: 'Restored',
  recover: 'Recovered',
} as const;

export function successText(operation: OperationJson): string {
  const { Kind, Target, Volumes } = operation;
  const ids = Volumes.flatMap(({ Backup }) => (Backup === undefined ? [] : backupId(Backup)));
  const target = Kind === 'backup' ? ` to ${Target}` : '';
  const used = ids.length === 0 ? '' : ` (backup ${ids.join(', ')})`;
  // A recovery only creates the task's volumes that have no backup.
  const done = Kind === 'recover' ? Volumes.filter(({ Backup }) => Backup) : Volumes;
  return `${doneVerbs[Kind]} ${namesText({ ...operation, Volumes: done })} ${placeText(operation)}${target}${used}`;
}

export function failureText(operation: OperationJson): string {
  return `the ${operationText(operation)} has failed: ${operation.Error ?? 'no reason is known'}`;
}

/** `1.2GB of 2GB`; empty before the first byte. */
export function bytesText({ DoneBytes = 0, TotalBytes = 0 }: OperationJson): string {
  if (DoneBytes === 0) return '';
  const done = humanSize(DoneBytes);
  return TotalBytes < DoneBytes ? done : `${done} of ${humanSize(TotalBytes)}`;
}

export interface Step {
  readonly key: string;
  readonly text: string;
  /** Changes all the time. */
  readonly amount?: string;
}

export function stepOf(operation: OperationJson): Step {
  const text = `${operationText(operation)}: ${operation.Message ?? operation.Phase}`;
  return { key: operation.ID, text, amount: bytesText(operation) };
}

function lineOf({ text, amount = '' }: Step): string {
  return amount === '' ? text : `${text} (${amount})`;
}

/** A terminal gets a live line for each step, and a pipe a line for each change of one. */
export class StepDisplay {
  readonly #context: WorkflowContext;
  readonly #display: Display;
  readonly #live: WorkflowContext['live'];
  readonly #printed = new Map<string, { readonly text: string; readonly atMs: number }>();

  constructor(context: WorkflowContext, isQuiet: boolean) {
    this.#context = context;
    this.#display = new Display(context, isQuiet);
    this.#live = isQuiet ? undefined : context.live;
  }

  show(steps: readonly Step[]): void {
    if (this.#live === undefined) for (const step of steps) this.#append(step);
    else
      this.#live.show(
        steps.map((step) => ({ key: step.key, state: 'working', text: lineOf(step) })),
      );
  }

  /** Call this before any other output. */
  leave(): void {
    this.#live?.clear();
    this.#display.leave();
  }

  #append(step: Step): void {
    const nowMs = this.#context.nowMs();
    const last = this.#printed.get(step.key);
    const isDue = Boolean(step.amount) && nowMs - (last?.atMs ?? 0) >= pipePeriodMs;
    if (last?.text === step.text && !isDue) return;
    this.#printed.set(step.key, { text: step.text, atMs: nowMs });
    this.#display.show(lineOf(step));
  }
}
