/**
 * Keeps what a spec leaves to Shoal apart from Docker's default. That is an update's absent
 * `FailureAction`, and an absent `Order` where Shoal may choose start-first. Other services get and
 * show `stop-first`, as in Docker.
 */

import { keepsOrderOpen, type RolloutKind } from '#model/updates/order';
import type { ServiceSpec, UpdateConfig } from '#proto/gen/swarm';
import type { Reader } from '../reader.ts';

/** `input` is the JSON from which `spec` was decoded. */
export function withOpenChoices(spec: ServiceSpec, input: Reader): ServiceSpec {
  const orders = {
    update: input.object('UpdateConfig').text('Order'),
    rollback: input.object('RollbackConfig').text('Order'),
  };
  const action = input.object('UpdateConfig').text('FailureAction');
  const marked = (kind: RolloutKind): UpdateConfig | undefined => {
    const mayBeOpen = keepsOrderOpen(kind, spec.annotations?.labels, orders.update);
    const isOrderOpen = mayBeOpen && orders[kind] === '';
    const isFailureActionOpen = kind === 'update' && action === '';
    return spec[kind] && { ...spec[kind], isOrderOpen, isFailureActionOpen };
  };
  return { ...spec, update: marked('update'), rollback: marked('rollback') };
}

/** Leaves open choices out, so that they stay open when a client sends the spec back. */
export function withoutOpenChoices<J extends { Order?: string; FailureAction?: string }>(
  json: J,
  config: UpdateConfig,
): J {
  const shown = { ...json };
  if (config.isOrderOpen) delete shown.Order;
  if (config.isFailureActionOpen) delete shown.FailureAction;
  return shown;
}
