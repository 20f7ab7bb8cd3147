/** `/networks`: swarm networks, and the node's bridge networks and predefined networks. */
import { ShoalError } from '#lib/errors';
import { filterInTurns } from '#lib/slices';
import type { Matches } from '#lib/text/linear-pattern';
import { RemoveNetworkRequest } from '#proto/gen/swarm';
import { bridgeNetworkJson, type NetworkJson, networkJson } from '../../convert/network.ts';
import { type Answer, empty, json } from '../../http/answer.ts';
import type { Filters } from '../../http/filters.ts';
import type { ApiRequest } from '../../http/request.ts';
import { callOptions } from '../cluster/control.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { connectNetwork, disconnectNetwork } from './connect.ts';
import { containersOnBridge, containersOnLocalNetwork, containersOnNetwork } from './containers.ts';
import { createNetwork } from './create.ts';
import { findNetwork, swarmNetworks } from './find.ts';
import { isPredefinedName, localNetworks, withSubnet } from './local.ts';
import { pruneNetworks } from './prune.ts';
import { statusJson, swarmAddresses } from './status.ts';
import { clusterUsage, usedNetworks } from './usage.ts';
import { verifyNetworks } from './verify.ts';

const filterKeys = ['dangling', 'driver', 'id', 'label', 'name', 'scope', 'type'] as const;

function matchesFilters(network: NetworkJson, filters: Filters): boolean {
  return (
    filters.allows('driver', (value) => network.Driver === value) &&
    filters.allows('scope', (value) => network.Scope === value) &&
    filters.allows('type', (value) => value === typeOf(network)) &&
    filters.allowsLabels(network.Labels)
  );
}

/** Docker reads ids as patterns, too. A list of whole ids may be longer than patterns may be. */
function idTest(filters: Filters): Matches {
  const values = filters.get('id');
  const areWholeIds = values.every((value) => /^(?:[0-9a-z]{25}|[0-9a-f]{64})$/.test(value));
  return areWholeIds ? (id) => filters.allowsOneOf('id', () => [id]) : filters.patterns('id');
}

function typeOf({ Scope, Name }: NetworkJson): string {
  return Scope === 'local' && isPredefinedName(Name) ? 'builtin' : 'custom';
}

function checkType(filters: Filters): void {
  const wrong = filters.get('type').find((type) => type !== 'builtin' && type !== 'custom');
  if (wrong === undefined) return;
  throw new ShoalError(
    'invalid_argument',
    `invalid filter: 'type'='${wrong}': want builtin or custom`,
  );
}

async function list(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const filters = request.filters(filterKeys);
  checkType(filters);
  const isNamed = filters.patterns('name');
  const hasId = idTest(filters);
  const dangling = filters.flag('dangling');
  const needsSwarm = filters.allows('scope', (value) => value === 'swarm');
  const swarm = needsSwarm ? (await swarmNetworks(deps, request)).map(networkJson) : [];
  const locals = localNetworks(deps.backend).map((each) => withSubnet(deps.backend, each));
  const { bridges } = deps.backend;
  const all = await filterInTurns(
    [...(await Promise.all(locals)), ...bridges.list().map(bridgeNetworkJson), ...swarm],
    (each) => matchesFilters(each, filters) && isNamed(each.Name) && hasId(each.Id),
  );
  if (dangling === undefined) return json(all);
  const used = new Set([
    ...bridges.list().flatMap((each) => (bridges.activeEndpoints(each).length > 0 ? each.id : [])),
    // A worker knows only the networks of its tasks.
    ...(swarm.length > 0 && deps.backend.swarm.membership().controlAvailable
      ? await usedNetworks(deps.backend.swarm.control(), request)
      : swarm.map(({ Id }) => Id)),
  ]);
  // Predefined networks are never dangling: they exist whether they are used or not.
  const isDangling = (network: NetworkJson): boolean =>
    typeOf(network) === 'custom' && !network.Ingress && !used.has(network.Id);
  return json(all.filter((network) => isDangling(network) === dangling));
}

async function inspect(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const scope = request.text('scope');
  const found = await findNetwork(deps, request, request.param('id'), scope);
  const { backend } = deps;
  const hasStatus = request.speaks('1.52');
  if (found.scope === 'local') {
    const network = await withSubnet(backend, found.json);
    const Containers = await containersOnLocalNetwork(backend, network);
    const pools = network.IPAM.Config.map(({ Subnet, Gateway }) => ({
      subnet: Subnet,
      gateway: Gateway,
    }));
    const addresses = Object.values(Containers).map(({ IPv4Address }) => IPv4Address);
    const Status = hasStatus ? statusJson(pools, addresses) : undefined;
    return json({ ...network, Containers, Status });
  }
  if (found.scope === 'bridge') {
    const { pools, endpoints } = found.network;
    const addresses = endpoints.flatMap((endpoint) => endpoint.addresses);
    const Status = hasStatus ? statusJson(pools, addresses) : undefined;
    return json({ ...found.json, Containers: containersOnBridge(backend, found.network), Status });
  }
  const Containers = await containersOnNetwork(backend, found.network);
  if (!backend.swarm.membership().controlAvailable) return json({ ...found.json, Containers });
  const isVerbose = request.flag('verbose');
  const usage = await clusterUsage(backend.swarm.control(), request, found.network, isVerbose);
  const { id, ipam, spec } = found.network;
  // The nodes give out the addresses of the ingress network, and managers do not count them.
  const pools = spec?.ingress === true ? [] : (ipam?.configs ?? []);
  const Status = hasStatus
    ? statusJson(pools, swarmAddresses(backend.swarm.localStore().view, id))
    : undefined;
  return json({ ...found.json, Containers, ...usage, Status });
}

async function remove(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const found = await findNetwork(deps, request, request.param('id'), '');
  if (found.scope === 'local') {
    throw new ShoalError(
      'permission_denied',
      `${found.json.Name} is a pre-defined network and cannot be removed`,
    );
  }
  if (found.scope === 'bridge') {
    await deps.backend.bridges.remove(found.network.id);
    return empty(204);
  }
  const query = RemoveNetworkRequest.create({ networkId: found.network.id });
  await deps.backend.swarm.control().removeNetwork(query, callOptions(request));
  return empty(204);
}

export const networkRoutes: Routes = [
  route('GET', '/networks', list, { role: 'viewer' }),
  route('POST', '/networks/create', createNetwork, { role: 'operator' }),
  route('POST', '/networks/prune', pruneNetworks, { role: 'admin' }),
  route('POST', '/networks/{id}/connect', connectNetwork, { role: 'admin' }),
  route('POST', '/networks/{id}/disconnect', disconnectNetwork, { role: 'admin' }),
  route('GET', '/networks/{id}', inspect, { role: 'viewer' }),
  route('DELETE', '/networks/{id}', remove, { role: 'operator' }),
  route('GET', '/shoal/v1/networks/verify', verifyNetworks, {
    role: 'viewer',
    description: "Compares each node's networks in the kernel with the desired state.",
  }),
];
