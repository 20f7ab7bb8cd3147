/** The settings of a service's releases, and what the current release means for each task. */
import { TableRelease } from '#proto/gen/shoal';
import {
  type ReleaseStatus,
  ReleaseStatusState,
  type Service,
  type ServiceSpec,
  type Task,
  type Version,
} from '#proto/gen/swarm';
import { forStoredWith, read } from '../settings/read.ts';
import { settings } from '../settings/table.ts';
import type { ReleaseStep } from '../settings/types/release-steps.ts';

const { HOLDING, PROMOTED, ABORTED } = ReleaseStatusState;

export interface ReleasePolicy {
  /** At least one. */
  readonly steps: readonly ReleaseStep[];
  readonly isBlueGreen: boolean;
  readonly check: 'traffic' | 'health';
  /** The fewest requests that the canary must answer in a step. */
  readonly requestsMin: number;
  readonly latencyRatio: number | undefined;
  readonly query: string | undefined;
  /** How long the old tasks stay after a blue-green release is promoted. */
  readonly keepMs: number;
}

/** Undefined if updates of the service are not releases. */
export const releasePolicyOf: (spec: ServiceSpec | undefined) => ReleasePolicy | undefined =
  forStoredWith(settings.release, (spec: ServiceSpec) => {
    const labels = spec.annotations?.labels;
    const steps = read(labels, settings.release) ?? [];
    if (steps.length === 0) return undefined;
    return {
      steps,
      isBlueGreen: steps[0]?.percent === 0,
      check: read(labels, settings.releaseCheck),
      requestsMin: read(labels, settings.releaseRequests),
      latencyRatio: read(labels, settings.releaseLatency),
      query: read(labels, settings.releaseQuery),
      keepMs: read(labels, settings.releaseKeep),
    };
  });

type WithRelease = Pick<Service, 'release'>;
type Versioned = Pick<Task, 'specVersion'>;

/** The release that has neither completed nor been aborted. */
export function openRelease({ release }: WithRelease): ReleaseStatus | undefined {
  return release?.state === HOLDING || release?.state === PROMOTED ? release : undefined;
}

/** Whether the service runs a canary and keeps a stable task in every slot. */
export function isSideBySide(service: WithRelease): boolean {
  return openRelease(service)?.isSideBySide === true;
}

/** The spec that an abort restores; undefined without an open release. */
export function stableSpecOf(service: Service): ServiceSpec | undefined {
  return openRelease(service) && service.previousSpec;
}

/** How many of the replicas have a canary in this step. */
export function canaryCount({ percent }: ReleaseStep, replicas: number): number {
  return percent === 0 ? replicas : Math.ceil((replicas * percent) / 100);
}

function indexOf(version: Version | undefined): number {
  return version?.index ?? 0;
}

/** Whether the task has the new spec of an open release. */
export function isCanary(service: WithRelease, { specVersion }: Versioned): boolean {
  const release = openRelease(service);
  return release !== undefined && indexOf(specVersion) >= indexOf(release.canarySpecVersion);
}

/**
 * Whether the task must stop without a successor: its canary was replaced or aborted, or the release
 * before this one had kept it.
 */
export function isDiscarded({ release }: WithRelease, { specVersion }: Versioned): boolean {
  if (release === undefined || !release.isSideBySide) return false;
  const version = indexOf(specVersion);
  if (version < indexOf(release.oldestSpecVersion)) return true;
  const next = release.state === ABORTED ? release.abortSpecVersion : release.canarySpecVersion;
  return version > indexOf(release.stableSpecVersion) && version < indexOf(next);
}

/** Whether the task's side has no share of the traffic. */
export function isStandby(service: WithRelease, task: Versioned): boolean {
  if (isDiscarded(service, task)) return true;
  const release = openRelease(service);
  if (release === undefined) return false;
  return isCanary(service, task)
    ? release.isSideBySide && release.percent === 0
    : release.percent === 100;
}

/** How balancers split the traffic; undefined if all ready tasks have equal shares. */
export function tableReleaseOf(service: WithRelease): TableRelease | undefined {
  const release = openRelease(service);
  if (release === undefined || !release.isSideBySide) return undefined;
  const { percent: canaryPercent, previewToken } = release;
  return TableRelease.create({ canaryPercent, previewToken });
}
