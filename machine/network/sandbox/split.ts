/**
 * Splits the connections of a service between the two sides of a release. A connection draws one of
 * a fixed number of lots, and the canary holds its share of them. So the share is exact and the rule
 * small, however many backends each side has. Pure.
 */

/** Two for each percent, because `nft` turns a set of one element into another kind of rule. */
export const lotCount = 200;

/**
 * For connections that draw in turn: the lots are spread evenly, so that the canary's part of any
 * run of connections is off by less than one. `phase` shifts them. The kernel begins with the first
 * lot after each change, so nodes with equal phases would all err to the same side.
 */
export function spreadLots(percent: number, phase: number): number[] {
  const share = (count: number): number => Math.floor((count * percent + (phase % 100)) / 100);
  return firstLots(100).filter((lot) => share(lot + 1) > share(lot));
}

/** For clients that draw by their address: the canary keeps its clients when its share grows. */
export function firstLots(percent: number): number[] {
  return Array.from({ length: (percent * lotCount) / 100 }, (_, lot) => lot);
}
