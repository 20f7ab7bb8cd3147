/** The goal of a metric: a limit for its value, or for its ratio to the value of the peer. */

export interface Goal {
  readonly of: 'value' | 'ratio';
  readonly bound: 'at most' | 'at least';
  readonly limit: number;
  /** Printed in place of the limit. */
  readonly text?: string;
}

export type Verdict = 'reached' | 'missed' | '';

export function ratioAtMost(limit: number): Goal {
  return { of: 'ratio', bound: 'at most', limit };
}

export function ratioAtLeast(limit: number): Goal {
  return { of: 'ratio', bound: 'at least', limit };
}

export function valueAtMost(limit: number): Goal {
  return { of: 'value', bound: 'at most', limit };
}

export function valueAtLeast(limit: number): Goal {
  return { of: 'value', bound: 'at least', limit };
}

/** A higher rate than that of the peer. */
export function aheadOf(peer: string): Goal {
  return { ...ratioAtLeast(1), text: `ahead of ${peer}` };
}

/** Returns an empty verdict without a goal, or if the number that the goal limits is missing. */
export function judge(
  goal: Goal | undefined,
  value: number | undefined,
  ratio: number | undefined,
): Verdict {
  const actual = goal?.of === 'ratio' ? ratio : value;
  if (goal === undefined || actual === undefined) return '';
  const kept = goal.bound === 'at most' ? actual <= goal.limit : actual >= goal.limit;
  return kept ? 'reached' : 'missed';
}

export function goalText(goal: Goal | undefined, unit: string): string {
  if (goal === undefined) return '';
  if (goal.text !== undefined) return goal.text;
  const sign = goal.bound === 'at most' ? '≤' : '≥';
  return goal.of === 'ratio' ? `${sign} ${goal.limit}×` : `${sign} ${goal.limit} ${unit}`;
}
