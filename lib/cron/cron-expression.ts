/** The times that a cron expression means in a time zone. */
import { Cron } from 'croner';
import { RecentMap } from '../collections.ts';
import { memoize } from '../memoize.ts';
import { plainCronForm } from './plain-form.ts';

/** Far more than a useful expression has; parsing takes time in proportion. */
const lengthMax = 200;
/** Each takes about 1 KB. */
export const expressionsMax = 4_096;
/** The jobs that share an expression wait for the same few times. */
const answersMax = 8;
/** More than there are zones. */
const timezonesMax = 1_024;

export class CronExpression {
  /** The library's object takes 85 KB, so it is made again for each new answer. */
  readonly #open: () => Cron;
  /** The last answers, each with the earliest time that it is known to follow. */
  readonly #answers = new RecentMap<number, number>(answersMax);

  /** Throws an `Error` that says what is wrong with the expression or the name of the time zone. */
  constructor(text: string, timezone: string) {
    const plain = plainCronForm(text);
    checkForm(plain);
    checkTimezone(timezone);
    this.#open = () => new Cron(plain, { mode: '5-part', timezone });
    try {
      this.#open();
    } catch (error) {
      const reason = error instanceof Error ? error.message.replace(/^CronPattern: /, '') : '';
      throw new Error(`"${text}" is not a cron expression: ${reason}`);
    }
  }

  /** The first time after `ms`; undefined if there is none, as for February 30. */
  next(ms: number): number | undefined {
    for (const [knownMs, fromMs] of this.#answers) {
      if (fromMs <= ms && ms < knownMs) return knownMs;
    }
    const nextMs = this.#open().nextRun(new Date(ms))?.getTime();
    if (nextMs !== undefined) this.#answers.set(nextMs, ms);
    return nextMs;
  }
}

const parse: (key: string) => CronExpression = /* @__PURE__ */ memoize(expressionsMax, (key) => {
  const [text, timezone]: [string, string] = JSON.parse(key);
  return new CronExpression(text, timezone);
});

/** Like the constructor, but returns a shared object: each list of services reads all schedules. */
export function cronExpression(text: string, timezone: string): CronExpression {
  // The spaces around an expression have no limit, and must not stay in the cache.
  return parse(JSON.stringify([text.trim(), timezone]));
}

/** The library also takes seconds, years and dates, which other programs read differently. */
function checkForm(text: string): void {
  const isShort = text.length <= lengthMax;
  if (isShort && (/^@[a-z]+$/.test(text) || /^\S+( +\S+){4}$/.test(text))) return;
  const shown = isShort ? text : `${text.slice(0, lengthMax)}…`;
  throw new Error(
    `"${shown}" is not a cron expression: write minute, hour, day of the month, month and day of ` +
      'the week, such as "0 3 * * *", or @hourly, @daily, @weekly, @monthly',
  );
}

/** Remembers valid names, because a `DateTimeFormat` is slow and holds memory outside the heap. */
const checkTimezone: (name: string) => string = /* @__PURE__ */ memoize(timezonesMax, (name) => {
  try {
    // Intl also takes offsets such as +01:00, which a manager of the previous release may refuse.
    if (/^[A-Z]/i.test(name)) {
      new Intl.DateTimeFormat('en', { timeZone: name });
      return name;
    }
  } catch {
    // Falls through to the same error.
  }
  throw new Error(`"${name}" is not a time zone: write a name such as Europe/Berlin or UTC`);
});

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;

/**
 * The longest time between two times of a valid expression within a year, without summer time. All
 * its hours have the same minutes, and all its days the same hours, so only the first are read in full.
 */
export function longestGapMs(text: string): number {
  const cron = new Cron(plainCronForm(text), { mode: '5-part', utcOffset: 0 });
  const next = (ms: number): number => cron.nextRun(new Date(ms))?.getTime() ?? Infinity;
  const firstMs = next(dayMs - 1);
  const endOf = (unitMs: number): number => firstMs - (firstMs % unitMs) + unitMs;
  let lastMs = firstMs;
  let gapMs = 0;
  for (const endMs of [endOf(hourMs), endOf(dayMs), firstMs + 366 * dayMs]) {
    const knownMs = lastMs - firstMs;
    for (;;) {
      const nextMs = next(lastMs);
      gapMs = Math.max(gapMs, nextMs - lastMs);
      if (nextMs >= endMs) break;
      lastMs = nextMs + knownMs;
    }
  }
  return gapMs;
}
