/**
 * Keeps an absent `Order` apart from `stop-first` for a service with routes, whose default order
 * depends on its spec. Other services get and show `stop-first`, as in Docker.
 */
import type { ServiceSpec, UpdateConfig } from '#proto/gen/swarm';
import { hasRoutes } from '#proto/model/edge/routes';
import type { Reader } from '../reader.ts';

/** `input` is the JSON from which `spec` was decoded. */
export function withOpenOrders(spec: ServiceSpec, input: Reader): ServiceSpec {
  if (!hasRoutes(spec)) return spec;
  const marked = (config: UpdateConfig | undefined, name: string): UpdateConfig | undefined =>
    config && { ...config, isOrderOpen: input.object(name).text('Order') === '' };
  return {
    ...spec,
    update: marked(spec.update, 'UpdateConfig'),
    rollback: marked(spec.rollback, 'RollbackConfig'),
  };
}

/** Leaves an open order out, so that it stays open when a client sends the spec back. */
export function withoutOpenOrder<J extends { Order?: string }>(json: J, config: UpdateConfig): J {
  if (!config.isOrderOpen) return json;
  const shown = { ...json };
  delete shown.Order;
  return shown;
}
