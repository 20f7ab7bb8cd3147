/** Connects managers with TCP ports in the tasks of this node, for `service port-forward`. */
import { once } from 'node:events';
import { addAbortSignal, type Duplex } from 'node:stream';
import { finished } from 'node:stream/promises';
import type { Clock } from '#lib/clock';
import { isShoalError, messageOf, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Handlers } from '#lib/rpc/types';
import { ignoreRejection } from '#lib/signal';
import type { Runtime } from '#machine/runtime/types';
import {
  type AgentService,
  type ConnectToTaskRequest,
  createTaskBytes,
  type TaskPort,
} from '#proto/gen/shoal';
import { requesterOf } from './task-calls.ts';

/** The address is on the same machine, so only a full backlog takes longer. */
export const connectWithinMs = 10_000;

export interface PortCallsDeps {
  readonly runtime: Pick<Runtime, 'containers'>;
  readonly clock: Clock;
  readonly log: Logger;
  /** The id of this node. */
  readonly nodeId: string;
  containerIdOf(taskId: string): string;
}

async function connect(
  { taskId, port }: TaskPort,
  { runtime, clock, containerIdOf }: PortCallsDeps,
  signal: AbortSignal,
): Promise<Duplex> {
  const late = new AbortController();
  const timer = clock.schedule(connectWithinMs, () => {
    const message = `port ${port} has not accepted the connection in ${connectWithinMs / 1000} s`;
    late.abort(new ShoalError('deadline_exceeded', message));
  });
  try {
    const either = AbortSignal.any([signal, late.signal]);
    return await runtime.containers.connect(containerIdOf(taskId), port, either);
  } finally {
    timer.cancel();
  }
}

/** Takes the next request only when the socket has room, so memory does not grow with the data. */
async function copyRequests(
  requests: AsyncIterator<ConnectToTaskRequest>,
  socket: Duplex,
  signal: AbortSignal,
): Promise<void> {
  for (let next = await requests.next(); next.done !== true; next = await requests.next()) {
    const { data, isEnd } = next.value.bytes ?? createTaskBytes();
    if (data.length > 0 && !socket.write(data)) await once(socket, 'drain', { signal });
    if (isEnd) break;
  }
  socket.end();
}

export function portCalls(
  deps: PortCallsDeps,
): Pick<Handlers<typeof AgentService>, 'connectToTask'> {
  return {
    async *connectToTask(requests, { peer, signal }) {
      const inputs = requests[Symbol.asyncIterator]();
      const first = await inputs.next();
      const start = first.done === true ? undefined : first.value.start;
      if (start === undefined) throw new ShoalError('invalid_argument', 'name a task and a port');
      const socket = addAbortSignal(signal, await connect(start, deps, signal));
      const closed = ignoreRejection(finished(socket));
      const { taskId, port } = start;
      deps.log.info('port forwarded to a container', {
        record: 'port-forward',
        requester: requesterOf(start.requester, peer.nodeId),
        ...{ nodeId: deps.nodeId, taskId, containerId: deps.containerIdOf(taskId), port },
      });
      copyRequests(inputs, socket, signal).catch(() => socket.destroy());
      try {
        yield createTaskBytes();
        for await (const data of socket.iterator({ destroyOnReturn: false })) {
          yield createTaskBytes({ data });
        }
        yield createTaskBytes({ isEnd: true });
        await closed;
      } catch (cause) {
        if (isShoalError(cause)) throw cause;
        const message = `the connection to port ${port} broke: ${messageOf(cause)}`;
        throw new ShoalError('aborted', message, { cause });
      } finally {
        socket.destroy();
      }
    },
  };
}
