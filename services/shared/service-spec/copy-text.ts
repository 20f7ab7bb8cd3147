/** Describes copies of stacks and drills, for the command line and the dashboard. */

import { humanDuration } from '#lib/text/human-duration';
import type { CopyJson } from '../api-types/copies.ts';

const dayMs = 86_400_000;

/** Completes "it expires". */
export function expiryText({ Phase, Drill, ExpiresAt }: CopyJson, nowMs: number): string {
  if (Phase === 'removing') return 'now (removing)';
  if (Drill) return 'after its drill';
  const leftMs = Date.parse(ExpiresAt) - nowMs;
  // `humanDuration` rounds days down, and has no days beyond two weeks.
  const left = `in ${leftMs >= 2 * dayMs ? `${Math.round(leftMs / dayMs)} days` : secondsText(leftMs / 1_000)}`;
  return Phase === 'ready' ? left : `${left} (${Phase})`;
}

export function secondsText(seconds: number | undefined): string {
  return seconds === undefined ? '' : humanDuration(Math.max(0, seconds) * 1_000).toLowerCase();
}
