/** Lets managers work inside the containers of this node's tasks. */

import { sleep } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import { definedFields } from '#lib/objects';
import type { RunCommand } from '#lib/process/command';
import type { Handlers } from '#lib/rpc/types';
import { abortable } from '#lib/signal';
import { type Requester, recordExec } from '#machine/containers/exec-record';
import { usageRate } from '#machine/containers/stats/usage-rate';
import { type UsageDeps, watchUsage } from '#machine/containers/stats/watch-usage';
import { listProcesses } from '#machine/containers/top';
import type { ContainerUsage } from '#machine/containers/usage';
import type { ContainerProcess, ProcessRequest, TerminalSize } from '#machine/runtime/process';
import { lostExitCode } from '#model/service/runtimes';
import {
  type AgentService,
  createCheckTaskPortsResponse,
  createListTaskProcessesResponse,
  createProcessRow,
  createRunInTaskResponse,
  createWatchTaskUsageResponse,
  type RunInTaskRequest,
  type RunInTaskResponse,
  type TaskCommand,
  type TaskUsage,
} from '#proto/gen/shoal';
import { familiesOf, findClosedPort, type ListeningDeps } from '../task/executor/listening.ts';
import type { OneOffUsers } from '../task/executor/one-off-users.ts';

/** A task without routes runs before it listens. It gets this time from its start to open a port. */
const startUpMs = 5_000;
const lookAgainMs = 100;
/** 128 plus the number of SIGKILL. */
const killedCode = 137;

type Calls = Pick<
  Handlers<typeof AgentService>,
  'runInTask' | 'listTaskProcesses' | 'checkTaskPorts' | 'watchTaskUsage'
>;

export interface TaskCallsDeps extends UsageDeps, Pick<ListeningDeps, 'network'> {
  readonly log: Logger;
  /** The id of this node. */
  readonly nodeId: string;
  readonly runCommand: RunCommand;
  readonly oneOffUsers: Pick<OneOffUsers, 'join'>;
  containerIdOf(taskId: string): string;
}

function processRequestOf(start: TaskCommand): ProcessRequest {
  const { command, env, workingDirectory, user, hasTerminal, size, isPrivileged } = start;
  const { stdin, stdout, stderr } = start;
  const streams = { stdin, stdout, stderr };
  return { command, env, workingDirectory, user, hasTerminal, size, isPrivileged, streams };
}

export function requesterOf(sent: TaskCommand['requester'], managerId: string): Requester {
  const { pid, uid, loginUid } = sent ?? {};
  return { ...definedFields({ pid, uid, loginUid }), managerId };
}

type TaskProcess = ContainerProcess & { readonly isWasm?: boolean };

/** As for a container whose end was missed. */
const unknownCode = 255;

/** Starts the container of a one-off task, which ends when the call does. */
async function startMainProcess(
  taskId: string,
  deps: TaskCallsDeps,
  call: AbortSignal,
): Promise<TaskProcess> {
  const { containers } = deps.runtime;
  const id = deps.containerIdOf(taskId);
  const isWasm = (await containers.inspect(id))?.isWasm === true;
  const streams = await containers.attach(id);
  try {
    call.throwIfAborted();
    const user = deps.oneOffUsers.join(taskId);
    call.addEventListener('abort', user.leave, { once: true });
    const pid = await abortable(user.started, call);
    // The record needs the exit code also after the user is gone.
    const exit = containers.wait(id, new AbortController().signal).then(
      ({ code }) => code,
      () => killedCode,
    );
    const resize = (size: TerminalSize): Promise<void> => containers.resize(id, size);
    return { ...streams, pid, exit, resize, hangUp: user.leave, isWasm };
  } catch (error) {
    streams.output.close();
    throw error;
  }
}

/** Passes on input until the user leaves the process, the call ends or the caller goes away. */
async function copyInput(
  requests: AsyncIterator<RunInTaskRequest>,
  { input, resize }: ContainerProcess,
  leave: () => void,
): Promise<void> {
  for (let next = await requests.next(); next.done !== true; next = await requests.next()) {
    const { stdin, endsStdin, resize: size, leaves } = next.value;
    if (stdin.length > 0) await input?.write(stdin);
    if (endsStdin) await input?.end();
    // The process may have ended in the meantime.
    if (size !== undefined) await resize(size).catch(() => undefined);
    if (leaves) return leave();
  }
}

/** Yields what the process writes and its exit code, unless its user leaves it or is lost. */
async function* runProcess(
  process: TaskProcess,
  inputs: AsyncIterator<RunInTaskRequest>,
  signal: AbortSignal,
): AsyncGenerator<RunInTaskResponse> {
  const { input, output, exit } = process;
  let hasLeft = false;
  const leave = (): void => {
    hasLeft = true;
    output.close();
  };
  const lose = (): void => {
    if (!hasLeft) process.hangUp();
    leave();
  };
  signal.addEventListener('abort', lose, { once: true });
  if (signal.aborted) lose();
  // An error means that the caller has gone: then `signal` aborts, too.
  copyInput(inputs, process, leave).catch(lose);
  try {
    yield createRunInTaskResponse();
    for await (const { stream, data } of output) yield createRunInTaskResponse({ [stream]: data });
    if (hasLeft) return;
    const exitCode = await exit;
    const isUnknown = process.isWasm === true && exitCode === 0;
    if (isUnknown) {
      const stderr = Buffer.from(`the command may have failed: ${lostExitCode}\n`);
      yield createRunInTaskResponse({ stderr });
    }
    yield createRunInTaskResponse({ exitCode: isUnknown ? unknownCode : exitCode });
  } finally {
    input?.close();
  }
}

/** Compares each sample with the one before; undefined while the container does not run. */
async function* ratesOf(
  taskId: string,
  samples: AsyncIterable<ContainerUsage | undefined>,
): AsyncGenerator<TaskUsage | undefined> {
  let previous: ContainerUsage | undefined;
  let isFirst = true;
  for await (const usage of samples) {
    if (!isFirst) yield usage && previous && usageRate(taskId, usage, previous);
    isFirst = false;
    previous = usage;
  }
}

export function taskCalls(deps: TaskCallsDeps): Calls {
  const { containers } = deps.runtime;
  return {
    async *runInTask(requests, { peer, signal }) {
      const inputs = requests[Symbol.asyncIterator]();
      const first = await inputs.next();
      const start = first.done === true ? undefined : first.value.start;
      if (start === undefined)
        throw new ShoalError('invalid_argument', 'name a task and a command');
      const { taskId } = start;
      const containerId = deps.containerIdOf(taskId);
      const place = { nodeId: deps.nodeId, taskId, containerId };
      const request = processRequestOf(start);
      const origin = { execId: start.execId, requester: requesterOf(start.requester, peer.nodeId) };
      const over = new AbortController();
      try {
        const process = await recordExec(place, origin, request, deps, () =>
          start.isMain
            ? startMainProcess(taskId, deps, AbortSignal.any([signal, over.signal]))
            : containers.startProcess(containerId, request),
        );
        yield* runProcess(process, inputs, signal);
      } finally {
        over.abort();
      }
    },
    async listTaskProcesses({ taskId, psArgs }) {
      const pids = await containers.processIds(deps.containerIdOf(taskId));
      const { titles, processes } = await listProcesses(psArgs, pids, deps.runCommand);
      const rows = processes.map((fields) => createProcessRow({ fields }));
      return createListTaskProcessesResponse({ titles, processes: rows });
    },
    async checkTaskPorts({ taskId, ports }, { signal }) {
      const info = await containers.inspect(deps.containerIdOf(taskId));
      if (info?.state !== 'running' && info?.state !== 'paused') {
        throw new ShoalError('failed_precondition', `task ${taskId} does not run`);
      }
      const ageMs = Math.max(0, deps.clock.now() - Date.parse(info.startedAt ?? ''));
      const container = { id: info.id, pid: info.pid };
      let closed = findClosedPort(container, ports, deps);
      for (let leftMs = startUpMs - ageMs; closed && leftMs > 0; leftMs -= lookAgainMs) {
        await sleep(deps.clock, lookAgainMs, signal);
        closed = findClosedPort(container, ports, deps);
      }
      return createCheckTaskPortsResponse({ ...closed, ...familiesOf(info.pid, ports, deps) });
    },
    async *watchTaskUsage({ taskIds }, { signal }) {
      let watched = taskIds.map((taskId) =>
        ratesOf(taskId, watchUsage(deps.containerIdOf(taskId), deps, signal)),
      );
      while (watched.length > 0) {
        const results = await Promise.all(watched.map((rates) => rates.next()));
        watched = watched.filter((_, index) => results[index]?.done !== true);
        const usages = results.flatMap(({ value }) => value ?? []);
        yield createWatchTaskUsageResponse({ usages });
      }
    },
  };
}
