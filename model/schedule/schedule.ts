/** When a job runs by itself. */
import { type CronExpression, cronExpression } from '#lib/cron/cron-expression';
import type { ServiceSpec } from '#proto/gen/swarm';
import { isJob } from '../service/iteration.ts';
import { forStoredWith, invalidLabel, parseLabel, read } from '../settings/read.ts';
import { settings } from '../settings/table.ts';

const label = settings.schedule.name;

export interface Schedule {
  readonly times: CronExpression;
  /** What to do if the previous run is still under way at a due time. */
  readonly overlap: ReturnType<typeof settings.overlap.type.parse>;
  /** How late a run may begin. */
  readonly deadlineMs: number;
}

/** Whether a job runs by its schedule, also if the schedule is invalid. */
export function hasSchedule(spec: ServiceSpec | undefined): boolean {
  return isJob(spec) && spec?.annotations?.labels[label] !== undefined;
}

/** Undefined if the service has no schedule. Throws `invalid_argument` with the label. */
export function parseSchedule(spec: ServiceSpec): Schedule | undefined {
  const labels = spec.annotations?.labels;
  const text = read(labels, settings.schedule);
  if (text === undefined) return undefined;
  if (!isJob(spec)) {
    const reason = 'only jobs have a schedule: create the service as replicated-job or global-job';
    throw invalidLabel(label, reason);
  }
  const timezone = read(labels, settings.timezone);
  // Check the time zone on its own, so that the error names the right label.
  parseLabel(settings.timezone.name, () => cronExpression('@daily', timezone));
  const times = parseLabel(label, () => cronExpression(text, timezone));
  // Expressions have no years, so any start will do.
  if (times.next(0) === undefined) throw invalidLabel(label, `"${text}" is never due`);
  const overlap = read(labels, settings.overlap);
  return { times, overlap, deadlineMs: read(labels, settings.deadline) };
}

/** The schedule of a stored job. With an invalid one, the job never runs by itself. */
export const scheduleOf: (spec: ServiceSpec | undefined) => Schedule | undefined =
  // The annotation lets the bundler leave the cron library out of `shoal`.
  /* @__PURE__ */ forStoredWith(settings.schedule, parseSchedule);
