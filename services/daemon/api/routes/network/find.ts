/** Finds networks: those of this node and, on managers, those of the swarm. */

import { within } from '#lib/clock';
import { ShoalError, unlessCode } from '#lib/errors';
import { ignoreRejection } from '#lib/signal';
import type { BridgeNetwork } from '#machine/network/bridge/types';
import { isPredefined, networkName } from '#model/network/network';
import { refusedAs } from '#model/reasons/refusals';
import {
  GetNetworkRequest,
  ListNetworksRequest,
  ListNetworksRequestFilters,
  type Network,
} from '#proto/gen/swarm';
import type { Backend } from '../../backend.ts';
import { bridgeNetworkJson, type NetworkJson, networkJson } from '../../convert/network.ts';
import type { ApiRequest } from '../../http/request.ts';
import { type Control, callOptions } from '../cluster/control.ts';
import { resolve } from '../cluster/resolve.ts';
import type { RouteDeps } from '../deps.ts';
import { type LocalNetworkJson, localNetworks } from './local.ts';

export type FoundNetwork =
  | { readonly scope: 'swarm'; readonly network: Network; readonly json: NetworkJson }
  | { readonly scope: 'bridge'; readonly network: BridgeNetwork; readonly json: NetworkJson }
  | { readonly scope: 'local'; readonly json: LocalNetworkJson };

/** Longer than an election takes. */
const leaderWaitMs = 2_000;

/**
 * Finds a swarm network by id, name or id prefix. Throws `not_found`, also for a network that will
 * be removed once its last tasks have stopped.
 */
export async function resolveNetwork(
  control: Control,
  request: ApiRequest,
  wanted: string,
): Promise<Network> {
  const options = callOptions(request);
  const network = await resolve<Network>(
    {
      kind: 'network',
      get: async (networkId) =>
        (await control.getNetwork(GetNetworkRequest.create({ networkId }), options)).network,
      list: async (filter) => {
        const filters = ListNetworksRequestFilters.create(filter);
        const query = ListNetworksRequest.create({ filters });
        return (await control.listNetworks(query, options)).networks;
      },
    },
    wanted,
  );
  if (!network.pendingDelete) return network;
  const reason = 'it is being removed: its last tasks are stopping';
  throw new ShoalError('not_found', `network ${wanted} not found: ${reason}`, {
    details: refusedAs('being-removed'),
  });
}

/** The swarm networks that a worker knows: those of its own tasks, as managers described them. */
function taskNetworks(backend: Backend): readonly Network[] {
  const attached = backend.tasks().flatMap(({ networks }) => networks);
  const networks = attached.flatMap(({ network }) => network ?? []);
  const byId = new Map(networks.map((network) => [network.id, network]));
  return [...byId.values()].filter((network) => !isPredefined(network));
}

function findTaskNetwork(backend: Backend, wanted: string): Network | undefined {
  const networks = taskNetworks(backend);
  const named = networks.find(
    (network) => network.id === wanted || networkName(network) === wanted,
  );
  const [prefixed, ...more] = networks.filter(({ id }) => id.startsWith(wanted));
  return named ?? (more.length === 0 ? prefixed : undefined);
}

/**
 * The swarm networks that users see. Predefined networks are left out, because they are shown once,
 * as local ones, and so are networks that are being removed, even if their last tasks are still
 * stopping. On a worker, these are the networks of its tasks.
 */
export async function swarmNetworks(
  { backend }: RouteDeps,
  request: ApiRequest,
): Promise<readonly Network[]> {
  if (!backend.swarm.membership().controlAvailable) return taskNetworks(backend);
  const query = ListNetworksRequest.create();
  const { networks } = await backend.swarm.control().listNetworks(query, callOptions(request));
  return networks.filter((network) => !isPredefined(network) && !network.pendingDelete);
}

/** None while the swarm has no leader, so that work on this node alone goes on. */
export async function reachableSwarmNetworks(
  deps: RouteDeps,
  request: ApiRequest,
): Promise<readonly Network[]> {
  const listed = ignoreRejection(swarmNetworks(deps, request));
  return (await unlessCode(within(deps.clock, leaderWaitMs, listed), 'unavailable')) ?? [];
}

/** The predefined networks and the bridge networks. */
function nodeNetworks(backend: Backend): FoundNetwork[] {
  return [
    ...localNetworks(backend).map((json) => ({ scope: 'local', json }) as const),
    ...backend.bridges
      .list()
      .map((network) => ({ scope: 'bridge', network, json: bridgeNetworkJson(network) }) as const),
  ];
}

/**
 * Finds a network by id, by name, then by id prefix. `scope` limits the search; empty means
 * everywhere. Throws `not_found`, or `invalid_argument` if a prefix matches several networks.
 */
export async function findNetwork(
  deps: RouteDeps,
  request: ApiRequest,
  wanted: string,
  scope: string,
): Promise<FoundNetwork> {
  const locals = scope === '' || scope === 'local' ? nodeNetworks(deps.backend) : [];
  const local = locals.find(({ json }) => json.Id === wanted || json.Name === wanted);
  if (local !== undefined) return local;
  const [prefixed, ...more] = locals.filter(({ json }) => json.Id.startsWith(wanted));
  if (scope === '' || scope === 'swarm') {
    const network = await findInSwarm(deps, request, wanted, prefixed !== undefined);
    if (network !== undefined) return { scope: 'swarm', network, json: networkJson(network) };
  }
  if (prefixed === undefined) throw new ShoalError('not_found', notFound(deps, wanted));
  if (more.length === 0) return prefixed;
  throw new ShoalError(
    'invalid_argument',
    `network ${wanted} is ambiguous (${more.length + 1} matches found)`,
  );
}

/**
 * Throws the cluster's own `not_found` error, which gives the best reason, unless a local network
 * matches.
 */
async function findInSwarm(
  { backend }: RouteDeps,
  request: ApiRequest,
  wanted: string,
  isElsewhere: boolean,
): Promise<Network | undefined> {
  if (!backend.swarm.membership().controlAvailable) return findTaskNetwork(backend, wanted);
  const found = resolveNetwork(backend.swarm.control(), request, wanted);
  return isElsewhere ? unlessCode(found, 'not_found') : found;
}

/** On a worker, the message says that it sees only some of the swarm's networks. */
function notFound({ backend }: RouteDeps, wanted: string): string {
  const { state, controlAvailable } = backend.swarm.membership();
  const isWorker = state === 'active' && !controlAvailable;
  const hint = isWorker ? ': a worker sees the networks of its own tasks, managers see all' : '';
  return `network ${wanted} not found${hint}`;
}
