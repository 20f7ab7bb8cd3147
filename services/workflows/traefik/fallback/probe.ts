/** Sends one request to a port of a task, through the daemon, as the edge would send it. */
import { once } from 'node:events';
import { addAbortSignal, Duplex, Readable } from 'node:stream';
import { connect } from 'node:tls';
import { systemClock } from '#lib/clock';
import { hasCode } from '#lib/errors';
import { hasStatus, path } from '#services/shared/client/api';
import type { Client } from '#services/shared/client/client';
import { readFrames } from '#services/shared/client/frames';

export interface Probe {
  readonly host: string;
  readonly port: number;
  readonly isTls: boolean;
  /** Whether the connection begins with a header of the PROXY protocol. */
  readonly hasHeader: boolean;
}

/** The status of the answer. Undefined without one. */
export type Reply = number | undefined;

const answerMsMax = 5_000;
/** Version 2, TCP from 127.0.0.1:1 to 127.0.0.1:1. The daemon connects from that address, too. */
const proxyHeader = Buffer.from('0d0a0d0a000d0a515549540a2111000c7f0000017f00000100010001', 'hex');
/** Stands for a server that has understood the handshake, and has no certificate for the name. */
const misdirected = 421;

async function* dataOf(output: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  for await (const { isError, bytes } of readFrames(output)) {
    if (isError === bytes.length > 0) return;
    if (!isError) yield bytes;
  }
}

async function exchange(raw: Duplex, { host, isTls, hasHeader }: Probe): Promise<Reply> {
  if (hasHeader) raw.write(proxyHeader);
  // The certificate is the proxy's own business, and nothing secret is sent.
  const stream = isTls
    ? connect({ socket: raw, servername: host, rejectUnauthorized: false })
    : raw;
  if (isTls) await once(stream, 'secureConnect');
  stream.write(`HEAD / HTTP/1.1\r\nHost: ${host}\r\nConnection: close\r\n\r\n`);
  for await (const chunk of stream) {
    return Number(/^HTTP\/1\.\d (\d{3})/.exec(String(chunk))?.[1]) || undefined;
  }
  return undefined;
}

/** Throws only if the user may not connect to the task. */
export async function ask(client: Client, taskId: string, probe: Probe): Promise<Reply> {
  const over = new AbortController();
  const { signal } = over;
  const timer = systemClock.schedule(answerMsMax, () => over.abort());
  try {
    const options = { query: { port: String(probe.port) }, signal };
    const { input, output } = await client.talk(
      path`/shoal/v1/services/${taskId}/connect`,
      options,
    );
    addAbortSignal(signal, output).on('error', () => undefined);
    const readable = Readable.from(dataOf(output), { objectMode: false });
    // Node.js takes a pair of its own streams, which its types omit.
    const raw = Duplex.from({ readable, writable: input } as never).on('error', () => undefined);
    const late = once(signal, 'abort').then(() => undefined);
    return await Promise.race([exchange(raw, probe), late]);
  } catch (error) {
    if (hasStatus(error, 401, 403)) throw error;
    return hasCode(error, 'ERR_SSL_TLSV1_UNRECOGNIZED_NAME') ? misdirected : undefined;
  } finally {
    timer.cancel();
    over.abort();
  }
}

/** A server without the PROXY protocol takes the header for a bad request or a bad handshake. */
export function isUnderstood(reply: Reply): boolean {
  return reply !== undefined && reply !== 400;
}

/** Whether a site has answered, and not the proxy in its place. */
export function isFromSite(reply: Reply): boolean {
  return reply !== undefined && ![400, 404, misdirected].includes(reply) && reply < 500;
}
