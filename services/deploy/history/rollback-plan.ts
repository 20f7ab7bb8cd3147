/** Decides what `stack rollback` does with each service. It only reads. */
import { dependenciesIn } from '#proto/model/depends-on';
import { settings } from '#proto/model/settings/table';
import type { ServiceJson } from '#services/api-types/cluster';
import type { RevisionJson } from '#services/api-types/history';
import type { ServiceSpecJson } from '#services/api-types/specs';
import { type Api, path } from '#services/client/api';
import { isSameService } from '#services/service-spec/compare';
import { isJob } from '../wait/convergence.ts';
import { type PastDeployment, returnOf, usualTarget } from './deployments.ts';
import type { Past } from './past.ts';

export interface PlanFlags {
  readonly to?: string;
  readonly runJobs?: boolean;
  readonly skipRemoved?: boolean;
}

export interface PlannedService {
  readonly service: ServiceJson;
  /** The spec that it is to have. */
  readonly spec: ServiceSpecJson;
  /** Absent if it has that spec. */
  readonly change?: { readonly revision: number; readonly keepsReplicas: boolean };
}

export interface RollbackPlan {
  /** Those to change or to wait for. Jobs come first, as in a deployment. */
  readonly services: readonly PlannedService[];
  /** What does not return, and why. */
  readonly notes: readonly string[];
  readonly refusals: readonly Error[];
}

export function findTarget(
  stack: string,
  { deployments }: Past,
  to: string | undefined,
): PastDeployment {
  const wanted = to ?? usualTarget(deployments);
  const found = deployments.find(({ number }) => number && String(number) === String(wanted));
  if (found !== undefined) return found;
  const what = wanted === undefined ? 'earlier deployment' : `deployment ${wanted}`;
  throw new Error(
    `stack ${stack} has no ${what}: "shoal stack history ${stack}" shows those it keeps`,
  );
}

const restartsOf = ({ TaskTemplate }: ServiceSpecJson): number => TaskTemplate.ForceUpdate ?? 0;

/** Compares a service with a spec. It ignores restarts and, with `keepsReplicas`, scaling. */
function hasSpec({ Spec }: ServiceJson, spec: ServiceSpecJson, keepsReplicas: boolean): boolean {
  const TaskTemplate = { ...spec.TaskTemplate, ForceUpdate: restartsOf(Spec) };
  const Mode = keepsReplicas && Spec.Mode?.Replicated ? { Mode: Spec.Mode } : {};
  return isSameService({ ...spec, TaskTemplate, ...Mode }, Spec);
}

async function planChange(
  client: Api,
  service: ServiceJson,
  change: NonNullable<PlannedService['change']>,
): Promise<PlannedService> {
  const { Spec } = await client.get<RevisionJson & { Spec?: ServiceSpecJson }>(
    path`/shoal/v1/services/${service.ID}/history/${String(change.revision)}`,
  );
  // The daemon says why it has not kept the spec, when it refuses the change.
  if (Spec === undefined) return { service, spec: service.Spec, change };
  if (hasSpec(service, Spec, change.keepsReplicas)) return { service, spec: service.Spec };
  return { service, spec: Spec, change };
}

/** The names of the jobs and services that must complete before this one starts. */
function awaitedBy({ Labels }: ServiceSpecJson): string[] {
  return dependenciesIn(Labels)
    .filter(({ condition }) => condition === 'completed')
    .map(({ service }) => service.toLowerCase());
}

/** Such a rollback would wait for the migration again or, under a leader of 0.3.0, run without it. */
function unmigrated({ services }: Past, { service, spec, change }: PlannedService): string[] {
  const { revisions = [] } = services.find((each) => each.service === service) ?? {};
  const { Cause, State } = revisions.find(({ Revision }) => Revision === change?.revision) ?? {};
  const [job] = awaitedBy(spec);
  if (job === undefined || State !== 'superseded' || Cause?.endsWith('rollback')) return [];
  return [
    `the update of service ${spec.Name} to revision ${change?.revision} never finished, and ` +
      `${job} may have failed. Choose an earlier deployment with --to, or deploy the files again`,
  ];
}

/** Returns a test for services that do their work once after each update, such as migrations. */
function runsOnceAmong(all: readonly PlannedService[]): (planned: PlannedService) => boolean {
  const awaited = all.flatMap(({ service, spec }) => [service.Spec, spec].flatMap(awaitedBy));
  return ({ service, spec }) => {
    if (!isJob(service)) return awaited.includes(spec.Name.toLowerCase());
    const isScheduled = Boolean(service.Spec.Labels?.[settings.schedule.name]);
    return !isScheduled || restartsOf(spec) > restartsOf(service.Spec);
  };
}

/** A sentence for each service that a later deployment has removed, and that is still gone. */
function removalsOf({ services }: Past, later: readonly PastDeployment[]): string[] {
  return later.flatMap(({ number, mark }) =>
    (mark?.Removed ?? [])
      .filter((removed) => !services.some(({ name }) => name === removed))
      .map((name) => `service ${name} cannot return: deployment ${number} removed it`),
  );
}

export async function planRollback(
  client: Api,
  past: Past,
  target: PastDeployment,
  flags: PlanFlags,
): Promise<RollbackPlan> {
  const end = past.deployments.indexOf(target) + 1;
  const [earlier, later] = [past.deployments.slice(0, end), past.deployments.slice(end)];
  const removals = removalsOf(past, later);
  const notes = flags.skipRemoved === true ? [...removals] : [];
  const advice = 'Deploy the earlier files, or go on without it by adding --skip-removed';
  const refusals = flags.skipRemoved === true ? [] : removals.map((text) => `${text}. ${advice}`);
  const all: PlannedService[] = [];
  for (const history of past.services) {
    const { name, service } = history;
    const found = returnOf(history, earlier, later);
    if (found.kind === 'changed') all.push(await planChange(client, service, found));
    else if (found.kind === 'unchanged') all.push({ service, spec: service.Spec });
    else if (found.kind === 'added') {
      notes.push(
        `service ${name} was added later and stays: "shoal service rm ${name}" removes it`,
      );
    } else {
      refusals.push(
        `service ${name} no longer keeps its revision of deployment ${target.number}. ` +
          'Choose a later deployment with --to, or deploy the earlier files',
      );
    }
  }
  refusals.push(...all.flatMap((planned) => unmigrated(past, planned)));
  const runsOnce = runsOnceAmong(all);
  const jobs = all.filter(runsOnce);
  for (const { spec, change } of flags.runJobs === true ? [] : jobs) {
    if (change)
      notes.push(`job ${spec.Name} stays as it is: --run-jobs returns it, which runs it again`);
  }
  return {
    services: [...(flags.runJobs === true ? jobs : []), ...all.filter((one) => !runsOnce(one))],
    notes,
    refusals: refusals.map((text) => new Error(text)),
  };
}
