/**
 * Keeps an absent `Order` apart from `stop-first` where Shoal may choose start-first. Other services
 * get and show `stop-first`, as in Docker.
 */

import { keepsOrderOpen, type RolloutKind } from '#model/updates/order';
import type { ServiceSpec, UpdateConfig } from '#proto/gen/swarm';
import type { Reader } from '../reader.ts';

/** `input` is the JSON from which `spec` was decoded. */
export function withOpenOrders(spec: ServiceSpec, input: Reader): ServiceSpec {
  const orders = {
    update: input.object('UpdateConfig').text('Order'),
    rollback: input.object('RollbackConfig').text('Order'),
  };
  const marked = (kind: RolloutKind): UpdateConfig | undefined => {
    const mayBeOpen = keepsOrderOpen(kind, spec.annotations?.labels, orders.update);
    return spec[kind] && { ...spec[kind], isOrderOpen: mayBeOpen && orders[kind] === '' };
  };
  return { ...spec, update: marked('update'), rollback: marked('rollback') };
}

/** Leaves an open order out, so that it stays open when a client sends the spec back. */
export function withoutOpenOrder<J extends { Order?: string }>(json: J, config: UpdateConfig): J {
  if (!config.isOrderOpen) return json;
  const shown = { ...json };
  delete shown.Order;
  return shown;
}
