/** The clients that watch the cluster while it is measured, and how long they wait. */

import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { createInterface } from 'node:readline';
import { finished } from 'node:stream/promises';
import { sleep, systemClock } from '#lib/clock';
import { nsPerMs } from '#lib/time-units';
import type { OverviewMessage } from '#services/dashboard/overview';
import { SampleCollector } from '../../measure/sample-collector.ts';
import type { LargeCluster } from './large-cluster.ts';

/** The usual period of Prometheus and of Traefik. */
const listPeriodMs = 15_000;
const inspectPeriodMs = 100;

export class Observers {
  readonly #cluster: LargeCluster;
  readonly #waits = new SampleCollector();
  readonly #stop = new AbortController();
  readonly #running: Promise<unknown>;

  constructor(cluster: LargeCluster) {
    this.#cluster = cluster;
    const clients = [this.#events(), this.#dashboard(), this.#lists(), this.#inspections()];
    this.#running = Promise.all(clients).catch((error: unknown) =>
      this.#stop.signal.aborted ? undefined : error,
    );
  }

  /** Returns the waits of each client in milliseconds. Throws if one of them has failed. */
  async stop(): Promise<SampleCollector['samples']> {
    this.#stop.abort();
    const error = await this.#running;
    if (error instanceof Error) throw error;
    return this.#waits.samples;
  }

  async #open(path: string): Promise<IncomingMessage> {
    const request = get({
      socketPath: this.#cluster.socket,
      path,
      agent: false,
      signal: this.#stop.signal,
    });
    // After the headers, the response reports errors.
    request.on('error', () => {});
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    if (response.statusCode !== 200) throw new Error(`GET ${path}: ${response.statusCode}`);
    return response;
  }

  async *#lines<T>(path: string): AsyncGenerator<T> {
    for await (const line of createInterface(await this.#open(path))) {
      if (line !== '') yield JSON.parse(line);
    }
    throw new Error(`GET ${path}: the stream has ended`);
  }

  async #events(): Promise<void> {
    const filters = encodeURIComponent(JSON.stringify({ type: ['task', 'service', 'node'] }));
    for await (const { timeNano } of this.#lines<{ timeNano: number }>(
      `/events?filters=${filters}`,
    )) {
      this.#waits.add({ event: Date.now() - timeNano / nsPerMs });
    }
  }

  async #dashboard(): Promise<void> {
    const startMs = Date.now();
    let syncedMs = Number.POSITIVE_INFINITY;
    for await (const { Rows, Synced } of this.#lines<OverviewMessage>('/shoal/v1/overview')) {
      if (Synced) {
        syncedMs = Date.now();
        this.#waits.add({ picture: syncedMs - startMs });
      }
      for (const task of Object.values(Rows?.task ?? {})) {
        if (task?.State !== 'running' || task.Since < syncedMs) continue;
        this.#waits.add({ change: Date.now() - task.Since });
      }
    }
  }

  async #lists(): Promise<void> {
    for (;;) {
      await this.#time('services', this.#read('/services?status=1'));
      await this.#time('nodes', this.#read('/nodes'));
      await this.#time('tasks', this.#read('/tasks'));
      await this.#time('scrape', this.#cluster.scrape());
      await sleep(systemClock, listPeriodMs, this.#stop.signal);
    }
  }

  async #inspections(): Promise<void> {
    for (;;) {
      await this.#time('inspect', this.#read('/services/stack0_web'));
      await sleep(systemClock, inspectPeriodMs, this.#stop.signal);
    }
  }

  async #read(path: string): Promise<void> {
    await finished((await this.#open(path)).resume());
  }

  async #time(client: string, request: Promise<unknown>): Promise<void> {
    const startMs = performance.now();
    await request;
    this.#waits.add({ [client]: performance.now() - startMs });
  }
}
