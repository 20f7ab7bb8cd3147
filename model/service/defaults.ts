/**
 * Default values of specs. The store keeps what the user sent. Code that needs a value calls these
 * functions. Those of updates are in `model/updates/defaults.ts`.
 */
import { Duration } from '#proto/gen/google';
import {
  type Cluster,
  type ContainerSpec,
  ContainerSpecDNSConfig,
  ContainerSpecPullOptions,
  Placement,
  ResourceRequirements,
  Resources,
  RestartPolicy,
  RestartPolicyRestartCondition,
  type Service,
  type ServiceSpec,
  type TaskSpec,
} from '#proto/gen/swarm';
import { msOfDuration } from '../base/time.ts';

export const defaultRestartDelaySeconds = 5;
export const defaultStopGraceSeconds = 10;
export const defaultReplicas = 1;
/** How many ended tasks are kept per slot, or per node for a global service. */
export const defaultTaskHistoryLimit = 5;

const seconds = (count: number): Duration => Duration.create({ seconds: count });

export interface EffectiveRestartPolicy {
  readonly condition: RestartPolicyRestartCondition;
  readonly delayMs: number;
  /** 0 means no limit. */
  readonly maxAttempts: number;
  /** 0 means that all attempts count. */
  readonly windowMs: number;
}

export function restartPolicyOf(spec: TaskSpec | undefined): EffectiveRestartPolicy {
  const policy = filledRestart(spec?.restart);
  return {
    condition: policy.condition,
    delayMs: ms(policy.delay),
    maxAttempts: policy.maxAttempts,
    windowMs: ms(policy.window),
  };
}

function ms(duration: Duration | undefined): number {
  return duration === undefined ? 0 : msOfDuration(duration);
}

/** How long a container may take to exit after its stop signal, in ms. */
export function stopGraceMs(spec: TaskSpec | undefined): number {
  return ms(spec?.container?.stopGracePeriod ?? seconds(defaultStopGraceSeconds));
}

export type ServiceMode = 'replicated' | 'global' | 'replicated-job' | 'global-job';

/** The default mode is replicated. */
export function serviceModeOf(spec: ServiceSpec | undefined): ServiceMode {
  if (spec?.global !== undefined) return 'global';
  if (spec?.replicatedJob !== undefined) return 'replicated-job';
  if (spec?.globalJob !== undefined) return 'global-job';
  return 'replicated';
}

/** True for a global job, too. */
export function isGlobal({ spec }: Service): boolean {
  return serviceModeOf(spec).startsWith('global');
}

/** The replicas of a replicated service. */
export function replicasOf(spec: ServiceSpec | undefined): number {
  return spec?.replicated === undefined ? defaultReplicas : spec.replicated.replicas;
}

/** How many ended tasks to keep per slot; a negative number means all. */
export function taskHistoryLimitOf(cluster: Cluster | undefined): number {
  return cluster?.spec?.orchestration?.taskHistoryRetentionLimit ?? defaultTaskHistoryLimit;
}

function filledRestart(policy: RestartPolicy | undefined): RestartPolicy {
  return RestartPolicy.create({
    ...(policy ?? { condition: RestartPolicyRestartCondition.ANY }),
    delay: policy?.delay ?? seconds(defaultRestartDelaySeconds),
  });
}

function filledContainer(container: ContainerSpec): ContainerSpec {
  return {
    ...container,
    stopGracePeriod: container.stopGracePeriod ?? seconds(defaultStopGraceSeconds),
    pullOptions: container.pullOptions ?? ContainerSpecPullOptions.create(),
    dnsConfig: container.dnsConfig ?? ContainerSpecDNSConfig.create(),
  };
}

export function filledTask(task: TaskSpec): TaskSpec {
  return {
    ...task,
    container: task.container && filledContainer(task.container),
    resources:
      task.resources ??
      ResourceRequirements.create({ limits: Resources.create(), reservations: Resources.create() }),
    restart: filledRestart(task.restart),
    placement: task.placement ?? Placement.create(),
  };
}
