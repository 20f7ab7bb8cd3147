/** The times that a cron expression means in a time zone. */
import { Cron } from 'croner';
import { plainCronForm } from './plain-form.ts';

/** Far more than a useful expression has; parsing takes time in proportion. */
const lengthMax = 200;

export class CronExpression {
  readonly #cron: Cron;
  /** The last answer: `nextMs` follows every time from `fromMs` on that is before it. */
  #known: { readonly fromMs: number; readonly nextMs: number } | undefined;

  /** Throws an `Error` that says what is wrong with the expression or the name of the time zone. */
  constructor(text: string, timezone: string) {
    const plain = plainCronForm(text);
    checkForm(plain);
    checkTimezone(timezone);
    try {
      this.#cron = new Cron(plain, { mode: '5-part', timezone });
    } catch (error) {
      const reason = error instanceof Error ? error.message.replace(/^CronPattern: /, '') : '';
      throw new Error(`"${text}" is not a cron expression: ${reason}`);
    }
  }

  /** The first time after `ms`; undefined if there is none, as for February 30. */
  next(ms: number): number | undefined {
    const known = this.#known;
    if (known !== undefined && known.fromMs <= ms && ms < known.nextMs) return known.nextMs;
    const nextMs = this.#cron.nextRun(new Date(ms))?.getTime();
    if (nextMs !== undefined) this.#known = { fromMs: ms, nextMs };
    return nextMs;
  }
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

function checkTimezone(name: string): void {
  try {
    // Offsets such as +01:00 are known to newer releases of Node.js only.
    if (/^[A-Z]/i.test(name)) {
      new Intl.DateTimeFormat('en', { timeZone: name });
      return;
    }
  } catch {
    // Falls through to the same error.
  }
  throw new Error(`"${name}" is not a time zone: write a name such as Europe/Berlin or UTC`);
}
