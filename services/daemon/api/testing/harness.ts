/** Starts an API server for tests on a socket in a temporary directory, and sends it requests. */

import { mkdtemp, rm } from 'node:fs/promises';
import { request as httpRequest, type IncomingMessage } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Clock } from '#lib/clock';
import { type Logger, nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import { newCluster } from '#manager/control/cluster-object';
import type { MemoryStore } from '#manager/state/store/store';
import { JoinTokens, NodeRole, RootCA } from '#proto/gen/swarm';
import type { NetworkOptions } from '../access/tls/options.ts';
import { ApiServer } from '../api.ts';
import { FakeBackend, type SwarmRole } from './fake-backend.ts';
import type { FakeStandalone } from './fake-standalone.ts';
import { clusterId, makeNode, managerId, workerId } from './objects.ts';

/** Fills the store with a cluster of one manager, `m1`, and one worker, `w1`. */
async function createCluster(store: MemoryStore): Promise<void> {
  const rootCa = RootCA.create({
    caCert: new Uint8Array(Buffer.from('-----BEGIN CERTIFICATE-----\n')),
    joinTokens: JoinTokens.create({ worker: 'SWMTKN-1-worker-0', manager: 'SWMTKN-1-manager-0' }),
  });
  await store.update((tx) => {
    tx.create('cluster', newCluster({ id: clusterId, rootCa }));
    tx.create('node', makeNode(managerId, 'm1', NodeRole.MANAGER));
    tx.create('node', makeNode(workerId, 'w1', NodeRole.WORKER));
  });
}

export interface Reply {
  readonly status: number;
  readonly headers: IncomingMessage['headers'];
  readonly text: string;
  /** The parsed body. */
  readonly value: unknown;
}

export interface CallInit {
  readonly body?: unknown;
  /** Sent unchanged, instead of `body`. */
  readonly raw?: string | Buffer;
  readonly headers?: Readonly<Record<string, string>>;
}

/** The type of a parsed body, for tests that read a few of its fields. */
// biome-ignore lint/suspicious/noExplicitAny: tests look into answers of many shapes.
export type Loose = any;

export class Harness {
  readonly clock: Clock;
  readonly backend: FakeBackend;
  readonly directory: string;
  readonly server: ApiServer;

  private constructor(
    directory: string,
    clock: Clock,
    log: Logger,
    standalone: FakeStandalone | undefined,
    network: NetworkOptions | undefined,
  ) {
    this.directory = directory;
    this.clock = clock;
    this.backend = new FakeBackend(clock, standalone);
    this.server = new ApiServer(
      {
        hosts: [`unix://${join(directory, 'docker.sock')}`],
        version: '0.1.0',
        network,
        signIn: network && { host: '127.0.0.1' },
      },
      { backend: this.backend, clock, random: seededRandom(1), log },
    );
  }

  static async start(
    clock: Clock = new FakeClock(),
    swarmRole: SwarmRole = 'manager',
    log: Logger = nullLogger,
    standalone: FakeStandalone | undefined = undefined,
    network: NetworkOptions | undefined = undefined,
  ): Promise<Harness> {
    const directory = await mkdtemp(join(tmpdir(), 'shoal-api-'));
    const harness = new Harness(directory, clock, log, standalone, network);
    harness.backend.swarmRole = swarmRole;
    await createCluster(harness.backend.store);
    await harness.server.start();
    return harness;
  }

  get socketPath(): string {
    return join(this.directory, 'docker.sock');
  }

  async stop(): Promise<void> {
    await this.server.stop();
    await rm(this.directory, { recursive: true, force: true });
  }

  /** Sends a request and returns the response as soon as its headers arrive. */
  open(method: string, path: string, init: CallInit = {}): Promise<IncomingMessage> {
    const body = init.body === undefined ? init.raw : JSON.stringify(init.body);
    const type = init.body === undefined ? {} : { 'content-type': 'application/json' };
    const length = body === undefined ? {} : { 'content-length': Buffer.byteLength(body) };
    return new Promise((resolve, reject) => {
      const call = httpRequest(
        {
          socketPath: this.socketPath,
          method,
          path,
          agent: false,
          headers: { ...type, ...length, ...init.headers },
        },
        resolve,
      );
      call.on('error', reject);
      call.end(body);
    });
  }

  async call(method: string, path: string, init: CallInit = {}): Promise<Reply> {
    const response = await this.open(method, path, init);
    const chunks: Buffer[] = [];
    for await (const chunk of response) chunks.push(chunk);
    const text = Buffer.concat(chunks).toString('utf8');
    const isJson = response.headers['content-type'] === 'application/json';
    const { statusCode = 0, headers } = response;
    return { status: statusCode, headers, text, value: isJson ? parse(text) : undefined };
  }

  /** The body of a GET request that must succeed. */
  async get(path: string): Promise<Loose> {
    const { status, value, text } = await this.call('GET', path);
    if (status !== 200) throw new Error(`GET ${path}: ${status} ${text}`);
    return value;
  }
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    return text;
  }
}
