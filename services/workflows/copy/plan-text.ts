/** Describes the plan of a copy of a stack, and its result. */

import type { CopyJson } from '#services/shared/api-types/copies';
import type { Item } from '#services/shared/api-types/derive';
import {
  dumpLine,
  fateOf,
  gapTexts,
  oldestData,
  section,
} from '#services/workflows/rebuild/plan-text';

function volumeLine(volume: Item<CopyJson['Volumes']>, nowMs: number): string {
  const { Name, To, Hostname } = volume;
  const fate = fateOf({ ...volume, ...(To && { Outcome: 'due' }) }, nowMs);
  return To ? `${Name}: ${fate}, becomes ${To} on ${Hostname}` : `${Name}: ${fate}`;
}

export function planText(copy: CopyJson): string {
  const nowMs = Date.parse(copy.CreatedAt);
  const secrets = copy.SourceSecrets.map((name) => `${name} becomes ${copy.Secrets[name]}`);
  return [
    section('Services', [copy.Services.toSorted().join(', ')]),
    section('Volumes', copy.Volumes.map((volume) => volumeLine(volume, nowMs)).sort()),
    section('Newer backups', gapTexts(copy)),
    section('Dumps', copy.Loads.map(dumpLine)),
    section('Secrets', secrets),
    section('Notes', copy.Notes),
  ].join('');
}

export function resultText(copy: CopyJson): string {
  const { Stack, Source, ExpiresAt } = copy;
  const oldest = oldestData(copy.Volumes, Date.parse(copy.CreatedAt));
  const data =
    oldest === undefined ? 'No volume was restored' : `Its oldest data was ${oldest.age} old`;
  return `${Stack} is a closed copy of ${Source} until ${ExpiresAt.slice(0, 19)}Z. ${data}.\n`;
}
