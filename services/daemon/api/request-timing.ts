/** Measures a request until its answer begins, because a stream lasts as long as its client likes. */
import type { Clock } from '#lib/clock';
import { type EndTiming, probes } from '#lib/metrics/probes';
import type { Route } from './http/router.ts';

export class RequestTiming {
  /** The labels come from the route and not from the request, so that clients cannot add series. */
  route: Route | undefined;
  #end: EndTiming<'method' | 'route' | 'code'> | undefined;

  constructor(clock: Clock) {
    this.#end = probes.apiRequest.start(clock);
  }

  /** Only the first call counts. */
  end(status: number): void {
    const { verb = '', pattern = 'unknown' } = this.route ?? {};
    this.#end?.({ method: verb, route: pattern, code: String(status) });
    this.#end = undefined;
  }
}
