/** The HTTP listener of `--metrics-addr`. It serves `GET /metrics` and nothing else. */
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { prometheusContentType } from 'prom-client';
import { explain, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import { formatHostPort, type HostPort } from '#services/shared/host/address';

/** Clients are not authenticated, and must not use up the daemon's descriptors. */
const connectionsMax = 64;
const idleMs = 30_000;

export interface ListenerDeps {
  readonly log: Logger;
  scrape(): Promise<string>;
}

export interface MetricsListener {
  readonly port: number;
  close(): Promise<void>;
}

function acceptsGzip({ headers }: IncomingMessage): boolean {
  return String(headers['accept-encoding'])
    .split(',')
    .some((entry) => {
      const [coding, weight] = entry.replaceAll(' ', '').toLowerCase().split(';q=');
      return coding === 'gzip' && Number(weight ?? 1) > 0;
    });
}

function refuse(response: ServerResponse, status: number, message: string): void {
  response.writeHead(status, { 'content-type': 'text/plain; charset=utf-8', allow: 'GET, HEAD' });
  response.end(`${message}\n`);
}

async function answer(
  request: IncomingMessage,
  response: ServerResponse,
  deps: ListenerDeps,
): Promise<void> {
  if (request.url?.split('?')[0] !== '/metrics') {
    return refuse(response, 404, 'not found: the metrics are at /metrics');
  }
  if (request.method !== 'GET' && request.method !== 'HEAD') {
    return refuse(response, 405, 'method not allowed: use GET');
  }
  const text = await deps.scrape();
  const isCompressed = acceptsGzip(request);
  const body = isCompressed ? await promisify(gzip)(text) : Buffer.from(text);
  response.writeHead(200, {
    'content-type': prometheusContentType,
    'content-length': body.length,
    vary: 'accept-encoding',
    ...(isCompressed && { 'content-encoding': 'gzip' }),
  });
  response.end(body);
}

/** An empty host stands for all addresses. Throws `unavailable` if the address cannot be bound. */
export async function listenForScrapes(
  address: HostPort,
  deps: ListenerDeps,
): Promise<MetricsListener> {
  const limits = { requestTimeout: idleMs, headersTimeout: idleMs, keepAliveTimeout: idleMs };
  const server = createServer(limits, (request, response) => {
    answer(request, response, deps).catch((error: unknown) => {
      deps.log.error('a scrape failed', { reason: explain(error) });
      refuse(response, 500, "the scrape failed: see the daemon's log");
    });
  });
  server.maxConnections = connectionsMax;
  server.timeout = idleMs;
  try {
    await once(server.listen(address.port, address.host || undefined), 'listening');
  } catch (error) {
    const what = `--metrics-addr ${formatHostPort(address)}: ${explain(error)}`;
    throw new ShoalError('unavailable', `${what}; choose a free port and an address of this node`);
  }
  server.on('error', (error) =>
    deps.log.warn('a scrape was not accepted', { reason: explain(error) }),
  );
  return {
    port: (server.address() as AddressInfo).port,
    close: async () => {
      const closed = once(server.close(), 'close');
      server.closeAllConnections();
      await closed;
    },
  };
}
