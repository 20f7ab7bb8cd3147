/**
 * When a job runs by itself. Docker's clients have no options for it, so labels of the service hold
 * the schedule.
 */
import { CronExpression } from '#lib/cron/cron-expression';
import { plainCronForm } from '#lib/cron/plain-form';
import { explain, type ShoalError } from '#lib/errors';
import { parseDuration } from '#lib/text/duration';
import type { ServiceSpec } from '#proto/gen/swarm';
import { isJob } from '../revision/iteration.ts';
import { invalid } from '../validate/common.ts';

export const scheduleLabel = 'shoal.schedule';
export const timezoneLabel = 'shoal.schedule.timezone';
export const overlapLabel = 'shoal.schedule.overlap';
export const deadlineLabel = 'shoal.schedule.deadline';
export const scheduleLabels = [scheduleLabel, timezoneLabel, overlapLabel, deadlineLabel] as const;

/** What to do if the previous run is still under way at a due time. */
export const overlaps = ['skip', 'queue', 'replace'] as const;
export type Overlap = (typeof overlaps)[number];

export const timezoneDefault = 'UTC';
export const overlapDefault: Overlap = 'skip';
export const deadlineDefault = '10m';
/** Shorter than this, a run would be skipped whenever the leader changes at its due time. */
const deadlineMsMin = 60_000;
const deadlineMsMax = 7 * 24 * 60 * 60_000;
const nsPerMs = 1e6;

export interface Schedule {
  readonly times: CronExpression;
  readonly overlap: Overlap;
  /** How late a run may begin. */
  readonly deadlineMs: number;
}

type Labels = Readonly<Record<string, string>>;

/** Whether a job runs by its schedule, also if the schedule is invalid. */
export function hasSchedule(spec: ServiceSpec | undefined): boolean {
  return isJob(spec) && spec?.annotations?.labels[scheduleLabel] !== undefined;
}

/**
 * Returns the labels with the schedule in the form that is stored. A leader of version 0.2.0 cannot
 * read other spellings, and would never start the job.
 */
export function withPlainSchedule(labels: Labels): Labels {
  const text = labels[scheduleLabel];
  return text === undefined ? labels : { ...labels, [scheduleLabel]: plainCronForm(text) };
}

/** Throws `invalid_argument` with the name of the label. */
function parseSchedule(labels: Labels): Schedule {
  const timezone = labels[timezoneLabel] ?? timezoneDefault;
  // Check the time zone on its own, so that the error names the right label.
  parsed(timezoneLabel, () => new CronExpression('@daily', timezone));
  const text = labels[scheduleLabel] ?? '';
  const times = parsed(scheduleLabel, () => new CronExpression(text, timezone));
  const wanted = labels[overlapLabel] ?? overlapDefault;
  const overlap = overlaps.find((known) => known === wanted);
  if (overlap === undefined) {
    throw invalid(`Labels.${overlapLabel}`, `"${wanted}" is not ${overlaps.join(', ')}`);
  }
  const deadline = labels[deadlineLabel] ?? deadlineDefault;
  const deadlineMs = parsed(deadlineLabel, () => parseDuration(deadline)) / nsPerMs;
  if (deadlineMs < deadlineMsMin || deadlineMs > deadlineMsMax) {
    throw invalid(`Labels.${deadlineLabel}`, `"${deadline}" is not between 1m and 168h`);
  }
  return { times, overlap, deadlineMs };
}

function parsed<T>(label: string, parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    throw invalid(`Labels.${label}`, explain(error));
  }
}

/** Refuses labels that would have no effect. */
export function validateSchedule(spec: ServiceSpec): void {
  const labels = spec.annotations?.labels ?? {};
  const given = Object.keys(labels).filter((label) => isScheduleLabel(label));
  const [first] = given;
  if (first === undefined) return;
  const unknown = given.find((label) => !scheduleLabels.some((known) => known === label));
  if (unknown !== undefined) {
    throw invalid(`Labels.${unknown}`, `unknown label: write ${scheduleLabels.join(', ')}`);
  }
  if (!isJob(spec)) {
    const reason = 'only jobs have a schedule: create the service as replicated-job or global-job';
    throw invalid(`Labels.${first}`, reason);
  }
  if (labels[scheduleLabel] === undefined) {
    throw invalid(`Labels.${first}`, `it has no effect without the label ${scheduleLabel}`);
  }
  // Expressions have no years, so any start will do.
  if (parseSchedule(labels).times.next(0) === undefined) {
    throw invalid(`Labels.${scheduleLabel}`, `"${labels[scheduleLabel]}" is never due`);
  }
}

function isScheduleLabel(label: string): boolean {
  return label === scheduleLabel || label.startsWith(`${scheduleLabel}.`);
}

/** Specs are immutable, and each is asked for its schedule many times. */
const cache = new WeakMap<ServiceSpec, Schedule | ShoalError>();

/**
 * The schedule of a stored job; undefined if it has none. Returns the error if the schedule is
 * invalid: managers of older releases store any label.
 */
export function scheduleOf(spec: ServiceSpec | undefined): Schedule | ShoalError | undefined {
  if (spec === undefined || !hasSchedule(spec)) return undefined;
  const known = cache.get(spec);
  if (known !== undefined) return known;
  let schedule: Schedule | ShoalError;
  try {
    schedule = parseSchedule(spec.annotations?.labels ?? {});
  } catch (error) {
    schedule = error as ShoalError;
  }
  cache.set(spec, schedule);
  return schedule;
}
