/** An API server with a TLS listener on loopback, two stacks, and clients for its users. */

import assert from 'node:assert/strict';
import type { IncomingMessage } from 'node:http';
import { Agent, type RequestOptions, request } from 'node:https';
import { text } from 'node:stream/consumers';
import { createSecureContext } from 'node:tls';
import { must } from '#lib/assert';
import { systemClock } from '#lib/clock';
import { nullLogger } from '#lib/log';
import { FakeClock } from '#lib/testing/fake-clock';
import { createCsr } from '#lib/tls/csr';
import { generateKey } from '#lib/tls/keys';
import { stackLabel } from '#model/access/roles';
import { taskIdLabel } from '#model/base/task-name';
import { NodeDescription, TaskState } from '#proto/gen/swarm';
import { stopGraceMs } from '../../limits.ts';
import { Harness, type Loose } from '../../testing/harness.ts';
import { makeContainer, makeTask } from '../../testing/objects.ts';
import type { NetworkOptions } from '../tls/options.ts';

export interface Result {
  readonly status: number;
  readonly text: string;
}

export class Visitor {
  readonly options: RequestOptions;

  constructor(options: RequestOptions) {
    const agent = new Agent({ keepAlive: true, secureContext: createSecureContext(options) });
    this.options = { host: '127.0.0.1', ...options, agent };
  }

  /** `line` is the method and the path. */
  open(
    line: string,
    body?: unknown,
    more: Readonly<Record<string, string>> = {},
  ): Promise<IncomingMessage> {
    const [method, path] = line.split(' ');
    const headers = { 'content-type': 'application/json', ...more };
    return new Promise((resolve, reject) => {
      request({ ...this.options, method, path, headers }, resolve)
        .on('error', reject)
        .on('upgrade', (response, socket) => {
          socket.destroy();
          resolve(response);
        })
        .end(JSON.stringify(body));
    });
  }

  async call(...args: Parameters<Visitor['open']>): Promise<Result> {
    const response = await this.open(...args);
    return { status: response.statusCode ?? 0, text: await text(response) };
  }

  async ok(...args: Parameters<Visitor['open']>): Promise<Loose> {
    const result = await this.call(...args);
    assert.ok(result.status < 300, `${args[0]}: ${result.status} ${result.text}`);
    return JSON.parse(result.text || 'null');
  }

  async refused(
    status: number,
    reason: RegExp,
    ...args: Parameters<Visitor['open']>
  ): Promise<void> {
    const result = await this.call(...args);
    assert.equal(result.status, status, `${JSON.stringify(args)}: ${result.text}`);
    assert.match(result.text, reason);
  }
}

export function named(stack: string, name: string): Loose {
  return { Name: `${stack}_${name}`, Labels: { [stackLabel]: stack } };
}

export function serviceOf(stack: string, name: string, container = {}, task = {}): Loose {
  const TaskTemplate = { ContainerSpec: { Image: 'busybox', ...container }, ...task };
  return { ...named(stack, name), TaskTemplate, Mode: { Replicated: { Replicas: 1 } } };
}

export class Site {
  readonly api: Harness;
  readonly clock: FakeClock;

  private constructor(api: Harness, clock: FakeClock) {
    this.api = api;
    this.clock = clock;
  }

  static async start(options: Partial<NetworkOptions> = {}): Promise<Site> {
    // OpenSSL checks certificates against the real time.
    const clock = new FakeClock(systemClock.now());
    const addresses = [{ host: '127.0.0.1', port: 0 }];
    const network = { addresses, names: [], caFile: '', certFile: '', keyFile: '', ...options };
    return new Site(await Harness.start(clock, 'manager', nullLogger, undefined, network), clock);
  }

  async stop(): Promise<void> {
    const stopped = this.api.stop();
    // The visitors keep their connections.
    this.clock.advance(stopGraceMs);
    await stopped;
  }

  /** Lets all nodes report this level. */
  setLevel(level: number): Promise<void> {
    return this.api.backend.store.update((tx) => {
      for (const node of tx.node.all()) {
        const description = NodeDescription.create({ ...node.description, level });
        tx.update('node', { ...node, description });
      }
    });
  }

  /** Posts on the unix socket. */
  async post(path: string, body?: unknown): Promise<Loose> {
    const reply = await this.api.call('POST', path, { body });
    assert.ok(reply.status < 300, `${path}: ${reply.text}`);
    return reply.value;
  }

  async issue(path: string, fields: object): Promise<Visitor> {
    const key = generateKey();
    const CSR = createCsr(key, { commonName: 'ignored' });
    const { CA, Certificate, Hosts } = await this.post(`/shoal/v1/users/${path}`, {
      ...fields,
      CSR,
    });
    return new Visitor({ key, ca: CA, cert: Certificate, port: new URL(Hosts[0]).port });
  }

  user(Name: string, Role: string, Stacks: string[] = [], Shared: string[] = []): Promise<Visitor> {
    return this.issue('create', { Name, Role, Stacks, Shared });
  }

  /** Creates a service with a task, whose container has the service's name. Returns the task's id. */
  async run(spec: Loose): Promise<string> {
    const { store, assigned, runtime } = this.api.backend;
    const { ID } = await this.post('/services/create', spec);
    const service = must(store.view.service.get(ID), 'the service was created');
    const task = makeTask(service, 1, TaskState.RUNNING, this.clock.now());
    await store.update((tx) => tx.create('task', task));
    assigned.push(task);
    const id = String(assigned.length).padStart(64, 'c');
    runtime.addContainers(makeContainer(id, spec.Name, { labels: { [taskIdLabel]: task.id } }));
    return task.id;
  }

  /** One object of each kind, all named `STACK_app`. Returns the id of the task. */
  async deploy(stack: string): Promise<string> {
    const app = named(stack, 'app');
    await this.post('/networks/create', { ...app, Driver: 'overlay' });
    await this.post('/secrets/create', { ...app, Data: 'eA==' });
    await this.post('/configs/create', { ...app, Data: 'eA==' });
    await this.post('/volumes/create', app);
    return this.run(
      serviceOf(stack, 'app', { Mounts: [{ Type: 'volume', Source: app.Name, Target: '/d' }] }),
    );
  }
}
