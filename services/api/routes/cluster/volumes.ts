/** `GET /shoal/v1/volumes`: the named volumes of all nodes, as the nodes last reported them. */
import { filterInTurns } from '#lib/slices';
import type { Node, NodeVolume } from '#proto/gen/swarm';
import { nodeStateText } from '#proto/model/events/state-texts';
import { rfc3339 } from '#proto/model/time';
import { type Answer, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { listNodes } from './control.ts';

const filterKeys = ['driver', 'name', 'node'] as const;

export function volumeJson(node: Node, { name, driver, createdAt, isDamaged }: NodeVolume) {
  return {
    Name: name,
    Driver: driver || 'local',
    CreatedAt: rfc3339(createdAt),
    NodeID: node.id,
    Hostname: node.description?.hostname ?? '',
    NodeState: nodeStateText(node.status),
    ...(isDamaged ? { Damaged: true } : {}),
  };
}

function unlistedWarning({ description }: Node): readonly string[] {
  if (description?.hasUnlistedVolumes !== true) return [];
  return [
    `node ${description.hostname} may have more volumes: list them there with "volume ls --local"`,
  ];
}

async function list({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const filters = request.filters(filterKeys);
  const isNamed = filters.patterns('name');
  const nodes = await listNodes(control, request);
  const all = nodes.flatMap((node) =>
    (node.description?.volumes ?? []).map((volume) => volumeJson(node, volume)),
  );
  const volumes = await filterInTurns(
    all,
    ({ Name, Driver, NodeID, Hostname }) =>
      isNamed(Name) &&
      filters.allows('driver', (value) => Driver === value) &&
      filters.allows('node', (value) => Hostname === value || NodeID.startsWith(value)),
  );
  const Warnings = nodes.flatMap(unlistedWarning);
  return json({ Volumes: volumes, ...(Warnings.length === 0 ? {} : { Warnings }) });
}

export const clusterVolumeRoutes: Routes = [
  route('GET', '/shoal/v1/volumes', list, {
    role: 'viewer',
    description: 'Lists the volumes of all nodes.',
  }),
];
