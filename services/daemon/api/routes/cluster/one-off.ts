/**
 * `/shoal/v1/services/{id}/run` and `debug`: a command in a container of its own, on any node.
 *
 * The answer is a stream of `OneOffEventJson`, and the task lasts only as long as that stream. Once
 * the container exists, an event names an exec, which starts it and has its streams and exit code.
 */

import { explain, ShoalError } from '#lib/errors';
import { ignoreRejection } from '#lib/signal';
import type { ExecRequest } from '#machine/containers/execs';
import { taskName } from '#model/base/task-name';
import { observedState } from '#model/base/task-state';
import { CreateOneOffTaskRequest, OneOffVolumes, type Task, TaskState } from '#proto/gen/swarm';
import type { OneOffEventJson } from '#services/shared/api-types/tasks';
import type { Reader } from '../../convert/reader.ts';
import { type Answer, json, jsonLine, stream } from '../../http/answer.ts';
import { probesByItself } from '../../http/client-watch.ts';
import type { ApiRequest } from '../../http/request.ts';
import { controlDeadlineMs } from '../../limits.ts';
import { OneOffWatch } from '../../tasks/one-off-watch.ts';
import { startInTask } from '../../tasks/remote-process.ts';
import { readBody } from '../body.ts';
import { processOf } from '../container/exec.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { registryAuth, registryAuthHeader } from '../registry-auth.ts';
import { callOptions } from './control.ts';
import { runningTasks } from './inside-tasks.ts';
import { resolveService } from './resolve.ts';

type Wanted = Partial<CreateOneOffTaskRequest>;

const volumeModes = new Map<string, OneOffVolumes>([
  ['read-only', OneOffVolumes.READ_ONLY],
  ['writable', OneOffVolumes.WRITABLE],
  ['none', OneOffVolumes.NONE],
]);

function volumesOf(body: Reader): OneOffVolumes {
  const mode = volumeModes.get(body.text('Volumes') || 'read-only');
  if (mode !== undefined) return mode;
  throw new ShoalError('invalid_argument', `Volumes: want ${[...volumeModes.keys()].join(', ')}`);
}

/** Has the task removed when the request is over. If that fails, its node or the reaper ends it. */
function endWithRequest(deps: RouteDeps, request: ApiRequest, taskId: string): void {
  const { swarm } = deps.confinement?.whole ?? deps.backend;
  const end = async (): Promise<void> => {
    const options = { deadlineMs: controlDeadlineMs, actor: request.actor };
    try {
      await swarm.control().endOneOffTasks({ taskId, serviceId: '' }, options);
    } catch (error) {
      deps.log.debug('one-off task was not ended', { taskId, err: explain(error) });
    }
  };
  if (request.signal.aborted) ignoreRejection(end());
  else request.signal.addEventListener('abort', end, { once: true });
}

/** A user waits, so a task that fits on no node now fails instead of waiting for one. */
async function untilPlaced(watch: OneOffWatch): Promise<Task> {
  for (let { task, end } = watch.state; ; { task, end } = await watch.next()) {
    const isPlaced = observedState(task) >= TaskState.ASSIGNED;
    const problem = end ?? (isPlaced ? '' : (task.status?.err ?? ''));
    if (end !== undefined || problem !== '') {
      throw new ShoalError('failed_precondition', `the command cannot run: ${problem}`);
    }
    if (isPlaced) return task;
  }
}

/** With `probes`, an empty event tests whether the client is still there. */
async function* eventsOf(
  watch: OneOffWatch,
  probes: boolean,
  createExec: () => string,
): AsyncGenerator<string> {
  const line = (event: OneOffEventJson): string => jsonLine(event);
  let isPrepared = false;
  for (let { task, end } = watch.state; ; { task, end } = await watch.next()) {
    if (end !== undefined) return yield line({ End: end });
    if (isPrepared) {
      if (probes) yield line({});
    } else if (observedState(task) < TaskState.READY) {
      yield line({ Status: task.status?.err || task.status?.message || '' });
    } else {
      isPrepared = true;
      yield line({ ExecID: createExec() });
    }
  }
}

async function serve(
  deps: RouteDeps,
  request: ApiRequest,
  body: Reader,
  wanted: Wanted,
): Promise<Answer> {
  const { backend, clock } = deps;
  const process = processOf(body);
  if (process.isPrivileged) {
    throw new ShoalError(
      'invalid_argument',
      'Privileged: the command has the rights of its service',
    );
  }
  const { command, env, workingDirectory: dir, user, hasTerminal: tty, size, streams } = process;
  const asked = { command, env, dir, user, tty, openStdin: streams.stdin, ...size };
  const creation = CreateOneOffTaskRequest.create({
    ...{ ...asked, ...wanted },
    entrypoint: body.texts('Entrypoint'),
  });
  const control = backend.swarm.control();
  const { task: created } = await control.createOneOffTask(creation, callOptions(request));
  if (created === undefined) throw new ShoalError('internal', 'the leader has created no task');
  endWithRequest(deps, request, created.id);
  const store = backend.swarm.localStore();
  const watch = new OneOffWatch(created, { store, clock }, request.signal);
  const task = await untilPlaced(watch);
  await deps.confinement?.requireEntry(task, callOptions(request));
  const { id: taskId, nodeId } = task;
  const { command: entrypoint = [], args = [], image = '' } = task.spec?.container ?? {};
  const exec: ExecRequest = { ...process, command: [...entrypoint, ...args] };
  const Name = taskName(task);
  const [program = ''] = exec.command;
  request.audited = { program, user, image, 'task.id': taskId, 'task.name': Name };
  const createExec = (): string =>
    backend.containers.execs.create({ nodeId, taskId }, exec, (main, origin) =>
      startInTask(backend.agentOf(nodeId), taskId, main, origin, true),
    );
  const Node = store.view.node.get(nodeId)?.description?.hostname || nodeId;
  async function* lines(): AsyncGenerator<string> {
    yield jsonLine({ Task: { TaskID: taskId, Name, Node } } satisfies OneOffEventJson);
    yield* eventsOf(watch, !probesByItself(request.connection), createExec);
  }
  return stream(lines());
}

async function run(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const body = await readBody(request);
  const [name = '', ...rest] = request.param('id').split('.');
  const { id: serviceId } = await resolveService(deps.backend.swarm.control(), request, name);
  const wanted = { serviceId, replica: rest.join('.'), volumes: volumesOf(body) };
  return serve(deps, request, body, wanted);
}

async function debug(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const body = await readBody(request);
  const [{ task }] = await runningTasks(deps, request);
  return serve(deps, request, body, {
    serviceId: task.serviceId,
    debugTaskId: task.id,
    debugImage: body.text('Image'),
    capabilityAdd: body.texts('CapAdd'),
    registryAuth: registryAuth(request) === undefined ? '' : request.header(registryAuthHeader),
  });
}

async function endAll({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const control = backend.swarm.control();
  const { id: serviceId } = await resolveService(control, request, request.param('id'));
  const { names } = await control.endOneOffTasks({ serviceId, taskId: '' }, callOptions(request));
  request.audited = { tasks: names.join(',') };
  return json({ Ended: names });
}

export const oneOffRoutes: Routes = [
  route('DELETE', '/shoal/v1/services/{id}/run', endAll, {
    role: 'operator',
    description: 'Stops all `run` and `debug` commands of a service.',
  }),
  route('POST', '/shoal/v1/services/{id}/run', run, {
    role: 'operator',
    enters: 'service',
    description: 'Runs a command in a new container with the settings of a service.',
  }),
  route('POST', '/shoal/v1/services/{id}/debug', debug, {
    role: 'operator',
    enters: 'service',
    description: 'Runs a container of another image beside the processes of a task.',
  }),
];
