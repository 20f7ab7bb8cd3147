/**
 * `/shoal/v1/services/{id}/connect`: one TCP connection to a port in a task, on any node.
 *
 * The client sends plain bytes, and may close its direction. The answer has the frames of `exec`:
 * standard output carries the data, and an empty frame of it ends them. Standard error says why the
 * connection broke, and an empty frame of it only tests whether the client is still there.
 */

import { pause } from '#lib/clock';
import { isShoalError, ShoalError } from '#lib/errors';
import { ignoreRejection } from '#lib/signal';
import { portMax } from '#model/base/limits';
import {
  type ConnectToTaskRequest,
  createConnectToTaskRequest,
  createRequester,
  createTaskBytes,
  type TaskBytes,
} from '#proto/gen/shoal';
import type { Answer } from '../../http/answer.ts';
import { probesByItself } from '../../http/client-watch.ts';
import { frame, frameHead, multiplexedType } from '../../http/frames.ts';
import type { RawConnection } from '../../http/raw-connection.ts';
import type { ApiRequest } from '../../http/request.ts';
import { clientProbeMs } from '../../limits.ts';
import { connectionAnswer } from '../container/streams.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { chosen, runningTasks } from './inside-tasks.ts';

type Send = (request: ConnectToTaskRequest) => Promise<void>;

function portOf(request: ApiRequest): number {
  const port = request.integer('port') ?? 0;
  if (port >= 1 && port <= portMax) return port;
  throw new ShoalError('invalid_argument', `invalid parameter port: want 1 to ${portMax}`);
}

async function copyInput({ input }: RawConnection, send: Send): Promise<void> {
  const post = (bytes: Partial<TaskBytes>): Promise<void> =>
    send(createConnectToTaskRequest({ bytes: createTaskBytes(bytes) }));
  for await (const data of input) await post({ data });
  await post({ isEnd: true });
}

/** A client that has closed its direction can die unnoticed, until something is written to it. */
async function probeClient({ clock }: RouteDeps, connection: RawConnection): Promise<void> {
  while (!connection.signal.aborted) {
    await pause(clock, clientProbeMs, connection.signal);
    await connection.write(frameHead('stderr', 0));
  }
}

async function copyOutput(
  responses: AsyncIterator<TaskBytes>,
  connection: RawConnection,
): Promise<void> {
  try {
    for (let next = await responses.next(); next.done !== true; next = await responses.next()) {
      const { data, isEnd } = next.value;
      if (data.length > 0 || isEnd) await connection.write(frameHead('stdout', data.length), data);
    }
  } catch (error) {
    if (!isShoalError(error)) throw error;
    connection.writeLast(frame('stderr', Buffer.from(error.message)));
  }
}

async function connect(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const port = portOf(request);
  const [{ task, name, nodeName }] = await runningTasks(deps, request);
  const requester = createRequester(await deps.backend.requesterOf(request.connection));
  const agent = deps.backend.agentOf(task.nodeId);
  const { send, responses } = agent.connectToTask({ signal: request.signal });
  // If the call fails, the responses say why.
  ignoreRejection(
    send(createConnectToTaskRequest({ start: { taskId: task.id, port, requester } })),
  );
  const rest = responses[Symbol.asyncIterator]();
  await rest.next().catch((cause: unknown) => {
    if (!isShoalError(cause)) throw cause;
    const reason = cause.details.reason ?? cause.message;
    throw new ShoalError(cause.code, `cannot connect to ${name} on ${nodeName}: ${reason}`);
  });
  request.audited = { port: String(port), 'task.id': task.id, 'task.name': name };
  return connectionAnswer(multiplexedType, async (connection) => {
    const done = new AbortController();
    const signal = AbortSignal.any([connection.signal, done.signal]);
    const write: RawConnection['write'] = async (...chunks) => {
      if (!signal.aborted) await connection.write(...chunks);
    };
    ignoreRejection(copyInput(connection, send));
    if (!probesByItself(request.connection)) {
      ignoreRejection(probeClient(deps, { ...connection, signal, write }));
    }
    await copyOutput(rest, connection).finally(() => done.abort());
  });
}

const pattern = '/shoal/v1/services/{id}/connect';

export const portForwardRoutes: Routes = [
  route('GET', pattern, chosen, {
    role: 'operator',
    enters: 'service',
    description: 'Names the task that a connection would reach now, if the user may enter it.',
  }),
  route('POST', pattern, connect, {
    role: 'operator',
    enters: 'service',
    upgradable: true,
    description: 'Connects to the TCP `port` in a task of a service, on any node.',
  }),
];
