/** The return to an earlier spec can bring back protections, which the nodes must confirm. */
import type { ServiceJson } from '#services/shared/api-types/cluster';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import {
  awaitProtections,
  hasProtections,
  protectionsDiffer,
  requireEnforced,
} from '#services/workflows/deploy/routes/protections';
import type { WaitFlags } from '#services/workflows/deploy/wait/wait';
import type { Context } from '../../context.ts';

/**
 * Throws if the protections have changed and a node lags. `service` is from before the change.
 * `earlier` is undefined if it could not be read.
 */
export async function confirmReturn(
  context: Context,
  service: ServiceJson,
  earlier: ServiceSpecJson | undefined,
  flags: WaitFlags,
): Promise<void> {
  if (earlier !== undefined && !hasProtections(earlier)) return;
  const routes = await awaitProtections(context, [service.ID], flags);
  if (earlier === undefined || protectionsDiffer(service.Spec, earlier)) requireEnforced(routes);
}
