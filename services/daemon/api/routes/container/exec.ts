/** `/containers/{id}/exec` and `/exec`: commands that users run in containers of this node. */

import { isShoalError } from '#lib/errors';
import { ignoreRejection } from '#lib/signal';
import { shortened } from '#lib/text/printable';
import { parseDetachKeys } from '#machine/containers/detach-keys';
import type { Exec, ExecRequest } from '#machine/containers/execs';
import type { ContainerProcess, TerminalSize } from '#machine/runtime/process';
import { argumentBytesMax, pathBytesMax } from '#model/base/limits';
import { taskIdLabel } from '#model/base/task-name';
import type { Reader } from '../../convert/reader.ts';
import { list, uint32 } from '../../convert/values.ts';
import { type Answer, empty, json } from '../../http/answer.ts';
import { HttpError } from '../../http/http-error.ts';
import type { ApiRequest } from '../../http/request.ts';
import { readBody } from '../body.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { requireContainer, requireRunning } from './find.ts';
import { awaitStart } from './of-tasks.ts';
import { connectionAnswer, connectStreams, errorChunk, streamType } from './streams.ts';

const sizes = list(uint32);

/** `[height, width]`; undefined if it was not sent or is zero. */
function sizeOf(body: Reader): TerminalSize | undefined {
  const [rows = 0, columns = 0, ...more] = body.get('ConsoleSize', sizes, []);
  if (more.length > 0) throw new HttpError(400, 'ConsoleSize: want [height, width]');
  return rows > 0 && columns > 0 ? { rows, columns } : undefined;
}

/** The size parameters of a resize request. */
export function sizeParams(request: ApiRequest): TerminalSize {
  const read = (name: string): number => {
    const value = request.integer(name) ?? 0;
    if (value >= 0 && value < 2 ** 16) return value;
    throw new HttpError(400, `invalid value ${value} for parameter ${name}: want 0 to 65535`);
  };
  return { rows: read('h'), columns: read('w') };
}

function refuseLong(field: string, texts: readonly string[], bytesMax: number): void {
  const bytes = texts.reduce((most, text) => Math.max(most, Buffer.byteLength(text)), 0);
  if (bytes <= bytesMax) return;
  throw new HttpError(400, `${field} has a text of ${bytes} bytes, ${bytesMax} are allowed`);
}

export function execRequestOf(body: Reader): ExecRequest {
  if (body.texts('Cmd').length === 0) throw new HttpError(400, 'No exec command specified');
  return processOf(body);
}

/** For the audit log. Arguments may hold passwords, so only the node's log has them. */
export function execAttributes(id: string, { command, user }: ExecRequest): Record<string, string> {
  return { execID: id, program: command[0] ?? '', user };
}

/** Like `execRequestOf`, but the command may be empty. */
export function processOf(body: Reader): ExecRequest {
  const command = body.texts('Cmd');
  // No such command could start, and the runtime's error would be too long for its connection.
  refuseLong('Cmd', command.slice(0, 1), pathBytesMax);
  refuseLong('Cmd', command, argumentBytesMax);
  refuseLong('Env', body.texts('Env'), argumentBytesMax);
  for (const field of ['User', 'WorkingDir']) refuseLong(field, [body.text(field)], pathBytesMax);
  const detachKeys = body.text('DetachKeys');
  parseDetachKeys(detachKeys);
  return {
    command,
    env: body.texts('Env'),
    workingDirectory: body.text('WorkingDir'),
    user: body.text('User'),
    hasTerminal: body.flag('Tty'),
    size: sizeOf(body),
    isPrivileged: body.flag('Privileged'),
    streams: {
      stdin: body.flag('AttachStdin'),
      stdout: body.flag('AttachStdout'),
      stderr: body.flag('AttachStderr'),
    },
    detachKeys,
  };
}

const eventCommandCharsMax = 4_096;

/** The node keeps its last events in memory, so they hold only a part of a long script. */
function commandText({ command }: ExecRequest): string {
  return shortened(command.join(' '), eventCommandCharsMax);
}

async function create(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const wanted = execRequestOf(await readBody(request));
  const found = await requireContainer(deps.backend, request.param('id'));
  await awaitStart(deps, request, found);
  const container = await requireRunning(deps.backend, found.id);
  const { id: containerId, labels } = container;
  const taskId = labels[taskIdLabel];
  const { nodeId } = deps.backend.swarm.membership();
  const place = { nodeId, ...(taskId === undefined ? {} : { taskId }), containerId };
  const execID = deps.backend.containers.execs.create(place, wanted);
  deps.events.emitContainer(`exec_create: ${commandText(wanted)}`, container, { execID });
  request.audited = execAttributes(execID, wanted);
  return json({ Id: execID }, 201);
}

const noStreams = { stdin: false, stdout: false, stderr: false };

interface StartOptions {
  readonly size: TerminalSize | undefined;
  readonly isDetached: boolean;
  /** Whether the output has no frames. */
  readonly isMixed: boolean;
  readonly hasDetachKeys: boolean;
}

async function startByPost(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const body = await readBody(request);
  return start(deps, request, {
    size: sizeOf(body),
    isDetached: body.flag('Detach'),
    // As in Docker, this request decides about frames, even if the command has a terminal.
    isMixed: body.flag('Tty'),
    hasDetachKeys: true,
  });
}

/** For browsers, which cannot take over the connection of a POST. */
function startByWebSocket(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  if (request.header('upgrade').toLowerCase() !== 'websocket') {
    throw new HttpError(400, `${request.path} is for WebSockets: use POST /exec/{id}/start`);
  }
  return start(deps, request, {
    size: undefined,
    isDetached: false,
    isMixed: true,
    hasDetachKeys: false,
  });
}

async function start(deps: RouteDeps, request: ApiRequest, how: StartOptions): Promise<Answer> {
  const { backend } = deps;
  const { execs } = backend.containers;
  const id = request.param('id');
  const exec = execs.get(id);
  const { streams, detachKeys } = exec.request;
  // Events are only about containers of this node.
  const container = exec.isElsewhere ? undefined : await requireRunning(backend, exec.containerId);
  const tell = (action: string, more: Readonly<Record<string, string>> = {}): void => {
    if (container !== undefined)
      deps.events.emitContainer(action, container, { execID: id, ...more });
  };
  const asking = backend.requesterOf(request.connection);
  const launch = async (changes: Partial<ExecRequest>): Promise<ContainerProcess> => {
    execs.requireStartable(id);
    tell(`exec_start: ${commandText(exec.request)}`);
    const onEnd = (code: number | undefined): void => tell('exec_die', { exitCode: String(code) });
    try {
      const process = await execs.start(id, asking, changes);
      ignoreRejection(process.exit.then(onEnd));
      return process;
    } catch (error) {
      onEnd(execs.get(id).exitCode);
      throw error;
    }
  };
  const size = how.size ?? exec.request.size;
  if (how.isDetached) {
    await launch({ size, streams: noStreams });
    return empty(200);
  }
  const { isMixed } = how;
  const options = {
    wanted: streams,
    isMixed,
    detachKeys: how.hasDetachKeys ? parseDetachKeys(detachKeys) : [],
    endsInput: true,
    onDetached: () => tell('exec_detach'),
  };
  return connectionAnswer(streamType(request, isMixed), async (connection) => {
    let process: ContainerProcess;
    try {
      process = await launch({ size });
    } catch (error) {
      if (!isShoalError(error)) throw error;
      // The answer has begun, so the user reads the reason where the output would be. As in Docker,
      // this includes a second start: Compose starts each exec twice and fails on a refusal.
      await connection.write(errorChunk(error.message, isMixed));
      return;
    }
    // Clients ask for the exit code as soon as the connection ends.
    const onLost = (): void => process.hangUp();
    if (await connectStreams(process, connection, { ...options, onLost })) await process.exit;
  });
}

/** As Docker shows it, with its mix of letter cases. */
function execJson({ id, containerId, request, state, pid, exitCode }: Exec) {
  const [entrypoint = '', ...args] = request.command;
  return {
    ID: id,
    Running: state === 'running',
    ExitCode: exitCode ?? null,
    ProcessConfig: {
      tty: request.hasTerminal,
      entrypoint,
      arguments: args,
      privileged: request.isPrivileged,
      ...(request.user === '' ? {} : { user: request.user }),
    },
    OpenStdin: request.streams.stdin,
    OpenStderr: request.streams.stderr,
    OpenStdout: request.streams.stdout,
    CanRemove: state === 'ended',
    ContainerID: containerId,
    DetachKeys: request.detachKeys,
    Pid: pid,
  };
}

function inspect({ backend }: RouteDeps, request: ApiRequest): Answer {
  return json(execJson(backend.containers.execs.get(request.param('id'))));
}

async function resize({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  await backend.containers.execs.resize(request.param('id'), sizeParams(request));
  return empty(200);
}

export const execRoutes: Routes = [
  route('POST', '/containers/{id}/exec', create, { role: 'operator', enters: 'container' }),
  route('POST', '/exec/{id}/start', startByPost, {
    role: 'operator',
    enters: 'exec',
    upgradable: true,
  }),
  route('GET', '/shoal/v1/exec/{id}/ws', startByWebSocket, {
    role: 'operator',
    enters: 'exec',
    upgradable: true,
    description: 'Starts an exec and attaches to it over a WebSocket.',
  }),
  route('GET', '/exec/{id}/json', inspect, { role: 'operator', enters: 'exec' }),
  route('POST', '/exec/{id}/resize', resize, { role: 'operator', enters: 'exec' }),
];
