/**
 * `GET /shoal/v1/networks/verify`: asks every node to compare its kernel with the network tables
 * now, and shows the results. Managers answer, after ten seconds at the latest.
 */
import { verificationsJson } from '../../convert/verification.ts';
import { type Answer, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { localView } from '../cluster/control.ts';
import type { RouteDeps } from '../deps.ts';
import { resolveNetwork } from './find.ts';

export async function verifyNetworks({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const name = request.text('network');
  const id = name === '' ? '' : (await resolveNetwork(control, request, name)).id;
  const { nodes } = await backend.networks.verifications(id, request.signal);
  const nameOf = (nodeId: string): string =>
    localView(backend.swarm)?.node.get(nodeId)?.description?.hostname || nodeId;
  return json(verificationsJson(nodes, nameOf));
}
