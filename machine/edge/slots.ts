/**
 * HAProxy cannot add a backend while it runs, so its configuration has a number of spare ones, the
 * slots. Those of one kind are equal.
 */

/**
 * `gzip` compresses, `login` takes the questions of `login.ts`, `tcp` leads to the fallback. The
 * `safe` kinds take the requests that may be repeated, and the `young` kinds the other requests of the
 * same routes. The remaining routes have one slot, which shares no connection.
 */
export const slotKinds = [
  'plain',
  'gzip',
  'young-plain',
  'young-gzip',
  'safe-plain',
  'safe-gzip',
  'login',
  'tcp',
] as const;
export type SlotKind = (typeof slotKinds)[number];

/** An empty slot costs about 8 KiB. */
export const slotsMin: Readonly<Record<SlotKind, number>> = {
  plain: 32,
  gzip: 8,
  'young-plain': 128,
  'young-gzip': 32,
  'safe-plain': 128,
  'safe-gzip': 32,
  login: 8,
  tcp: 2,
};

/** Whether the slot keeps its connections to tasks, and repeats a request that got no answer. */
export function isRepeating(kind: SlotKind): boolean {
  return kind === 'safe-plain' || kind === 'safe-gzip' || kind === 'login';
}

/** Whether the slot's requests run once, and share young connections while it is busy. */
export function isYoung(kind: SlotKind): boolean {
  return kind === 'young-plain' || kind === 'young-gzip';
}

export interface SlotRange {
  readonly first: number;
  readonly count: number;
  /** Slots are taken in turn, so that a retried request does not meet the slot's next route. */
  readonly next: number;
}

export type SlotRanges = Readonly<Record<SlotKind, SlotRange>>;

/** The slots of a new worker, of which at least a third stay free. `needed` has one entry for each. */
export function freshRanges(needed: readonly SlotKind[]): SlotRanges {
  let end = 0;
  const ranges = slotKinds.map((kind) => {
    const first = end;
    end += Math.max(slotsMin[kind], Math.ceil(1.5 * needed.filter((one) => one === kind).length));
    return [kind, { first, count: end - first, next: first }];
  });
  return Object.fromEntries(ranges);
}

/** A worker that an earlier version has started may lack a kind. A route that needs it causes a reload. */
export function withAllKinds(ranges: Partial<SlotRanges>): SlotRanges {
  const all = slotKinds.map((kind) => [kind, ranges[kind] ?? { first: 0, count: 0, next: 0 }]);
  return Object.fromEntries(all);
}

/** The next slot of the range that is not `taken`. Undefined if there is none. */
export function freeSlot(
  { first, count, next }: SlotRange,
  taken: ReadonlySet<number>,
): number | undefined {
  for (let step = 0; step < count; step += 1) {
    const slot = first + ((next - first + step) % count);
    if (!taken.has(slot)) return slot;
  }
  return undefined;
}

export function slotName(slot: number): string {
  return `r${slot}`;
}

/** Undefined for the other sections of the configuration. Also accepts `SLOT/SERVER`. */
export function slotOf(name: string): number | undefined {
  const digits = /^r(\d+)(\/|$)/.exec(name)?.[1];
  return digits === undefined ? undefined : Number(digits);
}
