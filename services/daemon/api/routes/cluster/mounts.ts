/** `/shoal/v1/mounts/inspect`: asks nodes what the mounts of a deployment would find there. */
import { isShoalError, ShoalError } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import { hasRole } from '#model/access/roles';
import { inspectedMountsMax } from '#model/base/limits';
import { runsShoald } from '#model/levels/nodes';
import type { InspectMountsRequest } from '#proto/gen/shoal';
import { NodeStatusState } from '#proto/gen/swarm';
import { seesVolume } from '../../access/confine/volumes.ts';
import { nodeMountsJson } from '../../convert/node-mounts.ts';
import { type Answer, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { readFields } from '../volume-operations/calls.ts';
import { listNodes } from './control.ts';

/** A node reads at most a few megabytes of each volume. */
const answerMsMax = 10_000;
const callsMax = 64;

/** Only admins may bind paths of a node, or learn which exist. */
function allowed({ user }: RouteDeps, asked: InspectMountsRequest): InspectMountsRequest {
  if (user === undefined || hasRole(user, 'admin')) return asked;
  return { bindSources: [], volumes: asked.volumes.filter((name) => seesVolume(user, name)) };
}

async function inspect(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { backend } = deps;
  const body = await readFields(request, ['NodeIDs', 'BindSources', 'Volumes']);
  const asked = { bindSources: body.texts('BindSources'), volumes: body.texts('Volumes') };
  if (asked.bindSources.length + asked.volumes.length > inspectedMountsMax) {
    const message = `at most ${inspectedMountsMax} sources and volumes can be inspected at once`;
    throw new ShoalError('invalid_argument', message);
  }
  const relative = asked.bindSources.findIndex((path) => !path.startsWith('/'));
  if (relative >= 0) {
    throw new ShoalError('invalid_argument', `BindSources[${relative}] is not an absolute path`);
  }
  const ids = new Set(body.texts('NodeIDs'));
  const nodes = (await listNodes(backend.swarm.control(), request))
    .filter(({ id, status }) => ids.has(id) && status?.state === NodeStatusState.READY)
    .filter(runsShoald);
  const calls = new Limiter(callsMax);
  const options = { signal: request.signal, deadlineMs: answerMsMax };
  const answers = nodes.map(async ({ id }) => {
    try {
      const call = () => backend.agentOf(id).inspectMounts(allowed(deps, asked), options);
      return [nodeMountsJson(id, await calls.run(call, request.signal))];
    } catch (error) {
      if (isShoalError(error)) return [];
      throw error;
    }
  });
  return json({ Nodes: (await Promise.all(answers)).flat() });
}

export const mountRoutes: Routes = [
  route('POST', '/shoal/v1/mounts/inspect', inspect, {
    role: 'operator',
    action: 'inspect the mounts of a deployment',
    description:
      'Tells which bind sources the nodes lack, and which carried volumes have data. It leaves ' +
      'out nodes that do not answer.',
  }),
];
