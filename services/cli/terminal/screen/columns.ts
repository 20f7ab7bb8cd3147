/** How a terminal treats the columns of all tables. A column's head decides. Pure. */
import type { Tone } from './text.ts';

/**
 * A `name` or `state` stays whole and in its row. A `reference` may lose its middle. A `note` is
 * free text, which wraps. Any `other` column stays whole, but may move below its row.
 */
export type Role = 'name' | 'state' | 'reference' | 'note' | 'other';

const heads: Readonly<Record<Exclude<Role, 'other'>, RegExp>> = {
  name: /^((VOLUME |HOST)?NAMES?|NODE|SERVICE|VOLUMES?|NETWORK|ROUTE|GROUP|REPOSITORY|TAG)$/,
  state: /^((CURRENT )?STATE|(MANAGER )?STATUS|AVAILABILITY|REPLICAS|BACKENDS|ROLLOUT|PHASE)$/,
  reference: /^IMAGE$/,
  note: /^(ERROR|(BACKUP )?WARNING|CONDITIONS|MESSAGE|DETAILS|CHANGES|PLAN|RESULT|DESCRIPTION|CREATED BY|CMD)$/,
};

export function roleOf(head: string): Role {
  return (Object.keys(heads) as (keyof typeof heads)[]).find((r) => heads[r].test(head)) ?? 'other';
}

const states: readonly (readonly [Tone, RegExp])[] = [
  ['bad', /^(failed|rejected|orphaned|down|unreachable|dead|differs|cut off|exited \((?!0\)))/i],
  ['bad', /\(unhealthy\)/],
  ['doubtful', /→|\((paused|health: starting)\)/i],
  ['good', /^(running|up|active|leader|reachable|completed?|succeeded|ok|repaired)\b|^ready$/i],
  ['faint', /^(shutdown|remove|exited|created|superseded|in Docker)/i],
];

/** Of the counts in `0/0 (1/1 completed)`, the last one decides. */
function toneOfCount(text: string): Tone | undefined {
  const [, have, wanted] = [...text.matchAll(/(\d+)\/(\d+)/g)].at(-1) ?? [];
  if (have === wanted) return wanted === '0' ? 'faint' : 'good';
  // A job that has not completed may wait for its schedule.
  return have === '0' && !text.includes('completed') ? 'bad' : 'doubtful';
}

/** A state that is not known to be good, bad or over is on its way, or needs a look. */
export function toneOf(head: string, text: string): Tone | undefined {
  if (head === 'ERROR') return 'bad';
  if (/WARNING$|^CONDITIONS$/.test(head)) return 'doubtful';
  if (roleOf(head) !== 'state') return undefined;
  if (/^\d+\/\d+/.test(text)) return toneOfCount(text);
  return states.find(([, pattern]) => pattern.test(text))?.[0] ?? 'doubtful';
}

const duration =
  /\b(less than a|about an?|\d+) (mo(?=nth)|[smhdwy])(?:econd|inute|our|ay|eek|nth|ear)s?\b/gi;

/** Abbreviates ids and durations: `2 minutes ago` becomes `2m ago`. */
export function briefOf(head: string, text: string): string {
  if (head === 'ID') return text.replace(/^(\w{12})\w{13}\b/, '$1');
  if (!/^(CREATED|UPDATED|STARTED|REPORTED|AGE|EXPIRES|STATUS|STATE|LAST .*)$/.test(head)) {
    return text;
  }
  return text.replace(duration, (_all, count: string, unit: string) => {
    if (/^less/i.test(count)) return `0${unit}`;
    return `${/^about/i.test(count) ? 1 : count}${unit}`;
  });
}
