/** Ends streams and terminals when their user is removed, gets other rights, or expires. */
import type { Clock, Timer } from '#lib/clock';
import type { ApiRequest } from '../http/request.ts';

/** Looking at the state covers removals, expiry and the demotion of this manager alike. */
export const recheckMs = 500;

export class OpenRequests {
  readonly #clock: Clock;
  readonly #open = new Map<ApiRequest, () => boolean>();
  #timer: Timer | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add(request: ApiRequest, isStillAllowed: () => boolean): void {
    if (request.signal.aborted) return;
    this.#open.set(request, isStillAllowed);
    this.#timer ??= this.#clock.schedule(recheckMs, () => this.#recheck());
    request.signal.addEventListener('abort', () => this.#remove(request), { once: true });
  }

  #remove(request: ApiRequest): void {
    this.#open.delete(request);
    if (this.#open.size > 0) return;
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #recheck(): void {
    this.#timer = this.#clock.schedule(recheckMs, () => this.#recheck());
    for (const [request, isStillAllowed] of this.#open) {
      if (isStillAllowed()) continue;
      request.connection.destroy();
      this.#remove(request);
    }
  }
}
