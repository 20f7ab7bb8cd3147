/** Customers of the shop. They arrive at a fixed rate, each on a new connection, and repeat nothing. */
import { type Ask, ask } from '../../edge/client.ts';
import { waitFor } from '../../support/wait.ts';
import { deadlineMs } from '../lab.ts';

export interface Visit {
  /** Absent for a page that needs no database. */
  readonly order?: string;
  readonly beganMs: number;
  readonly endedMs: number;
  /** Empty after a success. */
  readonly failure: string;
}

export class Customers {
  /** Both are in the order of their ends. */
  readonly pages: Visit[] = [];
  readonly orders: Visit[] = [];
  #timer: NodeJS.Timeout | undefined;
  #isPaused = false;

  start(site: Ask, periodMs = 330): Promise<void> {
    this.#timer = setInterval(() => {
      if (this.#isPaused) return;
      const order = `order-${process.hrtime.bigint()}`;
      void visit(site).then((page) => this.pages.push(page));
      void visit({ ...site, path: '/orders', body: order }).then((one) =>
        this.orders.push({ ...one, order }),
      );
    }, periodMs);
    return this.awaitService();
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  async pauseDuring(work: () => Promise<unknown>): Promise<void> {
    this.#isPaused = true;
    await work().finally(() => {
      this.#isPaused = false;
    });
  }

  acknowledged(): string[] {
    return this.orders.flatMap(({ order, failure }) => (failure === '' && order) || []);
  }

  /** What the customers have got since that time. */
  summary(fromMs: number): string {
    return `pages: ${summaryOf(this.pages, fromMs)}; orders: ${summaryOf(this.orders, fromMs)}`;
  }

  /** Waits until so many new orders in a row have succeeded, and as many pages. */
  async awaitService(count = 10): Promise<void> {
    const fromMs = Date.now();
    await waitFor('the shop serves', 2 * deadlineMs, async () =>
      [this.pages, this.orders].every((visits) => {
        const last = visits.filter(({ beganMs }) => beganMs > fromMs).slice(-count);
        for (const { failure } of last) if (failure !== '') throw new Error(failure);
        return last.length === count;
      }),
    );
  }
}

async function visit(what: Ask): Promise<Visit> {
  const beganMs = Date.now();
  const failure = await ask(what).then(
    ({ status }) => (status < 300 ? '' : `status ${status}`),
    String,
  );
  return { beganMs, endedMs: Date.now(), failure };
}

/** The longest time without a success since `fromMs`, and when it ended. */
export function longestGap(
  visits: readonly Visit[],
  fromMs: number,
): { ms: number; endMs: number } {
  const ends = visits
    .filter((one) => one.failure === '' && one.endedMs > fromMs)
    .map((one) => one.endedMs);
  const gaps = ends.map((endMs, at) => ({ ms: endMs - (ends[at - 1] ?? fromMs), endMs }));
  return gaps.reduce((longest, gap) => (gap.ms > longest.ms ? gap : longest));
}

/** A customer leaves after this time. */
const patienceMs = 8_000;

/** Counts the seconds since `fromMs` in which a request began that failed or took too long. */
export function failedSeconds(visits: readonly Visit[], fromMs: number): number {
  const failed = visits.filter(
    ({ beganMs, endedMs, failure }) =>
      beganMs >= fromMs && (failure !== '' || endedMs - beganMs > patienceMs),
  );
  return new Set(failed.map(({ beganMs }) => Math.floor((beganMs - fromMs) / 1000))).size;
}

export const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

function summaryOf(visits: readonly Visit[], fromMs: number): string {
  const failed = visits.filter(({ beganMs, failure }) => beganMs > fromMs && failure !== '');
  const kinds = [...new Set(failed.map(({ failure }) => ` (${failure})`))].join('');
  return `none for ${seconds(longestGap(visits, fromMs).ms)}, ${failed.length} failed${kinds}`;
}
