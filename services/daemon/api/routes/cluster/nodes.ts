/** `/nodes`: the nodes of the cluster. */

import { ShoalError } from '#lib/errors';
import type { ReadTx } from '#manager/state/store/types';
import { usedFeatures } from '#model/network/features';
import { conditionsOf, silentAmong, summarize, unreadyNodes } from '#model/node/conditions';
import { withPlainLabels } from '#model/settings/spelling';
import {
  type ListNodesRequestFilters,
  type Node,
  type NodeRole,
  type NodeSpecMembership,
  Version,
} from '#proto/gen/swarm';
import { membershipWords, nodeJson, nodeSpec, roleWords } from '../../convert/node.ts';
import { type Answer, empty, json, jsonList } from '../../http/answer.ts';
import type { Filters } from '../../http/filters.ts';
import { type ApiRequest, versionParam } from '../../http/request.ts';
import { requiredJson } from '../body.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { callOptions, listNodes } from './control.ts';
import { resolveNode } from './resolve.ts';

const filterKeys = ['id', 'label', 'node.label', 'membership', 'name', 'role'] as const;

function words<E extends number>(
  filters: Filters,
  key: string,
  known: Readonly<Record<string, E>>,
): readonly E[] {
  return filters.get(key).map((value) => {
    const found = Object.entries(known).find(([name]) => name === value.toLowerCase());
    if (found !== undefined) return found[1];
    const names = Object.keys(known).join(', ');
    throw new ShoalError(
      'invalid_argument',
      `invalid ${key} filter: '${value}': want one of ${names}`,
    );
  });
}

/** `label` matches labels of the engine, `node.label` those that users set on the node. */
function listFilters(filters: Filters): Partial<ListNodesRequestFilters> {
  return {
    namePrefixes: filters.get('name'),
    idPrefixes: filters.get('id'),
    labels: filters.pairs('label'),
    nodeLabels: filters.pairs('node.label'),
    memberships: words<NodeSpecMembership>(filters, 'membership', membershipWords),
    roles: words<NodeRole>(filters, 'role', roleWords),
  };
}

/**
 * Adds the conditions that refuse tasks to the version of the engine. `docker node ls` has no column
 * for them, and this is the only one that it prints unchanged and does not act on.
 */
function withRefusals(node: Node): Node {
  const { description } = node;
  const refusals = summarize(description?.conditions.filter((each) => each.refusesTasks) ?? []);
  if (refusals === '' || description?.engine === undefined) return node;
  const engineVersion = `${description.engine.engineVersion} (${refusals})`;
  const engine = { ...description.engine, engineVersion };
  return { ...node, description: { ...description, engine } };
}

/** Converts nodes with their conditions. Leaves out reports about peers that are not ready. */
function withConditions(view: ReadTx): (node: Node) => ReturnType<typeof nodeJson> {
  const isUsed = usedFeatures(view);
  const unready = unreadyNodes(view.node.all());
  return (node) => {
    const own = conditionsOf(node, isUsed).filter((one) => silentAmong(unready, one).length === 0);
    return nodeJson(node, own);
  };
}

async function list({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const nodes = await listNodes(control, request, listFilters(request.filters(filterKeys)));
  const toJson = withConditions(backend.swarm.localStore().view);
  const isDockerCli = request.header('user-agent').startsWith('Docker-Client/');
  const shown = isDockerCli ? nodes.map(withRefusals) : nodes;
  return jsonList(shown, toJson);
}

async function inspect({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const node = await resolveNode(control, request, request.param('id'));
  return json(withConditions(backend.swarm.localStore().view)(node));
}

async function update({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const nodeVersion = Version.create({ index: versionParam(request, 'node') });
  const spec = nodeSpec.decode(await requiredJson(request), '');
  const node = await resolveNode(control, request, request.param('id'));
  const annotations = withPlainLabels(spec.annotations, node.spec?.annotations);
  // Clients cannot change the membership.
  const kept = { ...spec, annotations, membership: node.spec?.membership ?? spec.membership };
  const change = { nodeId: node.id, nodeVersion, spec: kept };
  await control.updateNode(change, callOptions(request));
  return empty();
}

async function remove({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const node = await resolveNode(control, request, request.param('id'));
  const change = { nodeId: node.id, force: request.flag('force') };
  const { warnings } = await control.removeNode(change, callOptions(request));
  return warnings.length === 0 ? empty() : json({ Warnings: warnings });
}

export const nodeRoutes: Routes = [
  route('GET', '/nodes', list, { role: 'viewer' }),
  route('GET', '/nodes/{id}', inspect, { role: 'viewer' }),
  route('POST', '/nodes/{id}/update', update, { role: 'admin' }),
  route('DELETE', '/nodes/{id}', remove, { role: 'admin' }),
];
