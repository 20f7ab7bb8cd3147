/** Which backups of a series stay. The rules are like those of `restic forget`. */
import type { ValueType } from '../values.ts';

export const retentionRules = ['last', 'hourly', 'daily', 'weekly', 'monthly', 'yearly'] as const;
export type RetentionRule = (typeof retentionRules)[number];

/** A backup stays if one of the rules keeps it. `all` removes nothing. */
export type Retention = Readonly<Partial<Record<RetentionRule, number>>> | 'all';

export const defaultVolumeRetention = 'last=3,daily=7,weekly=4,monthly=6';
/** The removal of a volume leads to a backup at once, which must not displace the one before. */
export const defaultStateRetention = 'last=10,hourly=24,daily=7,weekly=4';

/** More than a year of hourly backups. restic reads every snapshot for most of its commands. */
const keptMax = 10_000;
const lengthMax = 200;

const syntax = `all, or RULE=COUNT,… with the rules ${retentionRules.join(', ')}`;

function parseRetention(text: string): Retention {
  if (text.length > lengthMax) throw new Error(`the rules have more than ${lengthMax} characters`);
  if (text.trim() === 'all') return 'all';
  const counts: Partial<Record<RetentionRule, number>> = {};
  // Spaces separate rules, too, because a comma ends a field of --mount.
  const entries = text.split(/[\s,]+/).filter((entry) => entry !== '');
  for (const entry of entries.length === 0 ? [text] : entries) {
    const [, name, digits] = /^([a-z]+)=(\d+)$/.exec(entry) ?? [];
    const rule = retentionRules.find((known) => known === name);
    if (rule === undefined) {
      throw new Error(`${JSON.stringify(entry)} is not a rule: write ${syntax}`);
    }
    if (counts[rule] !== undefined) throw new Error(`the rule ${rule} is given twice`);
    const count = Number(digits);
    if (count < 1 || count > keptMax) {
      throw new Error(`${entry} is out of range: a rule keeps 1 to ${keptMax} backups`);
    }
    counts[rule] = count;
  }
  return counts;
}

/** Rewrites `Daily = 7` and `daily: 7`. */
function plainRetention(text: string): string {
  const parts = text.toLowerCase().split(/[=:]/);
  return parts.map((part) => part.trim()).join('=');
}

export const retention = {
  syntax,
  parse: parseRetention,
  joiner: ',',
  plain: plainRetention,
} as const satisfies ValueType<Retention>;
