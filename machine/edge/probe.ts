/** Asks a task a question without effect, to tell a slow answer from a task that gives none. */
import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import type { Clock } from '#lib/clock';
import type { ProbeResult, ProbeTarget } from './types.ts';

/** Long enough for a lost packet, and for most pauses of a garbage collector. */
export const probeDeadlineMs = 3_000;

/** The preface and an empty SETTINGS frame, which a server answers with its own. */
const http2Greeting = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0';
/** nginx, Apache and Go give status 400 to plain HTTP on a port for TLS. */
const plainAnswer = /^HTTP\/1\.[01] (?!400)/;

function greeting({ host, isH2c }: ProbeTarget): string {
  if (isH2c) return http2Greeting;
  const headers = [`Host: ${host.replace('*', 'www')}`, 'User-Agent: shoal', 'Connection: close'];
  return `OPTIONS * HTTP/1.1\r\n${headers.join('\r\n')}\r\n\r\n`;
}

/** Resolves to the data of the first `event`, to `''` after a close, or to undefined if late. */
function awaitEvent(socket: Socket, event: string, clock: Clock): Promise<string | undefined> {
  return new Promise((resolve) => {
    const timer = clock.schedule(probeDeadlineMs, () => resolve(undefined));
    const end = (text: string): void => {
      timer.cancel();
      resolve(text);
    };
    socket.once(event, (data?: Buffer) => end(data?.toString('latin1') ?? event));
    socket.on('error', () => end('')).on('close', () => end(''));
  });
}

export async function probeTask(target: ProbeTarget, clock: Clock): Promise<ProbeResult> {
  const { address: host, port, source } = target;
  const open = (): Socket =>
    connect({ host, port, ...(source !== '' && { localAddress: source }) });
  // No secret is sent, so the certificate does not matter.
  const servername = target.host.replace('*', 'www');
  const secured = (socket: Socket): Socket =>
    connectTls({ socket, servername, rejectUnauthorized: false });
  const plain = open();
  const connected = await awaitEvent(plain, 'connect', clock);
  const socket = connected && target.isTls ? secured(plain) : plain;
  if (connected) socket.write(greeting(target));
  const answer = connected && (await awaitEvent(socket, 'data', clock));
  socket.destroy();
  if (!connected) return 'unreachable';
  if (answer === undefined) return 'silent';
  if (target.isPlain || target.isTls) return 'answers';
  if (target.isH2c ? answer[0] === '\0' : plainAnswer.test(answer)) return 'answers';
  const secure = secured(open());
  const handshake = await awaitEvent(secure, 'secureConnect', clock);
  secure.destroy();
  return handshake ? 'tls' : 'answers';
}
