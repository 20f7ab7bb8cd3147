/** Finds the label that says when a job runs, without parsing it. */

import { type Labels, settings } from '../settings/table.ts';

/** A drill has a schedule, too. Undefined for a job that runs whenever it changes. */
export function timesIn(labels: Labels | null | undefined): string | undefined {
  return labels?.[settings.schedule.name] ?? labels?.[settings.drill.name];
}
