/** `/shoal/v1/userns`: which services have user namespaces, and which could not. */
import type { UsernsJson } from '#services/shared/api-types/userns';
import { type Answer, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { callOptions } from './control.ts';

async function list({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { services, nodeProblems } = await backend.swarm
    .control()
    .getUserns({}, callOptions(request));
  const Services = services.map(({ name, label, isPrivate, runsAsRoot, obstacle }) => ({
    ...{ Name: name, Label: label, IsPrivate: isPrivate },
    ...{ RunsAsRoot: runsAsRoot, Obstacle: obstacle },
  }));
  return json({ Services, NodeProblems: nodeProblems } satisfies UsernsJson);
}

export const usernsRoutes: Routes = [
  route('GET', '/shoal/v1/userns', list, {
    role: 'admin',
    description:
      'Lists which services have their own user namespace, and why others or nodes cannot.',
  }),
];
