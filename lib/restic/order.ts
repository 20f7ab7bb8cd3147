/**
 * The order of backups, which holds whatever the clocks say. Each upload reads the repository, and
 * takes a number above all that it finds there. The number is at least the backup's time in
 * milliseconds, so backups without one, from versions before 0.7.0, fit in by their time. Pure.
 */
import type { Listing, StoredSnapshot } from './tags.ts';
import type { Snapshot } from './types.ts';

type Ordered = Pick<Snapshot, 'timeMs' | 'order'>;

export function orderOf({ order, timeMs }: Ordered): number {
  return order ?? timeMs;
}

/** Sorts the oldest first. */
export function byOrder(a: Ordered, b: Ordered): number {
  return orderOf(a) - orderOf(b) || a.timeMs - b.timeMs;
}

export function isAfter(a: Ordered, b: Ordered): boolean {
  return byOrder(a, b) > 0;
}

/** The number of a new backup. It also follows `afterOrder`, and the backups that are missing. */
export function nextOrder(
  { snapshots, receipts }: Listing,
  timeMs: number,
  afterOrder = 0,
): number {
  const known = [
    ...snapshots.map(({ snapshot }) => snapshot),
    ...receipts.flatMap(({ backup }) => backup ?? []),
  ];
  const last = known.reduce((max, one) => Math.max(max, orderOf(one)), afterOrder);
  return Math.max(Math.floor(timeMs), Math.floor(last) + 1);
}

/** Sorts the oldest first. A snapshot without a number follows its parent, whatever their times. */
export function inOrder(stored: readonly StoredSnapshot[]): StoredSnapshot[] {
  const orders = new Map(stored.map(({ snapshot }) => [snapshot.id, orderOf(snapshot)]));
  const placed = (one: StoredSnapshot): StoredSnapshot => {
    const { snapshot, parentId = '' } = one;
    const order = (orders.get(parentId) ?? -1) + 1;
    if (snapshot.order !== undefined || order <= snapshot.timeMs) return one;
    orders.set(snapshot.id, order);
    return { ...one, snapshot: { ...snapshot, order } };
  };
  return stored
    .toSorted((a, b) => a.snapshot.timeMs - b.snapshot.timeMs)
    .map(placed)
    .sort((a, b) => byOrder(a.snapshot, b.snapshot));
}
