/**
 * A gap is a newer backup that a restore cannot take although it may have counted as good. No restore
 * passes over one until the user has seen it. Pure.
 */

import { repairCommand } from '#lib/restic/damage';
import { isAfter } from '#lib/restic/order';
import { shortId } from '#lib/restic/problems';
import { shellWord } from '#lib/text/shell-quote';
import type { ReadTx } from '#manager/state/store/types';
import { msOfTimestamp } from '#model/base/time';
import { isRestricted } from '#model/rebuild/record';
import type { RestoreBackupRequest } from '#proto/gen/swarm';
import { timeText } from '../snapshots.ts';
import { type Doubted, doubts, type Found } from './doubts.ts';
import { isUpTo, type Listing, type Series, seriesNamed } from './series.ts';

/** How many backups a message or a plan names. */
export const namedGapsMax = 3;

/** The newest first. */
export function gapsIn({ passedOver }: Series, atMs: number | undefined): Doubted[] {
  return passedOver
    .filter(({ backup, doubt }) => doubts[doubt].isGap && isUpTo(backup, atMs))
    .reverse();
}

/** The gaps after the chosen backups. `withPartners` adds those of volumes that get no backup. */
export function gapsAfter(
  listing: Listing,
  chosen: readonly Found[],
  atMs: number | undefined,
  withPartners: boolean,
): Doubted[] {
  const isConcerned = (one: Found): boolean => {
    const own = chosen.find(({ volumeId }) => volumeId === one.volumeId);
    if (own !== undefined) return isAfter(one, own);
    const isPartner = ({ operationId }: Found): boolean => operationId === one.operationId;
    return withPartners && one.operationId !== '' && chosen.some(isPartner);
  };
  const names = new Set(listing.found.filter(isConcerned).map(({ volumeName }) => volumeName));
  return [...names]
    .flatMap((name) => seriesNamed(listing, name))
    .flatMap((series) => gapsIn(series, atMs))
    .filter(({ backup }) => isConcerned(backup));
}

/** Names the backup, and says what is wrong with it. Has no full stop. */
export function passedOverText({ backup, doubt }: Doubted): string {
  const { id, volumeName, timeMs } = backup;
  return `backup ${shortId(id)} of ${volumeName} (${timeText(timeMs)}) is not used, because ${doubts[doubt].reason}`;
}

/** The command that repeats the request with this backup. */
function commandFor(request: RestoreBackupRequest, { id }: Found): string {
  const { volumeName, newName, at } = request;
  // A request for the files of a backup does not tell its command.
  if (request.isForFiles) return `add --id ${shortId(id)}`;
  const values = {
    '--from': request.fromNode,
    [request.isInto ? '--into' : '--to']: newName,
    '--node': request.toNode,
    '--target': request.target,
    '--at': at && timeText(msOfTimestamp(at)),
    '--id': shortId(id),
  };
  const words = [
    `shoal ${request.isRecovery ? 'volume recover' : 'backup restore'} ${volumeName}`,
    ...Object.entries(values).flatMap(([flag, value]) =>
      value ? `${flag} ${shellWord(value)}` : [],
    ),
    ...(request.allowsEmpty ? ['--allow-empty'] : []),
    ...(request.includesGroup ? ['--together'] : []),
  ];
  return `run "${words.join(' ')}"`;
}

export function indexAdvice(command: string): string {
  return `If the target has lost only files of its index, "${command}" mends that`;
}

/** A swarm that is held back repairs no target. */
function repairAdvice(view: ReadTx, { target }: Found): string {
  return indexAdvice(isRestricted(view) ? 'restic rebuild-index' : repairCommand(target));
}

/**
 * Names the backups that are passed over, the newest first, and says how to go on. `intact` is the
 * backup that the request would take instead.
 */
export function gapsText(
  view: ReadTx,
  request: RestoreBackupRequest,
  gaps: readonly Doubted[],
  intact?: Found,
): string {
  const more = gaps.length > namedGapsMax ? [`nor are ${gaps.length - namedGapsMax} others`] : [];
  const named = [...gaps.slice(0, namedGapsMax).map(passedOverText), ...more].join('; ');
  const damaged = gaps.find(({ doubt }) => doubt === 'damaged')?.backup;
  const partial = gaps.find(
    ({ backup, doubt }) =>
      backup.volumeName === request.volumeName && (doubt === 'unconfirmed' || doubt === 'failed'),
  )?.backup;
  const sentences = [
    named,
    intact
      ? `To go on with the newest intact backup, of ${timeText(intact.timeMs)}, ${commandFor(request, intact)}`
      : 'There is no intact backup',
    ...(partial ? [`To take ${shortId(partial.id)} anyway, ${commandFor(request, partial)}`] : []),
    ...(damaged ? [repairAdvice(view, damaged)] : []),
  ];
  return sentences.join('. ');
}
