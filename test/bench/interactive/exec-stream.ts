/** Connects to a command in a container as `docker exec` does, with as little work as possible. */
import { connect, type Socket } from 'node:net';
import type { HttpClient } from '../http.ts';

const execMs = 120_000;
const blockBytes = 64 * 1024;
/** The stream, three unused bytes, and the length. */
const frameHeadBytes = 8;

export interface ExecRun {
  /** From the request to create the command, in milliseconds. */
  readonly firstByteMs: number;
  /** From the request to start the command to the end of the connection. */
  readonly totalMs: number;
  /** Both outputs. They are taken out of their frames after the time has been measured. */
  readonly output: readonly Buffer[];
}

function startRequest(id: string): string {
  const body = JSON.stringify({ Detach: false, Tty: false });
  return [
    `POST /v1.41/exec/${id}/start HTTP/1.1`,
    'Host: docker',
    'Connection: Upgrade',
    'Upgrade: tcp',
    'Content-Type: application/json',
    `Content-Length: ${body.length}`,
    '',
    body,
  ].join('\r\n');
}

/** Ends early if the connection breaks. */
async function send(socket: Socket, input: Uint8Array): Promise<void> {
  let resume: () => void = () => undefined;
  socket.on('drain', () => resume());
  socket.on('close', () => resume());
  for (let sent = 0; sent < input.length && !socket.destroyed; sent += blockBytes) {
    if (socket.write(input.subarray(sent, sent + blockBytes))) continue;
    await new Promise<void>((resolve) => {
      resume = resolve;
    });
  }
  socket.end();
}

function unframe(stream: Buffer): Buffer[] {
  const payloads: Buffer[] = [];
  for (let at = 0; at < stream.length;) {
    const start = at + frameHeadBytes;
    at = start + stream.readUInt32BE(at + 4);
    payloads.push(stream.subarray(start, at));
  }
  return payloads;
}

/** Resolves with the output and the time of its first byte, when both directions have ended. */
function talk(
  socketPath: string,
  id: string,
  input: Uint8Array,
): Promise<{ readonly firstAt: number; readonly received: readonly Buffer[] }> {
  return new Promise((resolve, reject) => {
    const socket = connect({ path: socketPath, allowHalfOpen: true });
    const timer = setTimeout(() => socket.destroy(new Error('exec takes too long')), execMs);
    let head: Buffer | undefined = Buffer.alloc(0);
    const received: Buffer[] = [];
    let firstAt = 0;
    const receive = (data: Buffer): void => {
      if (firstAt === 0 && data.length > 0) firstAt = performance.now();
      received.push(data);
    };
    socket.on('data', (data: Buffer) => {
      if (head === undefined) return receive(data);
      head = Buffer.concat([head, data]);
      const end = head.indexOf('\r\n\r\n');
      if (end < 0) return;
      const status = head.subarray(0, head.indexOf('\r\n')).toString();
      if (!status.includes(' 101 ')) socket.destroy(new Error(`exec: ${status}`));
      const rest = head.subarray(end + 4);
      head = undefined;
      receive(rest);
      send(socket, input).catch(reject);
    });
    socket.on('error', reject);
    socket.on('end', () => socket.end());
    socket.on('close', () => {
      clearTimeout(timer);
      resolve({ firstAt, received });
    });
    socket.write(startRequest(id));
  });
}

/** Creates a command with `path`, writes `input` to it, and reads all its output. */
export async function runExec(
  client: HttpClient,
  socketPath: string,
  path: string,
  command: readonly string[],
  input: Uint8Array = new Uint8Array(),
): Promise<ExecRun> {
  const began = performance.now();
  const { Id } = await client.must<{ readonly Id: string }>('POST', path, {
    Cmd: command,
    AttachStdin: input.length > 0,
    AttachStdout: true,
    AttachStderr: true,
  });
  const startedAt = performance.now();
  const { firstAt, received } = await talk(socketPath, Id, input);
  const totalMs = performance.now() - startedAt;
  return { firstByteMs: firstAt - began, totalMs, output: unframe(Buffer.concat(received)) };
}
