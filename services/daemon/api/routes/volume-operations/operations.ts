/** Moves volumes and drains nodes, and shows or cancels the operations on volumes. */

import { must } from '#lib/assert';
import { isShoalError, ShoalError } from '#lib/errors';
import type { Finding } from '#model/base/finding';
import { refusedAs } from '#model/reasons/refusals';
import { settings } from '#model/settings/table';
import {
  Annotations,
  MoveVolumeRequest,
  type Node,
  NodeSpecAvailability,
  type VolumeOperationStatus,
} from '#proto/gen/swarm';
import { drainJson, operationJson } from '../../convert/volume-operations.ts';
import { type Answer, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { type Control, callOptions } from '../cluster/control.ts';
import { resolveNode } from '../cluster/resolve.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { readFields } from './calls.ts';
import { previewFindings } from './drain-preview.ts';
import { readReplicas } from './replicas.ts';

/** A node's own reports change its version, too. */
const drainAttemptsMax = 5;

async function move({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const body = await readFields(request, ['From', 'To']);
  const query = MoveVolumeRequest.create({
    name: request.param('name'),
    fromNode: body.text('From'),
    toNode: body.text('To'),
  });
  return json(operationJson(await control.moveVolume(query, callOptions(request))), 201);
}

async function list({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const { operations } = await control.listVolumeOperations({}, callOptions(request));
  const oldestFirst = operations
    .map(operationJson)
    .sort((a, b) => Date.parse(a.CreatedAt) - Date.parse(b.CreatedAt));
  return json(oldestFirst);
}

function named(control: Control, request: ApiRequest): Promise<VolumeOperationStatus> {
  return control.getVolumeOperation({ id: request.param('id') }, callOptions(request));
}

async function inspect({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  return json(operationJson(await named(backend.swarm.control(), request)));
}

async function replicas({ backend: { swarm } }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = swarm.control();
  const operation = must((await named(control, request)).operation, 'control returns it');
  return json(await readReplicas(control, swarm.localStore().view, request, operation));
}

async function cancel({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const id = request.param('id');
  return json(operationJson(await control.cancelVolumeOperation({ id }, callOptions(request))));
}

/** What a drain does with the node's volumes. */
type Volumes = 'move' | 'keep';

function isDraining({ spec }: Node, volumes: Volumes): boolean {
  return (
    spec?.availability === NodeSpecAvailability.DRAIN &&
    spec.annotations?.labels[settings.volumesDrain.name] === volumes
  );
}

async function drainAnswer(
  control: Control,
  request: ApiRequest,
  node: Node,
  findings?: readonly Finding[],
): Promise<Answer> {
  const drain = await control.getNodeDrain({ nodeId: node.id }, callOptions(request));
  return json(drainJson(node, drain, findings));
}

async function showDrain(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = deps.backend.swarm.control();
  const node = await resolveNode(control, request, request.param('id'));
  if (node.spec?.availability !== NodeSpecAvailability.DRAIN && !request.flag('preview')) {
    const message = `node ${node.description?.hostname} is not being drained: its availability is not "drain"`;
    throw new ShoalError('failed_precondition', message, { details: refusedAs('not-drained') });
  }
  const findings = request.flag('preview') ? await previewFindings(deps, request, node) : undefined;
  return drainAnswer(control, request, node, findings);
}

/** Sets the label together with the availability, so that no task stops as in a plain drain. */
async function markDrained(
  control: Control,
  request: ApiRequest,
  node: Node,
  volumes: Volumes,
): Promise<void> {
  const spec = must(node.spec, 'a node has a spec');
  const labels = { ...spec.annotations?.labels, [settings.volumesDrain.name]: volumes };
  const annotations = Annotations.create({ ...spec.annotations, labels });
  const drained = { ...spec, annotations, availability: NodeSpecAvailability.DRAIN };
  const change = { nodeId: node.id, nodeVersion: node.meta?.version, spec: drained };
  await control.updateNode(change, callOptions(request));
}

async function startDrain(
  { backend }: RouteDeps,
  request: ApiRequest,
  volumes: Volumes,
): Promise<Answer> {
  const control = backend.swarm.control();
  for (let attempt = 1; ; attempt++) {
    const node = await resolveNode(control, request, request.param('id'));
    try {
      if (!isDraining(node, volumes)) await markDrained(control, request, node, volumes);
    } catch (error) {
      if (isShoalError(error, 'aborted') && attempt < drainAttemptsMax) continue;
      throw error;
    }
    return drainAnswer(control, request, node);
  }
}

function drainRoute(volumes: Volumes): (deps: RouteDeps, request: ApiRequest) => Promise<Answer> {
  return (deps, request) => startDrain(deps, request, volumes);
}

const pattern = '/shoal/v1/volume-operations';

export const operationRoutes: Routes = [
  route('POST', '/shoal/v1/volumes/{name}/move', move, {
    role: 'admin',
    action: 'move a volume',
    description: 'Starts to move a volume to another node, with its tasks.',
  }),
  route('GET', pattern, list, {
    role: 'viewer',
    description: 'Lists the open and recent moves, backups and restores of volumes.',
  }),
  route('GET', `${pattern}/{id}`, inspect, {
    role: 'viewer',
    description: 'Returns a move, backup or restore with its progress.',
  }),
  route('GET', `${pattern}/{id}/replicas`, replicas, {
    role: 'viewer',
    description: 'Lists the state of the replicas that use the volumes of an operation.',
  }),
  route('POST', `${pattern}/{id}/cancel`, cancel, {
    role: 'admin',
    description: 'Cancels a move, backup or restore that has not been committed.',
  }),
  route('POST', '/shoal/v1/nodes/{id}/drain', drainRoute('move'), {
    role: 'admin',
    description: 'Drains a node and moves its volumes.',
  }),
  route('POST', '/shoal/v1/nodes/{id}/drain/keep-volumes', drainRoute('keep'), {
    role: 'admin',
    description: 'Drains a node, except for its volumes and the tasks that use them.',
  }),
  route('GET', '/shoal/v1/nodes/{id}/drain', showDrain, {
    role: 'admin',
    description:
      'Returns the tasks and volumes that a drained node still has. With `preview`, it takes any ' +
      'node, and finds the files that a drain with `volumes=move`, `keep` or `plain` leaves behind.',
  }),
];
