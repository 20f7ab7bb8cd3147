/** `/shoal/v1/volumes`: the named volumes of all nodes, and which of them replicas use. */
import { isShoalError, messageOf } from '#lib/errors';
import { filterInTurns } from '#lib/slices';
import type { LeftVolumes, Node } from '#proto/gen/swarm';
import { clusterVolumesJson, type StorageFacts } from '../../convert/cluster-volumes.ts';
import { type Answer, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { readFields } from '../volume-operations/calls.ts';
import { type Control, callOptions, listNodes } from './control.ts';

const filterKeys = ['driver', 'name', 'node'] as const;

/** The list is useful without these facts. */
async function readStorage(
  control: Control,
  request: ApiRequest,
): Promise<StorageFacts & { readonly warnings: readonly string[] }> {
  const options = callOptions(request);
  try {
    const { volumes } = await control.getBackupStatus({ all: true }, options);
    const { operations } = await control.listVolumeOperations({}, options);
    return { backups: volumes, operations, warnings: [] };
  } catch (error) {
    if (!isShoalError(error)) throw error;
    const warning = `the list lacks backups and moves: ${messageOf(error)}`;
    return { backups: [], operations: [], warnings: [warning] };
  }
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
  const storage = await readStorage(control, request);
  const volumes = await filterInTurns(
    clusterVolumesJson(nodes, storage),
    ({ Name, Driver, NodeID, Hostname }) =>
      isNamed(Name) &&
      filters.allows('driver', (value) => Driver === value) &&
      filters.allows('node', (value) => Hostname === value || NodeID.startsWith(value)),
  );
  const Warnings = [...nodes.flatMap(unlistedWarning), ...storage.warnings];
  return json({ Volumes: volumes, ...(Warnings.length === 0 ? {} : { Warnings }) });
}

function leftJson({ replicas, names, hostname }: LeftVolumes): Answer {
  return json({ Replicas: replicas, Volumes: names, Hostname: hostname });
}

async function use({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const body = await readFields(request, ['Node', 'From']);
  const query = {
    name: request.param('name'),
    node: body.text('Node'),
    fromNode: body.text('From'),
  };
  const call = backend.swarm.control().useVolume(query, callOptions(request));
  return leftJson(await call);
}

async function abandon({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const body = await readFields(request, ['From', 'OnlyUnwritten']);
  const [fromNode, onlyUnwritten] = [body.text('From'), body.flag('OnlyUnwritten')];
  const query = { name: request.param('name'), fromNode, onlyUnwritten };
  const call = backend.swarm.control().abandonVolume(query, callOptions(request));
  return leftJson(await call);
}

export const clusterVolumeRoutes: Routes = [
  route('GET', '/shoal/v1/volumes', list, {
    role: 'viewer',
    description: 'Lists the volumes of all nodes, with their last backups.',
  }),
  route('POST', '/shoal/v1/volumes/{name}/use', use, {
    role: 'admin',
    action: 'choose the node of a volume',
    description: 'Sends the replicas of a volume to another node that has a volume of that name.',
  }),
  route('POST', '/shoal/v1/volumes/{name}/abandon', abandon, {
    role: 'admin',
    action: 'abandon a volume',
    description: 'Lets the tasks that wait for a volume start without it.',
  }),
];
