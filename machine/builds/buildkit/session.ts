/** A client's session: the connection on which a build asks it for files, secrets and logins. */
import type { OutgoingHttpHeaders } from 'node:http2';
import { type Duplex, PassThrough } from 'node:stream';
import { isShoalError, ShoalError } from '#lib/errors';
import { createClient } from '#lib/rpc/client';
import type { Service } from '#lib/rpc/service';
import type { Client } from '#lib/rpc/types';
import { ignoreRejection } from '#lib/signal';
import { AuthService, FileSyncService } from '#proto/gen/buildkit/filesync';
import { DecisionAction, PolicyVerifierService } from '#proto/gen/buildkit/policy';
import { SecretsService } from '#proto/gen/buildkit/secrets';
import { SSHService } from '#proto/gen/buildkit/ssh';
import { UploadService } from '#proto/gen/buildkit/upload';
import type { RegistryAuth } from '../../images/registry-client/credentials.ts';
import type { BuildClient, ClientDirectory, ConnectAgent, FileFilter } from '../types.ts';
import { byteStream } from './byte-stream.ts';
import type { GrpcClient } from './grpc/client.ts';
import { fromWire, toWire } from './packets.ts';

/** What a client says about its session when it opens it. */
export interface SessionInfo {
  /** Stands for the directory of the context on the client's machine; may be empty. */
  readonly sharedKey: string;
  /** The paths of the methods that it serves. */
  readonly methods: readonly string[];
}

/** Clients know the login for Docker Hub by this name. */
const dockerHubHost = 'registry-1.docker.io';

/** A header has only printable ASCII, so other values are sent encoded, with a marker. */
function listHeader(name: string, values: readonly string[]): OutgoingHttpHeaders {
  if (values.length === 0) return {};
  if (values.every((value) => /^[!-~]*$/.test(value))) return { [name]: [...values] };
  const encoded = values.map((value) => encodeURIComponent(Buffer.from(value).toString()));
  return { [name]: encoded, [`${name}-encoded`]: '1' };
}

function transferHeaders(name: string, filter: FileFilter): OutgoingHttpHeaders {
  return {
    ...listHeader('dir-name', [name]),
    ...listHeader('exclude-patterns', filter.excludes),
    ...listHeader('followpaths', filter.paths),
  };
}

/** Says what the client was asked for. Its own errors, such as `exit status 1`, do not. */
function failed(what: string, error: unknown): unknown {
  if (!isShoalError(error) || error.code === 'cancelled') return error;
  return new ShoalError(error.code, `the client did not send ${what}: ${error.message}`);
}

export class Session implements BuildClient {
  readonly #info: SessionInfo;
  readonly #grpc: GrpcClient;

  constructor(info: SessionInfo, grpc: GrpcClient) {
    this.#info = info;
    this.#grpc = grpc;
  }

  /** Aborts when the session ends. */
  get closed(): AbortSignal {
    return this.#grpc.closed;
  }

  /** Resolves when the client has noticed the session. */
  get greeted(): Promise<void> {
    return this.#grpc.greeted;
  }

  clientOf<S extends Service>(service: S, headers: OutgoingHttpHeaders = {}): Client<S> {
    return createClient(service, this.#grpc.channel(headers), {});
  }

  /** The directory that the client offers as `name`. */
  directory(name: string, sharedKey: string = this.#info.sharedKey): ClientDirectory {
    return {
      kind: 'directory',
      key: sharedKey === '' ? '' : `${name}:${sharedKey}`,
      open: (filter, signal) => {
        const files = this.clientOf(FileSyncService, transferHeaders(name, filter));
        const call = files.diffCopy({ signal });
        async function* packets() {
          try {
            for await (const packet of call.responses) yield fromWire(packet);
          } catch (error) {
            throw signal.aborted ? error : failed(`the directory "${name}"`, error);
          }
        }
        // If a packet cannot be sent, `packets` throws.
        return {
          packets: packets(),
          send: (each) => void ignoreRejection(call.send(toWire(each))),
        };
      },
    };
  }

  /** The archive on the client's standard input. */
  async *upload(url: URL, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    const uploads = this.clientOf(UploadService, { urlhost: url.host, urlpath: url.pathname });
    for await (const { data } of uploads.pull({ signal }).responses) yield data;
  }

  async secret(id: string, signal: AbortSignal): Promise<Uint8Array | undefined> {
    if (!this.#offers(SecretsService)) return undefined;
    try {
      return (await this.clientOf(SecretsService).getSecret({ id }, { signal })).data;
    } catch (error) {
      if (isShoalError(error, 'not_found')) return undefined;
      throw failed(`the secret "${id}"`, error);
    }
  }

  async login(domain: string, signal: AbortSignal): Promise<RegistryAuth | undefined> {
    if (!this.#offers(AuthService)) return undefined;
    const host = domain === 'docker.io' ? dockerHubHost : domain;
    try {
      const auth = this.clientOf(AuthService);
      const { username, secret } = await auth.credentials({ host }, { signal });
      if (username !== '') return { username, password: secret };
      return secret === '' ? undefined : { username, password: '', identityToken: secret };
    } catch (error) {
      throw failed(`its login for ${domain}`, error);
    }
  }

  async agent(id: string, signal: AbortSignal): Promise<ConnectAgent | undefined> {
    // No client has an id that does not fit into a header.
    if (!this.#offers(SSHService) || !/^[!-~]+$/.test(id)) return undefined;
    const agents = this.clientOf(SSHService, { 'buildkit.ssh.id': id });
    try {
      await agents.checkAgent({ id }, { signal });
    } catch (error) {
      // Clients report an unknown id without a code.
      if (isShoalError(error, 'unknown') || isShoalError(error, 'not_found')) return undefined;
      throw failed(`the ssh agent "${id}"`, error);
    }
    return () => connectAgent(agents);
  }

  /** buildx offers to check policies whenever the context is not a directory, even if it has none. */
  async hasPolicy(signal: AbortSignal): Promise<boolean> {
    try {
      const { decision } = await this.clientOf(PolicyVerifierService).checkPolicy({}, { signal });
      return decision?.action !== DecisionAction.ALLOW;
    } catch (error) {
      if (isShoalError(error, 'unknown')) return true;
      throw failed('its build policies', error);
    }
  }

  #offers({ name }: Service): boolean {
    return this.#info.methods.some((path) => path.startsWith(`/${name}/`));
  }
}

function connectAgent(agents: Client<typeof SSHService>): Duplex {
  const ended = new AbortController();
  const cancel = (): void =>
    ended.abort(new ShoalError('cancelled', 'the connection to the ssh agent has closed'));
  try {
    const call = agents.forwardAgent({ signal: ended.signal });
    return byteStream({ ...call, received: call.responses, cancel });
  } catch (error) {
    // The session has ended. The caller expects errors from the stream.
    return new PassThrough().destroy(error as Error);
  }
}
