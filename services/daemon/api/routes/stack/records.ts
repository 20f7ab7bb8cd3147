/** The routes that know a deployment by its id: its early phases, its log and its cancellation. */
import { invalid } from '#model/base/validate';
import { deploymentJson, deploymentPhaseOf, deploymentStateOf } from '../../convert/deployment.ts';
import { textMap } from '../../convert/values.ts';
import { type Answer, empty, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { callOptions } from '../cluster/control.ts';
import { asJson, type RouteDeps, type Routes, route } from '../deps.ts';
import { readFields } from '../volume-operations/calls.ts';

function recordOf(request: ApiRequest): { readonly stack: string; readonly id: string } {
  return { stack: request.param('name'), id: request.param('record') };
}

async function open({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const body = await readFields(request, ['Commit', 'Message']);
  const query = {
    stack: request.param('name'),
    commit: body.text('Commit'),
    message: body.text('Message'),
  };
  const { id } = await control.openDeployment(query, callOptions(request));
  return json({ ID: id }, 201);
}

async function update({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const body = await readFields(request, [
    'Phase',
    'State',
    'Error',
    'Message',
    'Author',
    'Builds',
    'Images',
  ]);
  const query = {
    ...recordOf(request),
    phase: deploymentPhaseOf(body.text('Phase') || 'rollout'),
    state: deploymentStateOf(body.text('State') || 'running'),
    error: body.text('Error'),
    message: body.text('Message'),
    author: body.text('Author'),
    builds: body.get('Builds', textMap, {}),
    images: body.texts('Images'),
  };
  await control.updateDeployment(query, callOptions(request));
  return empty();
}

async function append({ backend }: RouteDeps, request: ApiRequest) {
  const control = backend.swarm.control();
  const text = (await readFields(request, ['Text'])).text('Text');
  const after = request.integer('repeatsAfter');
  if ((after ?? 0) < 0) throw invalid('repeatsAfter', 'want the Offset of an earlier answer');
  const piece = { ...recordOf(request), text, isRepeat: after !== undefined, offset: after ?? 0 };
  return { Offset: (await control.appendDeploymentLog(piece, callOptions(request))).offset };
}

export async function log({ backend }: RouteDeps, request: ApiRequest) {
  const control = backend.swarm.control();
  const query = { ...recordOf(request), offset: request.integer('offset') ?? 0 };
  if (query.offset < 0) throw invalid('offset', 'want the Offset of an earlier answer');
  const { text, offset, isGrowing } = await control.getDeploymentLog(query, callOptions(request));
  return { Text: text, Offset: offset, Growing: isGrowing };
}

export async function cancel({ backend }: RouteDeps, request: ApiRequest) {
  const control = backend.swarm.control();
  const query = { stack: request.param('name'), id: request.text('id') };
  const { deployments } = await control.cancelDeployment(query, callOptions(request));
  return { Deployments: deployments.map(deploymentJson) };
}

const recordsPath = '/shoal/v1/stacks/{name}/records';

export const recordRoutes: Routes = [
  route('POST', recordsPath, open, {
    role: 'operator',
    description:
      'Opens the record of a deployment that has changed nothing yet, and returns its `ID`.',
  }),
  route('POST', `${recordsPath}/{record}`, update, {
    role: 'operator',
    description: "Sets the `Phase` or `State` of the caller's open record, and renews its lease.",
  }),
  route('POST', `${recordsPath}/{record}/log`, asJson(append), {
    role: 'operator',
    description:
      "Adds `Text` to the log of the caller's deployment. After a lost answer, send it again with the last `Offset` as `repeatsAfter`, so that it is not added twice.",
  }),
  route('GET', `${recordsPath}/{record}/log`, asJson(log), {
    role: 'viewer',
    description:
      'Returns the log of a deployment. While it is `Growing`, send its `Offset` as `offset` to get more.',
  }),
  route('POST', '/shoal/v1/stacks/{name}/cancel', asJson(cancel), {
    role: 'operator',
    description:
      'Cancels the deployments of a stack that are under way, or only the one with this `id`.',
  }),
];
