/**
 * Passes routes from services that are removed to their successors, without a failed request. A
 * successor starts without routes, takes them in one transaction once it runs, and only then does
 * the old service go.
 */

import { withInterrupt } from '#lib/process/exit';
import { readStored } from '#model/settings/read';
import { settings } from '#model/settings/table';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { hasStatus, path } from '#services/shared/client/api';
import { retrying, untilClear } from '#services/shared/client/wait';
import { withoutRoutes } from '#services/shared/service-spec/route-labels';
import type { DeployContext } from '../context.ts';
import type { Passage } from '../plan/routes.ts';
import { sendService } from '../service/send.ts';
import { silenced } from '../stack/announce.ts';
import { DryRunClient } from '../stack/dry-run.ts';
import { pruneServices } from '../stack/prune.ts';
import { stalledMsMax } from '../wait/wait.ts';

export class Handover {
  readonly #passages: readonly Passage[];

  constructor(passages: readonly Passage[] = []) {
    this.#passages = passages;
  }

  /**
   * Returns an empty one if the daemon refuses to run the services side by side, for example for a
   * published port. `rehearse` makes a dry run.
   */
  static async ifAccepted(
    passages: readonly Passage[],
    rehearse: (handover: Handover) => Promise<unknown>,
  ): Promise<Handover> {
    const handover = new Handover(passages);
    try {
      if (passages.length > 0) await rehearse(handover);
      return handover;
    } catch (error) {
      if (error instanceof AggregateError) return new Handover();
      throw error;
    }
  }

  get takers(): string[] {
    return this.#passages.map(({ to }) => to.Name);
  }

  /** Whether `finish` removes this service. */
  keeps(name: string): boolean {
    return this.#passages.some(({ from }) => from.Name === name);
  }

  /** The spec with which the service starts. */
  firstSpec(spec: ServiceSpecJson): ServiceSpecJson {
    return this.takers.includes(spec.Name) ? { ...spec, Labels: withoutRoutes(spec.Labels) } : spec;
  }

  /** Call when the successors run. A dry run has no tasks, and checks only the result. */
  async finish(context: DeployContext): Promise<void> {
    const givers = [...new Set(this.#passages.map(({ from }) => from))];
    const takers = new Set(this.#passages.map(({ to }) => to));
    const removals = givers.map(({ Name }) => ({ kind: 'service', id: Name, name: Name }) as const);
    if (context.client() instanceof DryRunClient) {
      await pruneServices(context, removals);
      for (const spec of takers) await setRoutes(context, spec, {});
      return;
    }
    for (const spec of takers) await takeRoutes(context, spec);
    for (const { key, from, to } of this.#passages) {
      context.note(`${key} moved from ${from.Name} to ${to.Name}\n`);
    }
    // Nodes do not report the requests of a task without routes, so these get their whole time.
    const drainMs = Math.max(
      0,
      ...givers.map(({ Labels }) => readStored(Labels, settings.routeDrain)),
    );
    if (drainMs > 0) await awaitDrain(context, drainMs);
    await pruneServices(context, removals);
  }
}

function awaitDrain(context: DeployContext, limitMs: number): Promise<void> {
  const wait = { limitMs, pace: 'slow', pausesFirst: true, atLimit: () => {} } as const;
  return withInterrupt(context, (interrupted) =>
    untilClear(context, { ...wait, interrupted }, async () => {
      // The call renews the deployment's lease.
      await context.client().get('/version');
      return 'the former services may still have requests';
    }),
  );
}

async function setRoutes(
  context: DeployContext,
  { Name, Labels = {} }: ServiceSpecJson,
  query: Record<string, string>,
): Promise<void> {
  const service = await context.client().get<ServiceJson>(path`/services/${Name}`);
  await sendService(silenced(context), service, { ...service.Spec, Labels }, query);
}

/** The daemon refuses while a task does not listen yet. */
function takeRoutes(context: DeployContext, spec: ServiceSpecJson): Promise<void> {
  const isTemporary = (error: unknown): boolean => hasStatus(error, 400);
  return withInterrupt(context, (interrupted) =>
    retrying(context, { limitMs: stalledMsMax, pace: 'slow', interrupted, isTemporary }, () =>
      setRoutes(context, spec, { takeRoutes: '1' }),
    ),
  );
}
