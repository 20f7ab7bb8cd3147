/** `/containers`: lists, inspects, stops and kills the containers of this node. */

import { ShoalError } from '#lib/errors';
import { ignoreRejection } from '#lib/signal';
import { filterInTurns } from '#lib/slices';
import type { WaitCondition } from '#machine/containers/standalone/waits';
import type { ImageInfo } from '#machine/images/types';
import type { ContainerInfo } from '#machine/runtime/types';
import { taskIdLabel } from '#model/base/task-name';
import { stopGraceMs } from '#model/service/defaults';
import { taskOf } from '../../access/confine/backend.ts';
import type { Backend } from '../../backend.ts';
import { containerJson, containerSummaryJson, stateOf } from '../../convert/container.ts';
import { type Answer, empty, json, stream } from '../../http/answer.ts';
import { HttpError } from '../../http/http-error.ts';
import type { ApiRequest } from '../../http/request.ts';
import { stopContainerDefaultMs } from '../../limits.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { sizesJson } from '../image/disk-usage.ts';
import { localNetworkIds } from '../network/local.ts';
import { containerFilter, containerFilterKeys, type FilterContext } from './filters.ts';
import { requireContainer } from './find.ts';
import { logs } from './logs.ts';

function isUp(container: ContainerInfo, backend: Backend): boolean {
  const state = stateOf(container, backend.agentStatus(container.id));
  return state === 'running' || state === 'paused' || state === 'restarting';
}

/**
 * The containers to list, newest first. As in Docker, stopped ones are included if a state or a
 * limit is given.
 */
async function selectContainers(
  context: FilterContext,
  request: ApiRequest,
  backend: Backend,
): Promise<readonly ContainerInfo[]> {
  const filters = request.filters(containerFilterKeys);
  const limit = request.integer('limit') ?? 0;
  const all = request.flag('all') || limit > 0 || filters.has('status') || filters.has('exited');
  const matching = (await filterInTurns(context.containers, containerFilter(filters, context)))
    .filter((container) => all || isUp(container, backend))
    .sort((a, b) => b.createdAt.localeCompare(a.createdAt) || a.id.localeCompare(b.id));
  return limit > 0 ? matching.slice(0, limit) : matching;
}

async function list({ backend, clock }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const localIds = localNetworkIds(backend);
  const agentStatusOf = (id: string) => backend.agentStatus(id);
  const containers = await backend.containers.list();
  const images = new Map<string, ImageInfo>();
  for (const image of await backend.runtime.images.list()) {
    images.set(image.name, image).set(image.configDigest, image);
  }
  const context = { containers, images, agentStatusOf, localIds };
  const nowMs = clock.now();
  const listed: object[] = [];
  for (const container of await selectContainers(context, request, backend)) {
    const agentStatus = agentStatusOf(container.id);
    const image = images.get(container.imageId ?? container.image);
    const summary = containerSummaryJson(container, image, nowMs, agentStatus, localIds);
    const sizes = request.flag('size')
      ? await sizesJson(backend, container, image, request.signal)
      : {};
    const { status = 'none', failures = 0 } = agentStatus.health ?? {};
    const Health = request.speaks('1.52') ? { Status: status, FailingStreak: failures } : undefined;
    listed.push({ ...summary, Health, ...sizes });
  }
  return json(listed);
}

/** What `inspect` shows, and the container's image if it still exists. */
export async function inspected(backend: Backend, container: ContainerInfo) {
  const image = await backend.runtime.images.find(container.imageId ?? container.image);
  const agentStatus = backend.agentStatus(container.id);
  const localIds = localNetworkIds(backend);
  const { cgroupVersion } = backend.machine();
  const execIds = backend.containers.execs.runningIn(container.id);
  const spec = taskOf(backend, container)?.spec?.container;
  const context = { image, agentStatus, localIds, cgroupVersion, execIds, spec };
  return { image, shown: containerJson(container, context) };
}

async function inspect({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const container = await requireContainer(backend, request.param('id'));
  const { image, shown } = await inspected(backend, container);
  const storage = { RootFS: { Snapshot: { Name: shown.Driver } } };
  return json({
    ...shown,
    ...(request.speaks('1.52') ? { Storage: storage } : {}),
    ...(request.flag('size') ? await sizesJson(backend, container, image, request.signal) : {}),
  });
}

function conditionOf(request: ApiRequest): WaitCondition {
  const condition = request.text('condition') || 'not-running';
  switch (condition) {
    case 'not-running':
    case 'next-exit':
    case 'removed':
      return condition;
    default:
      throw new ShoalError(
        'invalid_argument',
        `invalid condition: ${JSON.stringify(condition)}: want not-running, next-exit or removed`,
      );
  }
}

/**
 * Sends the headers at once and the body when the container has ended. The wait begins with the
 * call, because clients first wait and then start the container.
 */
async function wait({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { id } = await requireContainer(backend, request.param('id'));
  const condition = conditionOf(request);
  const ended = ignoreRejection(backend.containers.wait(id, condition, request.signal));
  async function* exit(): AsyncGenerator<string> {
    yield `${JSON.stringify({ StatusCode: await ended })}\n`;
  }
  return stream(exit());
}

async function kill(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const container = await requireContainer(deps.backend, request.param('id'));
  if (!isUp(container, deps.backend)) {
    throw new HttpError(409, `cannot kill container: ${container.name}: container is not running`);
  }
  await deps.backend.containers.kill(container.id, request.text('signal') || 'SIGKILL');
  return empty(204);
}

/**
 * How long the client gives the container to stop. Undefined if it was not sent; negative means no
 * limit.
 */
export function graceParam(request: ApiRequest): number | undefined {
  const seconds = request.integer('t');
  if (seconds === undefined) return undefined;
  return seconds < 0 ? Number.POSITIVE_INFINITY : seconds * 1000;
}

/**
 * The grace period in the current spec of the service, which may have changed since the container
 * was created.
 */
function configuredGraceMs(backend: Backend, { labels, request }: ContainerInfo): number {
  const task = backend.tasks().find(({ id }) => id === labels[taskIdLabel]);
  return task === undefined
    ? (request.stopGraceMs ?? stopContainerDefaultMs)
    : stopGraceMs(task.spec);
}

async function stop(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const container = await requireContainer(deps.backend, request.param('id'));
  const taskGraceMs = configuredGraceMs(deps.backend, container);
  const { containers } = deps.backend;
  const hasStopped = await containers.stop(container, graceParam(request), taskGraceMs);
  return empty(hasStopped ? 204 : 304);
}

const of = (action: string): string => `/containers/{id}/${action}`;

export const containerRoutes: Routes = [
  route('GET', '/containers/json', list, { role: 'viewer' }),
  route('GET', of('json'), inspect, { role: 'viewer' }),
  route('GET', of('logs'), logs, { role: 'viewer' }),
  route('POST', of('wait'), wait, { role: 'operator', enters: 'container' }),
  route('POST', of('kill'), kill, { role: 'operator', enters: 'container' }),
  route('POST', of('stop'), stop, { role: 'operator', enters: 'container' }),
];
