/**
 * A registry on loopback over the node's own images, for builders and other local tools. Every
 * local user can connect to it, so each request needs a password that only the API socket gives out.
 */
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { pipeline } from 'node:stream/promises';
import { explain, httpStatusOf, isShoalError, ShoalError } from '#lib/errors';
import { ownLoopback } from '#lib/ip/own-loopback';
import type { Logger } from '#lib/log';
import { isEqualSecret } from '#lib/tls/keys';
import { RegistryError, type Reply } from './protocol.ts';
import { dispatch, type Route, registryRoutes } from './routes.ts';
import { Uploads, type UploadsDeps } from './uploads.ts';

/** On 127.0.0.1, a task with the same published port would get the requests and the password. */
const host = ownLoopback;
const username = 'shoal';
const passwordBytes = 24;
/** Users without the password must not use up the daemon's file descriptors. */
const connectionsMax = 512;
const headersDeadlineMs = 30_000;

/** Valid until the daemon ends. */
export interface RegistryLogin {
  /** `host:port`, for plain HTTP. */
  readonly address: string;
  readonly username: string;
  readonly password: string;
}

export interface LocalRegistryDeps extends UploadsDeps {
  readonly log: Logger;
}

export class LocalRegistry {
  readonly #log: Logger;
  readonly #password: string;
  readonly #uploads: Uploads;
  readonly #routes: readonly Route[];
  readonly #server: Server;
  #opening: Promise<RegistryLogin> | undefined;

  constructor(deps: LocalRegistryDeps) {
    this.#log = deps.log;
    this.#password = Buffer.from(deps.random.bytes(passwordBytes)).toString('hex');
    this.#uploads = new Uploads(deps);
    this.#routes = registryRoutes(deps.content, this.#uploads);
    // A layer may take any time to arrive.
    const timeouts = { requestTimeout: 0, headersTimeout: headersDeadlineMs };
    this.#server = createServer(timeouts, (request, reply) => void this.#serve(request, reply));
    this.#server.maxConnections = connectionsMax;
    this.#server.on('error', (error) => {
      this.#log.warn('the registry cannot accept connections', { reason: explain(error) });
    });
  }

  /** Listens from the first call on: a node that needs no registry has no open port. */
  open(): Promise<RegistryLogin> {
    this.#opening ??= this.#listen();
    return this.#opening;
  }

  async close(): Promise<void> {
    await Promise.allSettled([this.#opening]);
    this.#server.close();
    this.#server.closeAllConnections();
    this.#uploads.close();
  }

  async #listen(): Promise<RegistryLogin> {
    try {
      await once(this.#server.listen(0, host), 'listening');
    } catch (cause) {
      this.#opening = undefined;
      const message = `the node's registry cannot listen on ${host}: ${explain(cause)}`;
      throw new ShoalError('unavailable', message, { cause });
    }
    const { port } = this.#server.address() as AddressInfo;
    return { address: `${host}:${port}`, username, password: this.#password };
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const gone = new AbortController();
    response.once('close', () => gone.abort(new ShoalError('cancelled', 'the client went away')));
    const reply = await this.#answer(request, gone.signal).catch(errorReply);
    const { status, headers, body = new Uint8Array() } = reply;
    try {
      response.setHeader('docker-distribution-api-version', 'registry/2.0');
      if (body instanceof Uint8Array) {
        response.writeHead(status, { 'content-length': body.length, ...headers }).end(body);
      } else {
        await pipeline(body, response.writeHead(status, headers));
      }
    } catch (error) {
      response.destroy();
      this.#log.debug('a reply of the registry ended early', { reason: explain(error) });
    }
  }

  async #answer(request: IncomingMessage, signal: AbortSignal): Promise<Reply> {
    const { method = '', url = '', headers } = request;
    this.#authenticate(headers.authorization ?? '');
    const { pathname, searchParams: query } = new URL(url, `http://${host}`);
    // Keep the connection if the disk is full, so that the client gets the reason.
    const body = request.iterator({ destroyOnReturn: false });
    const path = pathname.replace(/%3a/gi, ':');
    return dispatch(this.#routes, path, { method, query, headers, body, signal });
  }

  #authenticate(header: string): void {
    const sent = Buffer.from(/^basic (\S+)$/i.exec(header)?.[1] ?? '', 'base64');
    if (isEqualSecret(sent.toString(), `${username}:${this.#password}`)) return;
    const headers = { 'www-authenticate': 'Basic realm="shoal"', connection: 'close' };
    throw new RegistryError(401, 'UNAUTHORIZED', '`shoal registry` prints the login', headers);
  }
}

function errorReply(error: unknown): Reply {
  if (error instanceof RegistryError) return error.reply;
  const status = isShoalError(error) ? httpStatusOf(error.code) : 500;
  const code = isShoalError(error, 'invalid_argument') ? 'NAME_INVALID' : 'UNKNOWN';
  return new RegistryError(status, code, explain(error)).reply;
}
