/** Chooses the backup of the cluster's state that a restore takes from a target. */
import { isShoalError, ShoalError } from '#lib/errors';
import { damageIn } from '#lib/restic/damage';
import { isAfter } from '#lib/restic/order';
import { shortId } from '#lib/restic/problems';
import type { Snapshot } from '#lib/restic/types';
import { printable } from '#lib/text/printable';
import { doubts } from '#manager/data/backups/restore/doubts';
import { indexAdvice, namedGapsMax } from '#manager/data/backups/restore/gaps';
import type { TargetRestoreRequest } from '#services/daemon/api/target-restore';

export type StateRequest = Pick<TargetRestoreRequest, 'url' | 'atMs' | 'backupId'>;

/** Clocks of machines differ by less, and a state is sealed sooner after its time was taken. */
export const clockSlackMs = 5 * 60_000;

export function describeState({ id, clusterId, lineage, hostname, timeMs }: Snapshot): string {
  const cluster = `${lineage === '' ? '' : 'a restored copy of '}cluster ${clusterId}`;
  const time = new Date(timeMs).toISOString();
  return printable(`${shortId(id)} of ${cluster}, made ${time} on ${hostname}`);
}

/**
 * Returns the newest backups of all clusters that the user may mean. A restored cluster takes the
 * place of its original, unless the original has gone on: then the restore may have been a drill.
 */
function candidatesIn(oldestFirst: readonly Snapshot[]): Snapshot[] {
  const spans = new Map<string, { readonly first: Snapshot; readonly last: Snapshot }>();
  for (const last of oldestFirst) {
    const key = `${last.clusterId}/${last.lineage}`;
    spans.set(key, { first: spans.get(key)?.first ?? last, last });
  }
  const all = [...spans.values()];
  const current = all.filter(
    ({ last }) =>
      !all.some((other) => {
        const isLater = isAfter(other.first, last);
        // The original has outlived the drill.
        const isLonger = last.lineage !== '' && isAfter(other.last, last);
        const isOriginal = other.first.lineage === '';
        return other.last.clusterId === last.clusterId && (isLater || (isLonger && isOriginal));
      }),
  );
  return current.map(({ last }) => last);
}

/** A state from before 0.7.0 has only its time. If that lies in the future, its place is not known. */
function newestIn(states: readonly Snapshot[], nowMs: number): Snapshot[] {
  const placed = states.filter(
    (one) => one.order !== undefined || one.timeMs <= nowMs + clockSlackMs,
  );
  return [...new Set([...candidatesIn(placed), ...candidatesIn(states)])];
}

function severalFit(states: readonly Snapshot[]): string {
  const list = states.map((snapshot) => `\n  ${describeState(snapshot)}`).join('');
  return `several backups fit; choose one with --id:${list}`;
}

/** Throws `not_found`, or `failed_precondition` if several backups fit. */
export function chooseState(
  oldestFirst: readonly Snapshot[],
  { url, atMs, backupId }: StateRequest,
  nowMs: number,
): Snapshot {
  const states = oldestFirst.filter(({ volumeId }) => volumeId === '');
  const [oldest] = states;
  if (oldest === undefined) {
    throw new ShoalError('not_found', `${url} has no backup of a cluster's state`);
  }
  const wanted = states.filter(({ timeMs }) => timeMs <= (atMs ?? timeMs));
  const [chosen, ...others] =
    backupId === '' ? newestIn(wanted, nowMs) : states.filter(({ id }) => id.startsWith(backupId));
  if (chosen === undefined) {
    const what = backupId === '' ? 'from that time or before' : `with the id ${backupId}`;
    const message = `${url} has no backup of a cluster's state ${what}; the oldest is ${describeState(oldest)}`;
    throw new ShoalError('not_found', message);
  }
  if (others.length === 0) return chosen;
  throw new ShoalError('failed_precondition', severalFit([chosen, ...others]));
}

/** Downloads a state. It rejects as `Repositories` does. */
export type ReadState<T> = (snapshot: Snapshot) => Promise<T>;

interface Gap {
  readonly snapshot: Snapshot;
  readonly doubt: 'missing' | 'damaged';
}

export interface IntactState<T> {
  readonly snapshot: Snapshot;
  readonly content: T;
}

async function attempt<T>(snapshot: Snapshot, read: ReadState<T>): Promise<IntactState<T> | Gap> {
  if (snapshot.isMissing) return { snapshot, doubt: 'missing' };
  try {
    return { snapshot, content: await read(snapshot) };
  } catch (error) {
    if (isShoalError(error) && damageIn(error) !== undefined) return { snapshot, doubt: 'damaged' };
    throw error;
  }
}

function gapsError(gaps: readonly Gap[], advice: string): ShoalError {
  const named = gaps
    .slice(0, namedGapsMax)
    .map(
      ({ snapshot, doubt }) =>
        `the state ${describeState(snapshot)}, cannot be restored, because ${doubts[doubt].reason}`,
    );
  const more = gaps.length > namedGapsMax ? [`nor can ${gaps.length - namedGapsMax} others`] : [];
  const repair = gaps.some(({ doubt }) => doubt === 'damaged')
    ? ` ${indexAdvice('restic rebuild-index')}.`
    : '';
  return new ShoalError(
    'failed_precondition',
    `${[...named, ...more].join('; ')}.${repair} ${advice}`,
  );
}

/**
 * Reads the state that `chooseState` takes. If that is missing or damaged, this throws
 * `failed_precondition`, and names the newest one before it that it could read.
 */
export async function readChosenState<T>(
  oldestFirst: readonly Snapshot[],
  request: StateRequest,
  nowMs: number,
  read: ReadState<T>,
): Promise<IntactState<T>> {
  const chosen = await attempt(chooseState(oldestFirst, request, nowMs), read);
  if ('content' in chosen) return chosen;
  const gaps = [chosen];
  const isOlder = (one: Snapshot): boolean =>
    one.volumeId === '' &&
    one.clusterId === chosen.snapshot.clusterId &&
    one.timeMs <= (request.atMs ?? one.timeMs) &&
    isAfter(chosen.snapshot, one) &&
    !gaps.some(({ snapshot }) => snapshot === one);
  for (;;) {
    const [snapshot, ...others] = newestIn(oldestFirst.filter(isOlder), nowMs);
    if (snapshot === undefined) throw gapsError(gaps, 'There is no intact state before it');
    if (others.length > 0) throw gapsError(gaps, `Before it, ${severalFit([snapshot, ...others])}`);
    const older = await attempt(snapshot, read);
    if ('content' in older) {
      const time = new Date(snapshot.timeMs).toISOString();
      const advice = `To go on with the newest intact state, of ${time}, repeat the command with --id ${shortId(snapshot.id)}`;
      throw gapsError(gaps, advice);
    }
    gaps.push(older);
  }
}

/** The first state after this one, of the same copy of its cluster, that the user could have chosen. */
export async function nextIntactState(
  oldestFirst: readonly Snapshot[],
  state: Snapshot,
  read: ReadState<unknown>,
): Promise<Snapshot | undefined> {
  for (const one of oldestFirst) {
    const isSameCopy = one.clusterId === state.clusterId && one.lineage === state.lineage;
    if (one.volumeId !== '' || !isSameCopy || !isAfter(one, state)) continue;
    if ('content' in (await attempt(one, read))) return one;
  }
  return undefined;
}
