/**
 * Works on the main process of a container: attach, terminal size, list of processes, pause. And
 * its name.
 */

import { isShoalError } from '#lib/errors';
import { parseDetachKeys } from '#machine/containers/detach-keys';
import { wholeLog } from '#machine/runtime/log-query';
import { stateOf } from '../../convert/container.ts';
import { type Answer, empty, json } from '../../http/answer.ts';
import { frame } from '../../http/frames.ts';
import { HttpError } from '../../http/http-error.ts';
import type { ApiRequest } from '../../http/request.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { sizeParams } from './exec.ts';
import { requireContainer, requireRunning } from './find.ts';
import { connectionAnswer, connectStreams, streamType } from './streams.ts';

/** A container that does not run yet is attached at its next start, as `docker run` needs it. */
async function attach(deps: RouteDeps, request: ApiRequest, isWebSocket = false): Promise<Answer> {
  const { backend } = deps;
  const detachKeys = parseDetachKeys(request.text('detachKeys'));
  const container = await requireContainer(backend, request.param('id'));
  const { id } = container;
  const state = stateOf(container, backend.agentStatus(id));
  if (state === 'paused') {
    const message = `Container ${id} is paused, unpause the container before attach`;
    throw new HttpError(409, message);
  }
  if (state === 'restarting') {
    const message = `Container ${id} is restarting, wait until the container is running`;
    throw new HttpError(409, message);
  }
  const wanted = { stdout: request.flag('stdout'), stderr: request.flag('stderr') };
  const withLog = request.flag('logs');
  if (withLog && !request.flag('stream')) {
    const { tty } = container.request;
    const query = { ...wholeLog, ...wanted };
    return connectionAnswer(streamType(request, tty), async (connection) => {
      for await (const lines of backend.containers.logs(id, query, connection.signal)) {
        const chunks = lines.map(({ stream, data }) =>
          tty || isWebSocket ? data : frame(stream, data),
        );
        await connection.write(Buffer.concat(chunks));
      }
    });
  }
  const streams = await backend.containers.attach(id, { withLog });
  const input = request.flag('stdin') ? streams.input : undefined;
  if (input === undefined) streams.input?.close();
  deps.events.emitContainer('attach', container);
  const type = streamType(request, streams.hasTerminal);
  const isMixed = streams.hasTerminal || isWebSocket;
  const onDetached = (): void => deps.events.emitContainer('detach', container);
  const endsInput = backend.containers.endsInput(id);
  const options = { wanted, detachKeys, endsInput, isMixed, onDetached };
  return connectionAnswer(type, (connection) =>
    connectStreams({ ...streams, input }, connection, options),
  );
}

async function attachWebSocket(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  if (request.header('upgrade').toLowerCase() === 'websocket') return attach(deps, request, true);
  throw new HttpError(400, `${request.path} is for WebSockets: use POST /containers/{id}/attach`);
}

/** Docker answers 409 if the state of the container does not allow the action. */
export async function orConflict<T>(action: Promise<T>): Promise<T> {
  try {
    return await action;
  } catch (error) {
    if (isShoalError(error, 'failed_precondition')) throw new HttpError(409, error.message);
    throw error;
  }
}

async function top({ backend, events }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const container = await requireContainer(backend, request.param('id'));
  const { id, state } = container;
  if (state !== 'running' && state !== 'paused') {
    throw new HttpError(409, `Container ${id} is not running`);
  }
  const listing = backend.containers.processes(id, request.text('ps_args'));
  const { titles, processes } = await orConflict(listing);
  events.emitContainer('top', container);
  return json({ Titles: titles, Processes: processes });
}

async function pause(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { containers } = deps.backend;
  const container = await requireContainer(deps.backend, request.param('id'));
  const { id, state } = container;
  if (state === 'paused') throw new HttpError(409, `Container ${id} is already paused`);
  if (state !== 'running') throw new HttpError(409, `Container ${id} is not running`);
  await orConflict(containers.pause(id));
  deps.events.emitContainer('pause', (await containers.inspect(id)) ?? container);
  return empty(204);
}

async function resume(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const container = await requireContainer(deps.backend, request.param('id'));
  const { id, state } = container;
  if (state !== 'paused') throw new HttpError(409, `Container ${id} is not paused`);
  await orConflict(deps.backend.containers.resume(id));
  deps.events.emitContainer('unpause', container);
  return empty(204);
}

async function resize({ backend, events }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const size = sizeParams(request);
  const container = await requireRunning(backend, request.param('id'));
  await orConflict(backend.containers.resize(container.id, size));
  const attributes = { height: String(size.rows), width: String(size.columns) };
  events.emitContainer('resize', container, attributes);
  return empty(200);
}

async function rename(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const container = await requireContainer(deps.backend, request.param('id'));
  const name = request.text('name').replace(/^\//, '');
  if (name === '') throw new HttpError(400, 'Neither old nor new names may be empty');
  await deps.backend.containers.rename(container.id, name);
  deps.events.emitContainer('rename', { ...container, name }, { oldName: `/${container.name}` });
  return empty(204);
}

const of = (action: string): string => `/containers/{id}/${action}`;

export const attachRoutes: Routes = [
  route('POST', of('attach'), attach, {
    role: 'operator',
    enters: 'container',
    upgradable: true,
  }),
  route('GET', of('attach/ws'), attachWebSocket, {
    role: 'operator',
    enters: 'container',
    upgradable: true,
  }),
  route('POST', of('resize'), resize, { role: 'operator', enters: 'container' }),
  // The options in `ps_args` go to ps(1) on the node.
  route('GET', of('top'), top, { role: 'viewer', adminParameters: ['ps_args'] }),
  route('POST', of('pause'), pause, { role: 'admin' }),
  route('POST', of('unpause'), resume, { role: 'admin' }),
  route('POST', of('rename'), rename, { role: 'admin' }),
];
