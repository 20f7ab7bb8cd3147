/** A client that makes the calls of buildx on an API socket. */
import { once } from 'node:events';
import { request } from 'node:http';
import type { Duplex } from 'node:stream';
import { nullLogger } from '#lib/log';
import { createClient } from '#lib/rpc/client';
import type { Client } from '#lib/rpc/types';
import { ignoreRejection } from '#lib/signal';
import { FakeClock } from '#lib/testing/fake-clock';
import { ControlService, SolveRequest, type StatusResponse } from '#proto/gen/buildkit/control';
import { BridgeSolveRequest, LLBBridgeService, type Result } from '#proto/gen/buildkit/gateway';
import type { Definition } from '#proto/gen/buildkit/llb';
import { GrpcClient } from '../grpc/client.ts';
import { type GrpcRoute, GrpcServer } from '../grpc/server.ts';
import type { Options } from '../option-values.ts';

export interface FakeJob {
  readonly bridge: Client<typeof LLBBridgeService>;
  /** The answer to `Control.Solve`. */
  readonly solved: Promise<Options>;
  /** Reads the whole progress. */
  status(): Promise<readonly StatusResponse[]>;
  describe(options?: Options, inputs?: Readonly<Record<string, Definition>>): Promise<Result>;
  /** Describes the build, asks for its result, and waits for it. */
  run(options?: Options, inputs?: Readonly<Record<string, Definition>>): Promise<Options>;
  cancel(): void;
}

export const sessionId = 'session-1';

async function upgrade(socketPath: string, path: string, more: object = {}): Promise<Duplex> {
  const headers = { connection: 'Upgrade', upgrade: 'h2c', ...more };
  const call = request({ socketPath, path, method: 'POST', headers, agent: false }).end();
  call.on('response', ({ statusCode }) => call.destroy(new Error(`status ${statusCode}`)));
  const [, socket, head] = await once(call, 'upgrade');
  if (head.length > 0) socket.unshift(head);
  return socket;
}

export function sessionHeaders(id: string, routes: readonly GrpcRoute[]): Record<string, string> {
  return {
    'x-docker-expose-session-uuid': id,
    'x-docker-expose-session-sharedkey': 'app:node',
    'x-docker-expose-session-grpc-method': routes.map(({ method }) => method.path).join(', '),
  };
}

export function serveSession(connection: Duplex, routes: readonly GrpcRoute[]): Promise<void> {
  const server = new GrpcServer(routes, { clock: new FakeClock(), log: nullLogger });
  return server.serve(connection, new AbortController().signal);
}

export class FakeBuildx {
  readonly grpc: GrpcClient;
  readonly control: Client<typeof ControlService>;
  readonly #socketPath: string;
  readonly #sessions: Duplex[] = [];
  #jobs = 0;

  private constructor(socketPath: string, connection: Duplex) {
    this.#socketPath = socketPath;
    this.grpc = new GrpcClient('the daemon', connection);
    this.control = createClient(ControlService, this.grpc.channel({}), {});
  }

  static async connect(socketPath: string): Promise<FakeBuildx> {
    return new FakeBuildx(socketPath, await upgrade(socketPath, '/grpc'));
  }

  /** Returns the connection. Without routes, the client offers nothing. */
  async openSession(routes: readonly GrpcRoute[] = []): Promise<Duplex> {
    const connection = await upgrade(
      this.#socketPath,
      '/session',
      sessionHeaders(sessionId, routes),
    );
    this.#sessions.push(connection);
    void serveSession(connection, routes);
    return connection;
  }

  start(init: Partial<SolveRequest> = {}): FakeJob {
    const ref = `job-${this.#jobs++}`;
    const cancelled = new AbortController();
    const channel = this.grpc.channel({ 'buildkit-controlapi-buildid': ref });
    const bridge = createClient(LLBBridgeService, channel, {});
    const solve = SolveRequest.create({ ref, session: sessionId, ...init });
    const answer = this.control.solve(solve, { signal: cancelled.signal });
    const solved = ignoreRejection(answer.then(({ exported }) => exported));
    const describe: FakeJob['describe'] = async (frontendOptions = {}, frontendInputs = {}) => {
      const wanted = { frontend: 'dockerfile.v0', frontendOptions, frontendInputs };
      return (await bridge.solve(BridgeSolveRequest.create(wanted))).result as Result;
    };
    return {
      bridge,
      solved,
      describe,
      status: async () => {
        const responses: StatusResponse[] = [];
        for await (const response of this.control.status({ ref })) responses.push(response);
        return responses;
      },
      run: async (options, inputs) => {
        await bridge.return({ result: await describe(options, inputs), error: undefined });
        return solved;
      },
      cancel: () => cancelled.abort(new Error('interrupted')),
    };
  }

  close(): void {
    this.grpc.close('the test has ended');
    for (const connection of this.#sessions) connection.destroy();
  }
}
