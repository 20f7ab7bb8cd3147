/**
 * Collects all metrics of this node for a scrape. It never asks another node, and a collector that
 * fails or hangs does not hold back the others: metrics matter most when something is broken.
 */

import type { EdgeFigures } from '#agent/edge/types';
import { within } from '#lib/clock';
import { explain, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import { slices } from '#lib/slices';
import { readUsage } from '#machine/containers/stats/read-usage';
import type { UsageDeps } from '#machine/containers/stats/watch-usage';
import type { ReadTx } from '#manager/state/store/types';
import { alarmingProblems } from '#model/problems/open';
import { type AgentState, agentFamilies } from './families/agent.ts';
import { certificateFamilies, readCertificates } from './families/certificates.ts';
import { clusterFamilies, readCluster } from './families/cluster.ts';
import { edgeFamilies, readEdge } from './families/edge.ts';
import { type ManagerState, managerFamilies } from './families/manager.ts';
import { problemFamilies } from './families/problems.ts';
import { processFamilies, readProcess } from './families/process.ts';
import { roleFamilies } from './families/roles.ts';
import { readStorage, storageFamilies } from './families/storage.ts';
import { taskFamilies } from './families/tasks.ts';
import { type Family, family, renderFamily, type Sample } from './family.ts';
import { TaskChanges } from './task-changes.ts';
import { TaskMeter } from './task-meter.ts';
import { Timings } from './timings.ts';

/** Half of the time that Prometheus waits by default. */
export const collectDeadlineMs = 5_000;

export interface ExporterDeps extends UsageDeps {
  readonly log: Logger;
  /** Undefined outside a swarm. */
  agent(): AgentState | undefined;
  /** Undefined outside a swarm. */
  edge(): EdgeFigures | undefined;
  /** Undefined unless this node is a manager. */
  manager(): ManagerState | undefined;
}

type Collector = () => Promise<string>;

const successes = family<readonly Sample[]>(
  'shoal_collector_success',
  'Whether a group of metrics could be read.',
  (samples) => samples,
);

async function render<State>(
  families: readonly Family<State>[],
  state: State | undefined,
): Promise<string> {
  if (state === undefined) return '';
  let text = '';
  for await (const part of slices(families, 1)) {
    for (const each of part) text += await renderFamily(each, state);
  }
  return text;
}

export class Exporter {
  readonly #deps: ExporterDeps;
  readonly #timings: Timings;
  readonly #changes: TaskChanges;
  readonly #collectors: Readonly<Record<string, Collector>>;
  /** Scrapes share a collector that still runs, so that they cannot pile up work. */
  readonly #running = new Map<string, Promise<string>>();
  readonly #failing = new Set<string>();

  constructor({ version }: { readonly version: string }, deps: ExporterDeps) {
    this.#deps = deps;
    this.#timings = new Timings(deps.clock);
    this.#changes = new TaskChanges(this.#timings.taskProgressed);
    const meter = new TaskMeter(deps, (source) =>
      readUsage(source, deps.clock.now(), deps.readKernelFile),
    );
    this.#collectors = {
      process: async () => render(processFamilies, await readProcess(version)),
      timings: () => this.#timings.registry.metrics(),
      agent: async () => render(agentFamilies, deps.agent()),
      tasks: async () => render(taskFamilies, await meter.read(deps.agent()?.tasks ?? [])),
      edge: async () => render(edgeFamilies, readEdge(deps.edge())),
      manager: async () => render(managerFamilies, deps.manager()),
      cluster: () => this.#cluster(),
      certificates: () => this.#ofLeader(certificateFamilies, readCertificates),
      problems: () => this.#ofLeader(problemFamilies, alarmingProblems),
      roles: () => this.#ofLeader(roleFamilies, (view) => view),
      storage: () => this.#ofLeader(storageFamilies, (view) => readStorage(view, deps.clock.now())),
    };
  }

  /** Returns the text format of Prometheus. */
  async scrape(): Promise<string> {
    const collectors = Object.entries(this.#collectors);
    const texts = await Promise.all(collectors.map(([name, run]) => this.#collect(name, run)));
    const samples = collectors.map(
      ([collector], at): Sample => [{ collector }, texts[at] !== undefined],
    );
    return texts.join('') + (await renderFamily(successes, samples));
  }

  stop(): void {
    this.#timings.stop();
    this.#changes.follow(undefined);
  }

  #leaderStore(): ManagerState['store'] | undefined {
    const manager = this.#deps.manager();
    return manager?.raft.isLeader === true ? manager.store : undefined;
  }

  async #ofLeader<T>(families: readonly Family<T>[], read: (view: ReadTx) => T): Promise<string> {
    const store = this.#leaderStore();
    return render(families, store && read(store.view));
  }

  async #cluster(): Promise<string> {
    const store = this.#leaderStore();
    // Counting may begin here: to Prometheus, the first value of a counter is only its baseline.
    this.#changes.follow(store);
    return render(
      clusterFamilies,
      store && (await readCluster(store.view, this.#changes.failures)),
    );
  }

  async #collect(collector: string, run: Collector): Promise<string | undefined> {
    const { clock, log } = this.#deps;
    const running =
      this.#running.get(collector) ?? run().finally(() => this.#running.delete(collector));
    this.#running.set(collector, running);
    try {
      const text = await within(clock, collectDeadlineMs, running);
      if (text === undefined) {
        throw new ShoalError('deadline_exceeded', `no result within ${collectDeadlineMs} ms`);
      }
      this.#failing.delete(collector);
      return text;
    } catch (error) {
      if (!this.#failing.has(collector)) {
        log.warn('metrics cannot be read', { collector, reason: explain(error) });
      }
      this.#failing.add(collector);
      return undefined;
    }
  }
}
