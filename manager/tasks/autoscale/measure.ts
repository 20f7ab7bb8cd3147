/** Measures the load of autoscaled services: CPU use, requests of routes, and queries. */

import { isServing } from '#manager/model/release-transitions';
import { Timeline } from '#manager/model/timeline';
import type { TrafficSource } from '#manager/model/traffic';
import type { CpuTarget, QueryTarget, ScalePolicy } from '#model/scaling/scale-policy';
import { type Task, TaskState } from '#proto/gen/swarm';
import { type CpuMeterDeps, nanoCpusOf, readUsages, type Usages } from './cpu-meter.ts';
import {
  combined,
  cpuDemand,
  type Measurement,
  queryDemand,
  requestDemand,
  unmeasured,
} from './demand.ts';
import { Queries, type QueriesDeps } from './queries.ts';
import { RequestMeter } from './request-meter.ts';

/** The mean of this many tasks is close enough, and a large service needs no call to every node. */
export const sampleTasksMax = 100;

export interface MeasureDeps extends CpuMeterDeps, QueriesDeps {
  readonly traffic: TrafficSource;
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
  readonly #queries: Queries;
  readonly #requestMeters = new WeakMap<Subject, RequestMeter>();
  readonly #previous = new WeakMap<Subject, Usages>();

  constructor(deps: MeasureDeps) {
    this.#deps = deps;
    this.#queries = new Queries(deps);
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
        const { cpu, query, requestsPerReplica: perReplica } = subject.policy;
        const ofRequests =
          perReplica === undefined ? undefined : this.#requests(subject, perReplica);
        const [usages, ofQuery] = await Promise.all([reading, query && this.#query(query, signal)]);
        const ofCpu = cpu && this.#cpu(subject, cpu, census, usages);
        const measurements = [ofCpu, ofRequests, ofQuery].filter((one) => one !== undefined);
        return [subject, combined(measurements)] as const;
      }),
    );
  }

  #census({ serviceId, policy }: Subject): Census {
    const { store } = this.#deps;
    const tasks = policy.cpu === undefined ? [] : store.view.task.where('service', serviceId);
    const running = tasks.filter(isServing);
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

  #requests(subject: Subject, perReplica: number): Measurement {
    const { traffic, clock } = this.#deps;
    const meter = this.#requestMeters.get(subject) ?? new RequestMeter(subject.serviceId, traffic);
    this.#requestMeters.set(subject, meter);
    return requestDemand(meter.perSecond(clock.monotonic()), perReplica, traffic.silentNodes());
  }

  async #query(target: QueryTarget, stopped: AbortSignal): Promise<Measurement> {
    const answer = await this.#queries.ask(target.text, stopped);
    return 'value' in answer ? queryDemand(answer.value, target) : unmeasured(answer.problem);
  }
}
