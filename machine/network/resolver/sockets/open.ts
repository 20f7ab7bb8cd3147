/** Opens the resolver's two sockets, in the namespace of this process or in another one. */
import { spawn } from 'node:child_process';
import { createSocket, Socket } from 'node:dgram';
import { createServer, Server } from 'node:net';
import { ShoalError } from '#lib/errors';

/** Both are bound to the same address and port; nothing reads from them yet. */
export interface ResolverSockets {
  readonly udp: Socket;
  readonly tcp: Server;
}

export type OpenSockets = (address: string, port: number) => Promise<ResolverSockets>;

/**
 * The helper process takes less than 100 ms on an idle machine. Containers cannot resolve names
 * until it has answered, so a stuck process is killed and started again.
 */
const helperDeadlineMs = 10_000;

/** Opens them in the namespace of this process. Port 0 chooses any free port. */
export const openHere: OpenSockets = async (address, port) => {
  const udp = createSocket('udp4');
  const tcp = createServer();
  try {
    await new Promise<void>((resolve, reject) => {
      udp.once('error', reject);
      udp.bind({ address, port }, resolve);
    });
    await new Promise<void>((resolve, reject) => {
      tcp.once('error', reject);
      tcp.listen({ host: address, port: udp.address().port }, resolve);
    });
  } catch (cause) {
    udp.close();
    throw cannotListen(address, port, cause);
  }
  udp.removeAllListeners('error');
  tcp.removeAllListeners('error');
  return { udp, tcp };
};

/**
 * The program of the helper process: it opens both sockets, passes them to its parent and exits. It is
 * kept as text because the daemon is one bundled file, which takes ten times as long to load.
 */
const helper = `
const [, address, port] = process.argv;
const options = { address, host: address, port: Number(port) };
const udp = require('node:dgram').createSocket('udp4');
const tcp = require('node:net').createServer();
const end = () => process.exit();
process.on('disconnect', end);
udp.bind(options, () => tcp.listen(options, () => {
  process.send('udp', udp, undefined, () => process.send('tcp', tcp, undefined, end));
}));
`;

/**
 * Opens them in the network namespace of the given file. A socket belongs to the namespace in which it
 * was opened, and Node.js cannot switch its own, so a helper process opens them. Throws `unavailable`.
 */
export function openInNamespace(netnsPath: string): OpenSockets {
  return (address, port) =>
    new Promise((resolve, reject) => {
      const node = [process.execPath, '-e', helper, address, String(port)];
      const child = spawn('nsenter', [`--net=${netnsPath}`, ...node], {
        stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
        timeout: helperDeadlineMs,
        killSignal: 'SIGKILL',
      });
      let udp: Socket | undefined;
      let tcp: Server | undefined;
      let reason = '';
      child.stderr?.on('data', (chunk: Buffer) => {
        reason += chunk.toString();
      });
      child.on('message', (_kind, handle) => {
        if (handle instanceof Socket) udp = handle;
        if (handle instanceof Server) tcp = handle;
        if (udp !== undefined && tcp !== undefined) resolve({ udp, tcp });
      });
      const fail = (cause: unknown): void => {
        udp?.close();
        tcp?.close();
        reject(cannotListen(address, port, cause));
      };
      child.on('error', fail);
      child.on('close', (_code, signal) => {
        if (udp !== undefined && tcp !== undefined) return;
        const isLate = signal !== null && reason === '';
        fail(new Error(isLate ? 'the helper process did not answer' : errorLine(reason)));
      });
    });
}

/** The message of the error whose stack Node.js has printed. */
export function errorLine(text: string): string {
  const lines = text.split('\n').map((line) => line.trim());
  return lines.find((line) => line.startsWith('Error: ')) ?? lines.find((line) => line) ?? '';
}

function cannotListen(address: string, port: number, cause: unknown): ShoalError {
  const message = `the resolver cannot listen on ${address}:${port}`;
  return new ShoalError('unavailable', message, { cause });
}
