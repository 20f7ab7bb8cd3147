/** Finds the routes whose requests have stopped waiting for a service, because it took too long. */
import { durationText } from '#lib/text/units';
import { nsPerMs } from '#lib/time-units';
import { settings } from '#model/settings/table';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import type { RoutesJson } from '#services/shared/api-types/edge';
import { routeName, routesText } from '#services/shared/service-spec/route-text';
import type { DeployContext } from '../context.ts';

export class ExpiredHolds {
  readonly #context: DeployContext;
  readonly #startMs: number;
  /** The services for which requests may have waited. */
  readonly #awaitedIds = new Set<string>();

  constructor(context: DeployContext) {
    this.#context = context;
    this.#startMs = context.nowMs();
  }

  /** Call for each look at a service that the command has changed. */
  notice({ ID, Spec, UpstreamStatus, UpdateStatus }: ServiceJson): void {
    const isMarked = Spec.Labels?.[settings.holdRoutes.name] === 'true';
    const isNeeded = isMarked || UpstreamStatus !== undefined || routesText(Spec) !== '';
    if (isNeeded && UpdateStatus !== undefined) this.#awaitedIds.add(ID);
  }

  /** By the id of the service that was awaited. Empty if the routes cannot be listed. */
  async warnings(): Promise<ReadonlyMap<string, string>> {
    const warnings = new Map<string, string>();
    if (this.#awaitedIds.size === 0) return warnings;
    const client = this.#context.client();
    const list = await client.get<RoutesJson>('/shoal/v1/routes').catch(() => undefined);
    const lastedMs = this.#context.nowMs() - this.#startMs;
    for (const id of this.#awaitedIds) {
      const routes = (list?.Routes ?? []).filter(
        ({ ExpiredHold: hold }) => hold?.ServiceID === id && hold.AgeMs <= lastedMs,
      );
      if (routes.length === 0) continue;
      const waitMs = Math.min(...routes.flatMap(({ ExpiredHold }) => ExpiredHold?.WaitMs ?? []));
      const text =
        `requests to ${routes.map(routeName).join(', ')} stopped waiting after ` +
        `${durationText(waitMs * nsPerMs)}, before a new task was ready, and may have failed: ` +
        `${settings.routeWait.name} sets that time`;
      warnings.set(id, text);
    }
    return warnings;
  }
}
