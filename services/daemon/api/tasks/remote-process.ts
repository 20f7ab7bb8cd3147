/** A process in the container of a task on any node, with the interface of a local one. */

import { isShoalError, ShoalError } from '#lib/errors';
import type { Client } from '#lib/rpc/types';
import { abortable } from '#lib/signal';
import type { ExecOrigin } from '#machine/containers/exec-record';
import type { ContainerProcess, OutputChunk, ProcessRequest } from '#machine/runtime/process';
import {
  type AgentService,
  createRequester,
  createRunInTaskRequest,
  createTaskCommand,
  createWindowSize,
  type RunInTaskRequest,
  type RunInTaskResponse,
} from '#proto/gen/shoal';

/** As for a process whose container has ended. */
const lostCode = 137;

function startRequest(
  taskId: string,
  request: ProcessRequest,
  { execId, requester }: ExecOrigin,
  isMain: boolean,
): RunInTaskRequest {
  const { streams, size, ...command } = request;
  return createRunInTaskRequest({
    start: createTaskCommand({
      ...command,
      ...streams,
      taskId,
      execId,
      isMain,
      requester: createRequester(requester),
      size: size === undefined ? undefined : createWindowSize(size),
    }),
  });
}

/**
 * Resolves when the command runs; else rejects with the reason, which may name the node. `isMain`
 * starts the container of a one-off task instead.
 */
export async function startInTask(
  agent: Pick<Client<typeof AgentService>, 'runInTask'>,
  taskId: string,
  request: ProcessRequest,
  origin: ExecOrigin,
  isMain = false,
): Promise<ContainerProcess> {
  const call = new AbortController();
  const { send, responses } = agent.runInTask({ signal: call.signal });
  // If the call fails, the responses say why. Input for a process that has ended is dropped.
  const post = async (message: Partial<RunInTaskRequest>): Promise<void> => {
    await send(createRunInTaskRequest(message)).catch(() => undefined);
  };
  await post(startRequest(taskId, request, origin, isMain));
  const rest = responses[Symbol.asyncIterator]();
  if ((await rest.next()).done === true) {
    throw new ShoalError('internal', 'the node did not start the command');
  }
  const exit = Promise.withResolvers<number>();
  const left = new AbortController();
  const output = {
    close: () => {
      if (left.signal.aborted) return;
      void post({ leaves: true });
      left.abort();
      // A command runs on without its user, but the node stops a one-off task.
      exit.resolve(isMain ? lostCode : 0);
    },
    [Symbol.asyncIterator]: () => readOutput(rest, request.hasTerminal, left.signal, exit.resolve),
  };
  const { stdin, stdout, stderr } = request.streams;
  // Without a reader, the exit code would never arrive.
  if (!stdout && !stderr) drain(output).catch(() => undefined);
  return {
    hasTerminal: request.hasTerminal,
    input: stdin
      ? {
          write: (data) => post({ stdin: data }),
          end: () => post({ endsStdin: true }),
          close: () => undefined,
        }
      : undefined,
    output,
    pid: 0,
    exit: exit.promise,
    resize: (size) => post({ resize: createWindowSize(size) }),
    // The node hangs up when the call breaks.
    hangUp: () => {
      left.abort();
      call.abort(new ShoalError('cancelled', 'the user is gone'));
      exit.resolve(lostCode);
    },
  };
}

async function drain(output: AsyncIterable<unknown>): Promise<void> {
  for await (const _ of output);
}

/** If the node is lost, the user reads the reason at the end of the output. */
async function* readOutput(
  responses: AsyncIterator<RunInTaskResponse>,
  hasTerminal: boolean,
  left: AbortSignal,
  onExit: (code: number) => void,
): AsyncGenerator<OutputChunk> {
  try {
    for (;;) {
      const next = await abortable(responses.next(), left);
      if (next.done === true) break;
      const { stdout, stderr, exitCode } = next.value;
      if (stdout.length > 0) yield { stream: 'stdout', data: stdout };
      if (stderr.length > 0) yield { stream: 'stderr', data: stderr };
      if (exitCode !== undefined) onExit(exitCode);
    }
  } catch (error) {
    if (left.aborted) return;
    if (!isShoalError(error)) throw error;
    const data = Buffer.from(`${error.message}\r\n`);
    yield { stream: hasTerminal ? 'stdout' : 'stderr', data };
  } finally {
    // Only counts if there was no exit code.
    onExit(lostCode);
    // The node ends the call of a user who has left.
    if (left.aborted) drain({ [Symbol.asyncIterator]: () => responses }).catch(() => undefined);
    else await responses.return?.();
  }
}
