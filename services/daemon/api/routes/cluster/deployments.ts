/** `/shoal/v1/stacks/{name}/deployments`: the records of a stack's deployments. */

import { invalid } from '#model/base/validate';
import { withOutcomes } from '#model/updates/outcome';
import { ListDeploymentsRequest, type ListDeploymentsResponse } from '#proto/gen/swarm';
import { deploymentJson, deploymentStateOf } from '../../convert/deployment.ts';
import { revisionJson, specJson } from '../../convert/history.ts';
import { type Answer, empty } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { asJson, type RouteDeps, type Routes, route } from '../deps.ts';
import { readFields } from '../volume-operations/calls.ts';
import { callOptions } from './control.ts';

function read(
  { backend }: RouteDeps,
  request: ApiRequest,
  wanted: Partial<ListDeploymentsRequest>,
): Promise<ListDeploymentsResponse> {
  const query = ListDeploymentsRequest.create({ stack: request.param('name'), ...wanted });
  return backend.swarm.control().listDeployments(query, callOptions(request));
}

export async function list(deps: RouteDeps, request: ApiRequest) {
  const { deployments, tasks } = await read(deps, request, {
    withTasks: request.flag('tasks'),
    all: request.flag('all'),
  });
  return { Deployments: deployments.map(deploymentJson), Tasks: tasks };
}

export async function removed(deps: RouteDeps, request: ApiRequest) {
  const kept = await read(deps, request, { removedServiceId: request.param('id') });
  const revisions = withOutcomes(kept.revisions);
  return revisions.map((revision) => ({
    ...revisionJson(revision, revisions),
    ...(revision.spec && { Spec: specJson(revision.spec) }),
    NetworkNames: revision.networkNames,
  }));
}

function numberOf(field: string, value: string | number): number {
  if (/^\d{1,9}$/.test(String(value))) return Number(value);
  throw invalid(field, 'want a whole number of up to 9 digits');
}

async function begin({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const body = await readFields(request, [
    'ID',
    'Number',
    'Restored',
    'Commit',
    'Message',
    'Changes',
  ]);
  const query = {
    stack: request.param('name'),
    id: body.text('ID'),
    number: numberOf('Number', body.number('Number')),
    restored: numberOf('Restored', body.number('Restored')),
    commit: body.text('Commit'),
    message: body.text('Message'),
    changes: body.texts('Changes'),
    variables: request.text('variables').split(',').filter(Boolean),
  };
  await control.beginDeployment(query, callOptions(request));
  return empty(201);
}

async function report({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const body = await readFields(request, ['State', 'Error']);
  const query = {
    stack: request.param('name'),
    number: numberOf('number', request.param('number')),
    state: deploymentStateOf(body.text('State')),
    error: body.text('Error'),
  };
  await control.reportDeployment(query, callOptions(request));
  return empty();
}

const stackPath = '/shoal/v1/stacks/{name}';

export const deploymentRoutes: Routes = [
  route('GET', `${stackPath}/deployments`, asJson(list), {
    role: 'viewer',
    description:
      'Lists the deployments of a stack; with `tasks=1`, also which one each task runs. `all=1` adds those that have changed nothing, whose `Number` is 0.',
  }),
  route('POST', `${stackPath}/deployments`, begin, {
    role: 'operator',
    description:
      'Records that deployment `Number` begins, unless another one runs. `ID` names its open record.',
  }),
  route('POST', `${stackPath}/deployments/{number}`, report, {
    role: 'operator',
    description: 'Sets the `State` and `Error` of a deployment. `running` renews its lease.',
  }),
  route('GET', `${stackPath}/removed/{id}`, asJson(removed), {
    role: 'viewer',
    description:
      'Lists the revisions of a service that a deployment has removed, with their specs.',
  }),
];
