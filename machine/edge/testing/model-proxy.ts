/** An `EdgeProxy` in memory. Like the real one, it keeps its state when its daemon ends. */

import { ShoalError } from '#lib/errors';
import { noCounts } from '#model/edge/traffic-counts';
import type {
  BackendTraffic,
  EdgeBackend,
  EdgeDesired,
  EdgeProxy,
  EdgeRoute,
  Omission,
  ProbeResult,
  ProbeTarget,
} from '../types.ts';

export class ModelProxy implements EdgeProxy {
  /** Empty for a node without the program. */
  installedVersion = '2.6.12';
  /** While it is set, a proxy that does not run cannot start, as with a taken port. */
  startFailure: string | undefined;
  /** What `apply` resolves to. */
  problems: readonly Omission[] = [];
  /** Undefined while the proxy does not run. */
  served: EdgeDesired | undefined;
  applyCount = 0;
  /** The tasks that have a request in flight. */
  readonly busy = new Set<string>();
  /** What probes find, by port. Other ports answer. */
  readonly probeResults = new Map<number, ProbeResult>();
  probeCount = 0;
  /** Requests that get no answer, and whose clients keep waiting. */
  #waiting: BackendTraffic[] = [];
  #traffic: BackendTraffic[] = [];
  readonly #exitListeners = new Set<() => void>();

  async version(): Promise<string> {
    return this.installedVersion;
  }

  async apply(desired: EdgeDesired): Promise<readonly Omission[]> {
    this.applyCount += 1;
    if (desired.routes.length === 0 && desired.challenges.size === 0) {
      this.served = undefined;
      this.busy.clear();
      this.#waiting = [];
      return [];
    }
    if (this.served === undefined) {
      const failure = this.installedVersion === '' ? 'HAProxy is not installed' : this.startFailure;
      if (failure !== undefined) throw new ShoalError('failed_precondition', failure);
    }
    this.served = desired;
    return this.problems;
  }

  async isRunning(): Promise<boolean> {
    return this.served !== undefined;
  }

  async busyTasks(taskIds: readonly string[]): Promise<readonly string[]> {
    return this.served === undefined ? [] : taskIds.filter((id) => this.busy.has(id));
  }

  async endRequestsExcept(taskIds: ReadonlySet<string>): Promise<void> {
    for (const id of this.busy) if (!taskIds.has(id)) this.busy.delete(id);
    this.#waiting = this.#waiting.filter(({ taskId }) => taskIds.has(taskId));
  }

  async takeTraffic(): Promise<readonly BackendTraffic[]> {
    return [...this.#traffic.splice(0), ...this.#waiting];
  }

  async probe({ port }: ProbeTarget): Promise<ProbeResult> {
    this.probeCount += 1;
    return this.probeResults.get(port) ?? 'answers';
  }

  onExit(listener: () => void): () => void {
    this.#exitListeners.add(listener);
    return () => this.#exitListeners.delete(listener);
  }

  /** The next daemon can use the same object. */
  async close(): Promise<void> {
    this.#exitListeners.clear();
  }

  /** Ends the proxy, as a crash or a reboot does. */
  crash(): void {
    this.served = undefined;
    this.busy.clear();
    this.#traffic = [];
    this.#waiting = [];
    for (const listener of [...this.#exitListeners]) listener();
  }

  /** The requests in `waiting` stay until their task is gone. */
  addTraffic(traffic: Pick<BackendTraffic, 'route' | 'taskId'> & Partial<BackendTraffic>): void {
    const { route, taskId, waiting = 0 } = traffic;
    this.#traffic.push({ ...noCounts, ...traffic, waiting: 0 });
    if (waiting > 0) this.#waiting.push({ ...noCounts, route, taskId, waiting });
  }

  /** The route that serves a request. Those of the host come before those of its wildcard. */
  routeFor(host: string, path = '/'): EdgeRoute | undefined {
    const matching = (this.served?.routes ?? [])
      .filter((route) => `${path}/`.startsWith(`${route.path}/`))
      .sort((a, b) => b.path.length - a.path.length);
    const of = (name: string): EdgeRoute | undefined => matching.find((one) => one.host === name);
    return of(host) ?? of(host.replace(/^[^.]+/, '*'));
  }

  /** The backends that may get a new request without a preview token. */
  backendsFor(host: string, path = '/'): readonly EdgeBackend[] {
    return this.routeFor(host, path)?.backends.filter(({ weight }) => weight > 0) ?? [];
  }
}
