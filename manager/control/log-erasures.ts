/** Stores the requests to erase logs, so that nodes that are away carry them out when they return. */
import { invalid } from '#lib/errors';
import { newId } from '#lib/ids';
import { logErasuresMax } from '#model/logging/log-policy';
import { requireObject } from './request.ts';
import type { ControlDeps, ControlHandlers } from './types.ts';

const servicePattern = /^[\w-]{1,64}$/;

export function logErasureHandlers(deps: ControlDeps): Pick<ControlHandlers, 'addLogErasure'> {
  const { store, clock, random } = deps;
  return {
    addLogErasure: ({ service }) =>
      store.update((tx) => {
        if (!servicePattern.test(service)) throw invalid('give the name or the ID of a service');
        const cluster = requireObject('cluster', 'default', tx.cluster.all()[0]);
        const serviceId = tx.service.where('name', service)[0]?.id ?? '';
        const erasure = {
          id: newId(random),
          service,
          serviceId,
          requestedAtMs: Math.floor(clock.now()),
        };
        const others = cluster.logErasures.filter((each) => each.service !== service);
        tx.update('cluster', {
          ...cluster,
          logErasures: [...others, erasure].slice(-logErasuresMax),
        });
        tx.record({
          type: 'service',
          action: 'erase-logs',
          id: service,
          attributes: { name: service },
        });
        return { erasure };
      }),
  };
}
