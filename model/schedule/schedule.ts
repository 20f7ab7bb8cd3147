/** When a job runs by itself. */

import { type CronExpression, cronExpression } from '#lib/cron/cron-expression';
import type { ServiceSpec } from '#proto/gen/swarm';
import { stackOf } from '../access/roles.ts';
import { isJob } from '../service/iteration.ts';
import { forStoredWith, invalidLabel, parseLabel, read } from '../settings/read.ts';
import { settings } from '../settings/table.ts';
import { timesIn } from './times.ts';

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
  return isJob(spec) && timesIn(spec?.annotations?.labels) !== undefined;
}

export function isDrill(spec: ServiceSpec | undefined): boolean {
  return isJob(spec) && spec?.annotations?.labels[settings.drill.name] !== undefined;
}

/** A drill that the swarm has missed is made up, and waits for the one before it. */
const drillRules = { overlap: 'skip', deadlineMs: Number.MAX_SAFE_INTEGER } as const;

function parseDrill(spec: ServiceSpec, text: string): Schedule {
  const refuse = (reason: string): Error => invalidLabel(settings.drill.name, reason);
  if (!spec.replicatedJob)
    throw refuse('only a job can be a drill: give it the mode replicated-job');
  if (stackOf(spec.annotations) === '')
    throw refuse('a drill copies its stack, and this job has none');
  if (spec.annotations?.labels[label] !== undefined)
    throw refuse(`a drill has its own times: remove ${label}`);
  return { times: parseTimes(settings.drill.name, text, 'UTC'), ...drillRules };
}

function parseTimes(name: string, text: string, timezone: string): CronExpression {
  const times = parseLabel(name, () => cronExpression(text, timezone));
  // Expressions have no years, so any start will do.
  if (times.next(0) === undefined) throw invalidLabel(name, `"${text}" is never due`);
  return times;
}

/** Undefined if the service has no schedule. Throws `invalid_argument` with the label. */
export function parseSchedule(spec: ServiceSpec): Schedule | undefined {
  const labels = spec.annotations?.labels;
  const drill = read(labels, settings.drill);
  if (drill !== undefined) return parseDrill(spec, drill);
  const text = read(labels, settings.schedule);
  if (text === undefined) return undefined;
  if (!isJob(spec)) {
    const reason = 'only jobs have a schedule: create the service as replicated-job or global-job';
    throw invalidLabel(label, reason);
  }
  const timezone = read(labels, settings.timezone);
  // Check the time zone on its own, so that the error names the right label.
  parseLabel(settings.timezone.name, () => cronExpression('@daily', timezone));
  const times = parseTimes(label, text, timezone);
  const overlap = read(labels, settings.overlap);
  return { times, overlap, deadlineMs: read(labels, settings.deadline) };
}

// The annotations let the bundler leave the cron library out of `shoal`.
const ofJob = /* @__PURE__ */ forStoredWith(settings.schedule, parseSchedule);
const ofDrill = /* @__PURE__ */ forStoredWith(settings.drill, parseSchedule);

/** The schedule of a stored job. With an invalid one, the job never runs by itself. */
export function scheduleOf(spec: ServiceSpec | undefined): Schedule | undefined {
  return ofJob(spec) ?? ofDrill(spec);
}
