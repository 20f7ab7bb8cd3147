/**
 * Leaves processor time for the rest of the daemon: building the messages of a busy container could
 * keep the event loop busy all the time. All containers take turns.
 */
import type { Clock } from '#lib/clock';
import { Limiter } from '#lib/limiter';
import { Pacer, type PacerOptions } from '#lib/pacer';

/** Half of the time. A batch takes a few milliseconds, so the longest pause is rarely reached. */
const sendPace: PacerOptions = { share: 0.5, burstMs: 10, pauseMsMax: 200 };

export class Pace {
  readonly #clock: Clock;
  readonly #pacer: Pacer;
  readonly #turns = new Limiter(1);

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#pacer = new Pacer(sendPace, clock);
  }

  /** Runs `send` in its turn. Only its synchronous part counts: the next turn does not wait for it. */
  async run(send: () => Promise<void>, signal: AbortSignal): Promise<void> {
    const { sending } = await this.#turns.run(async () => {
      await this.#pacer.turn(signal);
      const startedAtMs = this.#clock.monotonic();
      const sending = send();
      this.#pacer.spend(this.#clock.monotonic() - startedAtMs);
      return { sending };
    });
    await sending;
  }
}
