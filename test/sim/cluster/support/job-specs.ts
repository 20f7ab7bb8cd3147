/** Random jobs, and the program that their containers run. */
import type { Random } from '#lib/random';
import { durationOfMs } from '#model/base/time';
import {
  GlobalJob,
  ReplicatedJob,
  RestartPolicy,
  RestartPolicyRestartCondition,
  type Service,
  type ServiceSpec,
} from '#proto/gen/swarm';
import { pick } from '../../world/world.ts';
import type { Program, SimCluster } from '../cluster.ts';
import { nameOf, specOf, update } from './services.ts';

const { ANY, NONE, ON_FAILURE } = RestartPolicyRestartCondition;

export interface JobOptions {
  /** An image that runs `jobProgram`. */
  readonly image: string;
  readonly lengthsMs: readonly number[];
  readonly completionsMax: number;
  readonly labels?: Readonly<Record<string, string>>;
  /** The job to update, whose mode stays. */
  readonly stored: Service | undefined;
}

/** Its arguments are its length, the percentage of failures, and whether it ignores SIGTERM. */
export const jobProgram: Program = ({ args }, { random }) => {
  const [lengthMs = 0, failurePercent = 0, isStubborn] = args.map(Number);
  return {
    exitAfterMs: lengthMs * (0.8 + 0.2 * random.fraction()),
    ignoresStopSignal: isStubborn === 1,
    ...(random.integer(100) < failurePercent && { code: 1 }),
  };
};

/** Returns a spec, and its description for the story. */
export function randomJob(
  name: string,
  random: Random,
  options: JobOptions,
): [ServiceSpec, string] {
  const { image, labels = {}, stored } = options;
  const isGlobal = stored ? stored.spec?.globalJob !== undefined : random.integer(4) === 0;
  const totalCompletions = 1 + random.integer(options.completionsMax);
  const maxConcurrent = 1 + random.integer(Math.min(totalCompletions, 2));
  const lengthMs = pick(random, options.lengthsMs);
  const failurePercent = pick(random, [0, 0, 0, 40, 100]);
  const condition = pick(random, [ON_FAILURE, ON_FAILURE, ANY, NONE]);
  // A job that always fails would otherwise never end.
  const maxAttempts = pick(random, failurePercent === 100 ? [1, 2] : [0, 0, 2]);
  const delay = durationOfMs(pick(random, [200, 2_000]));
  const spec = specOf(name, {
    image,
    labels,
    container: {
      args: [lengthMs, failurePercent, random.integer(2)].map(String),
      stopGracePeriod: durationOfMs(2_000),
    },
    task: {
      restart: RestartPolicy.create({ condition, maxAttempts, delay }),
      forceUpdate: stored?.spec?.task?.forceUpdate ?? 0,
    },
    service: isGlobal
      ? { globalJob: GlobalJob.create() }
      : { replicatedJob: ReplicatedJob.create({ totalCompletions, maxConcurrent }) },
  });
  const size = isGlobal ? 'global job' : `${totalCompletions} tasks, ${maxConcurrent} at once`;
  const restarts = condition === NONE ? 'no' : maxAttempts || 'unlimited';
  return [
    spec,
    `${size}, ${lengthMs / 1_000} s each, ${failurePercent}% fail, ${restarts} restarts`,
  ];
}

/** `service update --force`, which is also `service run-now`. */
export async function forceRun(cluster: SimCluster, random: Random, job: Service): Promise<void> {
  const { spec } = job;
  if (spec?.task === undefined) return;
  const task = { ...spec.task, forceUpdate: spec.task.forceUpdate + 1 };
  await update(cluster, random, `run ${nameOf(job)} now`, job, { spec: { ...spec, task } });
}
