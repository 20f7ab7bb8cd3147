/** The records of standalone containers, a small file for each. */

import type { Disk } from '#lib/disk/disk';
import { RecordFiles } from '#lib/disk/record-files';
import type { Logger } from '#lib/log';
import { noRestarts, type StandaloneRecord } from './types.ts';

export type Records = RecordFiles<StandaloneRecord>;

export const damagedAdvice =
  'its container is left as it is, but is not restarted; restore the file and restart shoald, ' +
  'or remove the container with "docker rm --force"';

function isComplete({ name, place, restart, phase, removal }: Partial<StandaloneRecord>): boolean {
  return (
    [name, restart?.name, phase, removal].every((text) => typeof text === 'string') &&
    [place?.networks, place?.ports, place?.hosts, place?.dns?.nameservers].every(Array.isArray)
  );
}

/** Whether the change ends the container. It may be the one that fills the disk. */
function isUrgent(before: StandaloneRecord, after: StandaloneRecord): boolean {
  return (
    (after.phase !== 'up' && after.phase !== before.phase) ||
    (after.isStoppedByHand && !before.isStoppedByHand) ||
    after.seenExit !== before.seenExit ||
    after.removal !== before.removal
  );
}

/** Containers whose files cannot be read are not managed. */
export function openRecords(
  folder: string,
  deps: { readonly disk: Disk; readonly log: Logger },
): Promise<Records> {
  return RecordFiles.open(folder, { kind: 'container', version: 1, isComplete, isUrgent }, deps);
}

/** Takes the place of a damaged record, with just enough to remove the container. */
export function recordForRemoval(
  id: string,
  removal: StandaloneRecord['removal'],
): StandaloneRecord {
  const dns = { nameservers: [], search: [], options: [] };
  return {
    id,
    name: id,
    place: { kind: 'own', networks: [], isOnBridge: true, ports: [], hostname: '', hosts: [], dns },
    restart: { name: 'no', retriesMax: 0 },
    autoRemove: false,
    stopGraceMs: 0,
    phase: 'stopping',
    isStoppedByHand: true,
    hasStarted: true,
    removal,
    ...noRestarts,
    seenExit: '',
    exitCode: 0,
  };
}
