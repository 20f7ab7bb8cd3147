/** The daemon as a dry run has it: with a copy of the cluster, and the rights of the caller. */
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { replacing } from '../../access/confine/backend.ts';
import type { Backend } from '../../backend.ts';
import type { ApiRequest } from '../../http/request.ts';
import { callOptions } from '../cluster/control.ts';
import type { RouteDeps } from '../deps.ts';

function refuseBridges(): never {
  const reason = 'a dry run covers the objects of the swarm, not the bridge networks of a node';
  throw new ShoalError('invalid_argument', `${reason}: use the driver overlay`);
}

/** `charge` gets the size of each change, and throws `resource_exhausted` to refuse it. */
export async function dryRunBackend(
  deps: RouteDeps,
  request: ApiRequest,
  charge: (bytes: number) => void = () => {},
): Promise<Backend> {
  const { user, confinement } = deps;
  const isConfined = user !== undefined && user.role !== 'admin';
  const { whole, confine } = isConfined
    ? must(confinement, 'the gate confines its users')
    : { whole: deps.backend, confine: (backend: Backend) => backend };
  // Waits for an election and explains a lost majority, as a real request does.
  await whole.swarm.control().listClusters({ filters: undefined }, callOptions(request));
  const { store, control } = await whole.swarm.copy(charge, request.signal);
  return confine(
    replacing(whole, {
      swarm: replacing(whole.swarm, { control: () => control, localStore: () => store }),
      bridges: replacing(whole.bridges, { create: refuseBridges, remove: refuseBridges }),
    }),
  );
}
