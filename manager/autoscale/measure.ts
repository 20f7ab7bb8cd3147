/** Measures the load of autoscaled services: the CPU use of their tasks, and their queries. */
import type { Clock } from '#lib/clock';
import { isShoalError, ShoalError } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import type { Store } from '#manager/store/types';
import { type Task, TaskState } from '#proto/gen/swarm';
import { Timeline } from '#proto/model/clocks/timeline';
import type { CpuTarget, QueryTarget, ScalePolicy } from '#proto/model/scaling/scale-policy';
import { observedState } from '#proto/model/task-state';
import { type CpuMeterDeps, nanoCpusOf, readUsages, type Usages } from './cpu-meter.ts';
import { combined, cpuDemand, type Measurement, queryDemand, unmeasured } from './demand.ts';
import { type Fetch, queryPrometheus } from './prometheus.ts';

/** The mean of this many tasks is close enough, and a large service needs no call to every node. */
export const sampleTasksMax = 100;
/** Prometheus evaluates 20 queries at a time by default, and has other users. */
const queriesMax = 10;
/** Includes the wait for a turn, so that a server that hangs does not delay the next round. */
const queryDeadlineMs = 4_000;

export interface MeasureDeps extends CpuMeterDeps {
  readonly store: Store;
  readonly clock: Clock;
  readonly fetch: Fetch;
}

export interface Subject {
  readonly serviceId: string;
  readonly policy: ScalePolicy;
}

interface Census {
  readonly running: number;
  readonly warm: number;
  readonly sample: readonly Task[];
}

export class Meter {
  readonly #deps: MeasureDeps;
  readonly #timeline: Timeline;
  readonly #queries = new Limiter(queriesMax);
  readonly #previous = new WeakMap<Subject, Usages>();

  constructor(deps: MeasureDeps) {
    this.#deps = deps;
    this.#timeline = new Timeline(deps.clock);
  }

  /** Pass the same object for a service each time: CPU use is the mean since the last call. */
  measure<T extends Subject>(
    subjects: readonly T[],
    signal: AbortSignal,
  ): Promise<(readonly [T, Measurement])[]> {
    const counted = subjects.map((subject) => ({ subject, census: this.#census(subject) }));
    const tasks = counted.flatMap(({ census }) => census.sample);
    const reading = readUsages(tasks, this.#deps, signal);
    return Promise.all(
      counted.map(async ({ subject, census }) => {
        const { cpu, query } = subject.policy;
        const [usages, ofQuery] = await Promise.all([reading, query && this.#query(query, signal)]);
        const ofCpu = cpu && this.#cpu(subject, cpu, census, usages);
        return [subject, combined([ofCpu, ofQuery].filter((one) => one !== undefined))] as const;
      }),
    );
  }

  #census({ serviceId, policy }: Subject): Census {
    const { store } = this.#deps;
    const tasks = policy.cpu === undefined ? [] : store.view.task.where('service', serviceId);
    const running = tasks.filter(
      (task) =>
        task.desiredState === TaskState.RUNNING && observedState(task) === TaskState.RUNNING,
    );
    const warmMs = this.#timeline.now() - policy.warmupMs;
    const warm = running.filter(({ status }) => this.#timeline.msOf(status?.appliedAt) <= warmMs);
    // Tasks are ordered by their random ids, so the first ones are a fair and stable sample.
    return { running: running.length, warm: warm.length, sample: warm.slice(0, sampleTasksMax) };
  }

  #cpu(subject: Subject, target: CpuTarget, census: Census, usages: Usages): Measurement {
    const previous = this.#previous.get(subject);
    this.#previous.set(subject, usages);
    const nanoCpus = census.sample.map(({ id }) => {
      const usage = usages.get(id);
      return usage && nanoCpusOf(usage, previous?.get(id));
    });
    const measurement = cpuDemand({ ...census, nanoCpus }, target);
    const { view } = this.#deps.store;
    const silent = census.sample.find(
      ({ id }) => !usages.has(id) && view.task.get(id)?.desiredState === TaskState.RUNNING,
    );
    if (silent === undefined) return measurement;
    const name = view.node.get(silent.nodeId)?.description?.hostname || silent.nodeId;
    return { ...measurement, problem: `node ${name} does not report the CPU use of its tasks` };
  }

  async #query(target: QueryTarget, stopped: AbortSignal): Promise<Measurement> {
    const { store, clock, fetch } = this.#deps;
    const abort = new AbortController();
    const late = (): void => {
      const message = `Prometheus does not answer within ${queryDeadlineMs / 1_000}s`;
      abort.abort(new ShoalError('deadline_exceeded', message));
    };
    const timer = clock.schedule(queryDeadlineMs, late);
    stopped.addEventListener('abort', late);
    try {
      const { signal } = abort;
      const ask = (): Promise<number> => queryPrometheus(target.text, store.view, fetch, signal);
      return queryDemand(await this.#queries.run(ask), target);
    } catch (error) {
      if (!isShoalError(error)) throw error;
      return unmeasured(error.message);
    } finally {
      timer.cancel();
      stopped.removeEventListener('abort', late);
    }
  }
}
