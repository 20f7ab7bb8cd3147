/** Turns the split of a release into weights of backends. All balancers use it. */
import type { TableRelease } from '#proto/gen/shoal';

export interface SideWeights {
  /** Of each stable backend. */
  readonly stable: number;
  /** Of each backend of the canary. */
  readonly canary: number;
}

/**
 * Returns the smallest whole weights that give the canary its share. If these exceed `weightMax`,
 * they are rounded, but a side with a share keeps a weight of at least 1.
 */
export function sideWeights(
  release: TableRelease | undefined,
  ready: { readonly stable: number; readonly canary: number },
  weightMax: number,
): SideWeights {
  if (release === undefined || ready.stable === 0 || ready.canary === 0) {
    return { stable: 1, canary: 1 };
  }
  const percent = Math.min(100, release.canaryPercent);
  const stable = (100 - percent) * ready.canary;
  const canary = percent * ready.stable;
  const divisor = Math.max(
    greatestCommonDivisor(stable, canary),
    Math.max(stable, canary) / weightMax,
  );
  const scaled = (weight: number): number =>
    weight === 0 ? 0 : Math.max(1, Math.round(weight / divisor));
  return { stable: scaled(stable), canary: scaled(canary) };
}

function greatestCommonDivisor(a: number, b: number): number {
  return b === 0 ? a : greatestCommonDivisor(b, a % b);
}
