/** The events about moves, backups and restores of volumes, and about backup targets. */
import { damageText } from '#lib/restic/damage';
import { withoutStorageDetail } from '#lib/restic/problems';
import { printable, shortened } from '#lib/text/printable';
import type { Change, Commit, ReadTx } from '#manager/state/store/types';
import { damageNames } from '#model/backups/damage';
import { backupTargets, targetName } from '#model/backups/targets';
import { deepEqual } from '#model/base/equal';
import { rfc3339 } from '#model/base/time';
import { verbOf, volumeNamesOf, volumeOperations } from '#model/volumes/operations';
import { trackedVolumes } from '#model/volumes/tracked';
import {
  type BackupTarget,
  type StoreRecord,
  type TrackedVolume,
  type VolumeOperation,
  VolumeOperationKind,
  VolumeOperationPhase,
} from '#proto/gen/swarm';

export type ResourceChange = Extract<Change, { table: 'resource' }>;
type Attributes = Record<string, string>;

/** The operation, or the status of the backups, has the whole text. */
const messageCharsMax = 500;

/** Viewers read events, too. */
function messageOf(error: string): string {
  return printable(shortened(withoutStorageDetail(error), messageCharsMax));
}

export function trackedEvent(
  { kind, object, previous }: ResourceChange,
  view: ReadTx,
  commit: Commit,
): StoreRecord | undefined {
  if (kind === 'remove') return undefined;
  const [record, before] = [trackedVolumes.of(object), previous && trackedVolumes.of(previous)];
  return copyEvent(record, before, view) ?? refusedBackup(record, before, commit);
}

function stateOf({ phase }: VolumeOperation): string {
  if (phase === VolumeOperationPhase.SUCCEEDED) return 'succeeded';
  if (phase === VolumeOperationPhase.FAILED) return 'failed';
  // This one tells who has cancelled an operation: the leader ends it later.
  return phase === VolumeOperationPhase.ABORTING ? 'aborting' : 'started';
}

export function operationEvent(change: ResourceChange): StoreRecord | undefined {
  if (change.kind === 'remove') return undefined;
  const operation = volumeOperations.of(change.object);
  const before = change.previous && volumeOperations.of(change.previous);
  const state = stateOf(operation);
  if (before !== undefined && stateOf(before) === state) return undefined;
  const { id, kind, error, target, stack } = operation;
  const names = volumeNamesOf(operation);
  const [name = ''] = names;
  const backup = operation.volumes.find((volume) => volume.backup !== undefined)?.backup;
  const attributes: Attributes = {
    name,
    state,
    operation: id,
    'node.id': operation.toNodeId,
    'node.name': operation.toHostname,
    ...(names.length > 1 && { volumes: names.join(' ') }),
    ...(kind !== VolumeOperationKind.BACKUP && {
      'from.id': operation.fromNodeId,
      'from.name': operation.fromHostname,
    }),
    ...(target !== '' && { target }),
    ...(backup && { 'backup.id': backup.id, 'backup.time': rfc3339(backup.time) }),
    ...(error !== '' && { message: messageOf(error) }),
  };
  return { type: 'volume', action: verbOf(operation), id: name, attributes, stack };
}

function volumeEvent(action: string, { name }: TrackedVolume, attributes: Attributes): StoreRecord {
  return { type: 'volume', action, id: name, attributes: { name, ...attributes }, stack: '' };
}

function copyEvent(
  record: TrackedVolume,
  before: TrackedVolume | undefined,
  view: ReadTx,
): StoreRecord | undefined {
  const copy = record.formerCopies.find(
    ({ nodeId, asideName }) =>
      asideName !== '' &&
      !before?.formerCopies.some((one) => one.nodeId === nodeId && one.asideName === asideName),
  );
  if (copy === undefined) return undefined;
  return volumeEvent('set-aside', record, {
    copy: copy.asideName,
    'node.id': copy.nodeId,
    'node.name': view.node.get(copy.nodeId)?.description?.hostname ?? '',
    ...(copy.expiresAt && { expires: rfc3339(copy.expiresAt) }),
  });
}

/** A backup that could not even begin has no operation. */
function refusedBackup(
  record: TrackedVolume,
  before: TrackedVolume | undefined,
  { changes }: Commit,
): StoreRecord | undefined {
  const { id, backupError, nodeId, hostname } = record;
  if (backupError === '' || backupError === before?.backupError) return undefined;
  const hasOperation = changes.some(
    ({ table, object }) =>
      table === 'resource' &&
      object.kind === volumeOperations.kind &&
      volumeOperations.of(object).volumes.some((volume) => volume.id === id),
  );
  if (hasOperation) return undefined;
  const node = { 'node.id': nodeId, 'node.name': hostname };
  return volumeEvent('backup', record, {
    state: 'failed',
    ...node,
    message: messageOf(backupError),
  });
}

function checkAttributes(target: BackupTarget, before: BackupTarget): Attributes | undefined {
  const { damage, checkedAt, checkError } = target;
  if (checkError !== '' && checkError !== before.checkError) {
    return { state: 'failed', message: messageOf(checkError) };
  }
  if (damage?.kind === before.damage?.kind && deepEqual(checkedAt, before.checkedAt))
    return undefined;
  if (damage === undefined) return { state: 'succeeded' };
  return { state: 'damaged', message: damageText(damageNames[damage.kind]) };
}

/** The URL is left out: it may name a user or a host that viewers need not know. */
export function targetEvent({ kind, object, previous }: ResourceChange): StoreRecord | undefined {
  const target = backupTargets.of(object);
  const before = kind === 'update' ? previous && backupTargets.of(previous) : undefined;
  const name = targetName(target);
  const event = (action: string, attributes: Attributes = {}): StoreRecord => ({
    type: 'backup-target',
    action,
    id: name,
    attributes: { name, ...attributes },
    stack: '',
  });
  if (before === undefined || !deepEqual(target.spec, before.spec)) return event(kind);
  const check = checkAttributes(target, before);
  if (check !== undefined) return event('check', check);
  const { lastStateBackup: backup, stateError, pruneError } = target;
  if (backup !== undefined && backup.id !== before.lastStateBackup?.id) {
    return event('backup', { state: 'succeeded', 'backup.id': backup.id });
  }
  if (stateError !== '' && stateError !== before.stateError) {
    return event('backup', { state: 'failed', message: messageOf(stateError) });
  }
  if (pruneError === '' || pruneError === before.pruneError) return undefined;
  return event('prune', { state: 'failed', message: messageOf(pruneError) });
}
