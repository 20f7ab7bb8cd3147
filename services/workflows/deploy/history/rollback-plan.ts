/** Decides what `stack rollback` does with each service. It only reads. */

import { timesIn } from '#model/schedule/times';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import type { KeptRevisionJson } from '#services/shared/api-types/deployments';
import type { RevisionJson } from '#services/shared/api-types/history';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { type Api, path } from '#services/shared/client/api';
import { isSameService } from '#services/shared/service-spec/compare';
import { awaitedBy } from '../stack/wait.ts';
import { isJob } from '../wait/convergence.ts';
import {
  hasCommit,
  isUnfinished,
  type PastDeployment,
  type Return,
  removedBy,
  returnOf,
  revisionOf,
  type ServiceHistory,
  usualTarget,
} from './deployments.ts';
import { keptNotes, protectedLike, withInherited } from './kept-protections.ts';
import type { Past } from './past.ts';
import { mayReturn, stableBefore, stableNote } from './stable.ts';

export interface PlanFlags {
  readonly to?: string;
  /** For an automatic rollback: no user has asked to open the routes. */
  readonly keepProtections?: boolean;
  readonly prune?: boolean;
  readonly runJobs?: boolean;
  readonly skipRemoved?: boolean;
}

export interface PlannedService {
  readonly service: ServiceJson;
  /** The spec that it is to have. */
  readonly spec: ServiceSpecJson;
  /** A note for each protection that it keeps. */
  readonly kept?: readonly string[];
  /** Absent if it has that spec. */
  readonly change?: { readonly revision: number; readonly keepsReplicas: boolean };
}

/** A service that a later deployment has removed. */
export interface ReturningService {
  readonly spec: ServiceSpecJson;
  readonly networkNames: Readonly<Record<string, string>>;
  /** A service that has got its name since. */
  readonly service: ServiceJson | undefined;
}

export interface RollbackPlan {
  readonly returning: readonly ReturningService[];
  /** Services that were added later, and go. */
  readonly removals: readonly ServiceJson[];
  /** Those to change or to wait for. Jobs come first, as in a deployment. */
  readonly services: readonly PlannedService[];
  /** What does not return, and why. */
  readonly notes: readonly string[];
  /** Absent if the target has none, or if a service gets another version than the target's. */
  readonly commit: string | undefined;
  readonly refusals: readonly Error[];
}

export function findTarget(
  stack: string,
  { deployments, unnumbered, services }: Past,
  to: string | undefined,
): PastDeployment {
  const wanted = to ?? usualTarget(deployments, services);
  const isOfCommit = ({ number, record }: PastDeployment): boolean =>
    number !== undefined && hasCommit(record, to);
  // A commit that has changed nothing stands for the deployment before it.
  const unchanged = unnumbered.findLast((one) => one.State === 'succeeded' && hasCommit(one, to));
  const found =
    deployments.find(({ number }) => number && String(number) === String(wanted)) ??
    deployments.findLast((one) => isOfCommit(one) && !isUnfinished(one)) ??
    deployments.findLast(isOfCommit) ??
    deployments.find(({ number }) => number && number === unchanged?.After);
  if (found !== undefined) return found;
  if (wanted === undefined && usualTarget(deployments, []) !== undefined) {
    const advice = `"shoal stack history ${stack}" shows them, and --to restores one anyway`;
    throw new Error(`stack ${stack} has no earlier deployment that has worked: ${advice}`);
  }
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
  { keepProtections }: PlanFlags,
): Promise<PlannedService> {
  const { Spec: earlier } = await client.get<{ Spec?: ServiceSpecJson }>(
    path`/shoal/v1/services/${service.ID}/history/${String(change.revision)}`,
  );
  // The daemon says why it has not kept the spec, when it refuses the change.
  if (earlier === undefined) return { service, spec: service.Spec, change };
  const Spec = keepProtections === true ? protectedLike(service.Spec, earlier) : earlier;
  const kept = keptNotes(earlier, Spec);
  if (hasSpec(service, Spec, change.keepsReplicas)) return { service, spec: service.Spec, kept };
  const { Mode } = service.Spec;
  return {
    service,
    spec: change.keepsReplicas && Mode?.Replicated ? { ...Spec, Mode } : Spec,
    kept,
    change,
  };
}

/**
 * Lets a route keep its protections when it returns to another service. No revision has such a spec,
 * so it is sent like that of a removed service.
 */
function withRouteProtections(past: Past, plan: RollbackPlan): RollbackPlan {
  const running = past.services.map(({ service }) => service.Spec);
  const wanted = [...plan.returning, ...plan.services].map(({ spec }) => spec);
  const inheriting = (spec: ServiceSpecJson): ServiceSpecJson =>
    withInherited(running, wanted, spec);
  const heirs = plan.services.filter(({ spec }) => inheriting(spec) !== spec);
  const sent = [
    ...plan.returning,
    ...heirs.map(({ spec, service }) => ({ spec, service, networkNames: {} })),
  ];
  const returning = sent.map((one) => ({ ...one, spec: inheriting(one.spec) }));
  const notes = sent.flatMap(({ spec }) => keptNotes(spec, inheriting(spec)));
  const services = plan.services.filter((one) => !heirs.includes(one));
  return { ...plan, returning, services, notes: [...plan.notes, ...notes] };
}

/** Such a rollback would wait for the migration again. */
function unmigrated({ services }: Past, { service, spec, change }: PlannedService): string[] {
  const { revisions = [] } = services.find((each) => each.service === service) ?? {};
  const { Outcome } = revisions.find(({ Revision }) => Revision === change?.revision) ?? {};
  const [job] = awaitedBy(spec);
  if (job === undefined || Outcome !== 'unfinished') return [];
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
    const isScheduled = Boolean(timesIn(service.Spec.Labels));
    return !isScheduled || restartsOf(spec) > restartsOf(service.Spec);
  };
}

/** A rollback has no steps, so it restores no canary even if the user names its deployment. */
function isSkipped(revision: RevisionJson, { to, keepProtections }: PlanFlags): boolean {
  const isNamed = to !== undefined && keepProtections !== true;
  return isNamed ? revision.Outcome === 'aborted' : !mayReturn(revision);
}

/** Adds to `notes` if it chooses another revision. */
function toWorking(history: ServiceHistory, to: Return, flags: PlanFlags, notes: string[]): Return {
  const wanted = revisionOf(history, to);
  if (to.kind !== 'changed' || wanted === undefined || !isSkipped(wanted, flags)) return to;
  const stable = stableBefore(history.revisions, wanted);
  if (stable === undefined && wanted.Outcome === 'aborted') return { kind: 'dropped' };
  notes.push(stableNote(history, stable, wanted));
  return stable ? { ...to, revision: stable.Revision } : { kind: 'unchanged' };
}

/** Those that existed at the target. The value is undefined if its spec of that time is not kept. */
function removedSince(
  past: Past,
  earlier: readonly PastDeployment[],
  later: readonly PastDeployment[],
  flags: PlanFlags,
  notes: string[],
): Map<string, KeptRevisionJson | undefined> {
  const found = new Map<string, KeptRevisionJson | undefined>();
  for (const deployment of later) {
    for (const name of removedBy(deployment).filter((one) => !found.has(one))) {
      const history = past.removed.find(
        (one) => one.name === name && one.removedIn === deployment.number,
      );
      const to = history && returnOf(history, earlier, later);
      if (to?.kind === 'added') continue;
      const isWanted = ({ Revision }: KeptRevisionJson): boolean =>
        to?.kind === 'changed' ? Revision === to.revision : to?.kind === 'unchanged';
      const { revisions = [] } = history ?? {};
      const wanted = revisions.findLast(isWanted);
      // The removal has ended a rollout that was open.
      const isBad = wanted && (wanted.Outcome === 'open' || isSkipped(wanted, flags));
      const stable = isBad ? stableBefore(revisions, wanted) : undefined;
      if (stable && wanted) notes.push(stableNote({ name, revisions }, stable, wanted));
      // Without another revision, the service is better back as it was than gone.
      found.set(name, stable ?? (wanted?.Outcome === 'aborted' ? undefined : wanted));
    }
  }
  return found;
}

/** `lost` has a sentence for each removed service that stays gone. */
function planReturns(
  past: Past,
  earlier: readonly PastDeployment[],
  later: readonly PastDeployment[],
  flags: PlanFlags,
): {
  readonly returning: ReturningService[];
  readonly lost: string[];
  readonly stableNotes: string[];
} {
  const stableNotes: string[] = [];
  const [returning, lost]: [ReturningService[], string[]] = [[], []];
  for (const [name, revision] of removedSince(past, earlier, later, flags, stableNotes)) {
    const { service } = past.services.find((one) => one.name === name) ?? {};
    if (revision?.Spec !== undefined && flags.skipRemoved !== true) {
      returning.push({
        spec: revision.Spec as ServiceSpecJson,
        networkNames: revision.NetworkNames,
        service,
      });
    } else if (service === undefined) {
      const { number } = later.find((one) => removedBy(one).includes(name)) ?? {};
      lost.push(`service ${name} cannot return: deployment ${number} removed it`);
    }
  }
  return { returning, lost, stableNotes: flags.skipRemoved === true ? [] : stableNotes };
}

/** Without `--to`, the target is only what remains once the right one has left the history. */
function droppedText(name: string, { number }: PastDeployment, { to }: PlanFlags): string {
  return to === undefined
    ? `service ${name} no longer keeps the revision to which it would return. Deploy the earlier ` +
        `files, or restore its previous spec with "shoal service rollback ${name}"`
    : `service ${name} no longer keeps its revision of deployment ${number}. ` +
        'Choose a later deployment with --to, or deploy the earlier files';
}

export async function planRollback(
  client: Api,
  past: Past,
  target: PastDeployment,
  flags: PlanFlags,
): Promise<RollbackPlan> {
  const end = past.deployments.indexOf(target) + 1;
  const [earlier, later] = [past.deployments.slice(0, end), past.deployments.slice(end)];
  const { returning, lost, stableNotes } = planReturns(past, earlier, later, flags);
  const notes = flags.skipRemoved === true ? [...lost] : [];
  const advice = 'Deploy the earlier files, or go on without it by adding --skip-removed';
  const refusals = flags.skipRemoved === true ? [] : lost.map((text) => `${text}. ${advice}`);
  const all: PlannedService[] = [];
  const removals: ServiceJson[] = [];
  // A service that was added may have the volumes, ports or routes of one that returns.
  const prunes = flags.prune === true || returning.length > 0;
  for (const history of past.services) {
    const { name, service } = history;
    if (returning.some((one) => one.service === service)) continue;
    const found = toWorking(history, returnOf(history, earlier, later), flags, stableNotes);
    if (found.kind === 'changed') all.push(await planChange(client, service, found, flags));
    else if (found.kind === 'unchanged') all.push({ service, spec: service.Spec });
    else if (found.kind === 'added' && prunes) removals.push(service);
    else if (found.kind === 'added') {
      notes.push(
        `service ${name} was added later and stays: "shoal service rm ${name}" removes it`,
      );
    } else refusals.push(droppedText(name, target, flags));
  }
  refusals.push(...all.flatMap((planned) => unmigrated(past, planned)));
  const runsOnce = runsOnceAmong(all);
  const jobs = all.filter(runsOnce);
  for (const { spec, change } of flags.runJobs === true ? [] : jobs) {
    if (change)
      notes.push(`job ${spec.Name} stays as it is: --run-jobs returns it, which runs it again`);
  }
  for (const { spec: Spec, service } of returning) {
    const runs = service === undefined && isJob({ Spec }) && !timesIn(Spec.Labels);
    if (runs) notes.push(`job ${Spec.Name} was removed, so it returns and runs again`);
  }
  const plan = {
    returning,
    removals,
    services: [...(flags.runJobs === true ? jobs : []), ...all.filter((one) => !runsOnce(one))],
    commit: stableNotes.length === 0 ? target.record?.Commit : undefined,
    notes: [...stableNotes, ...notes, ...all.flatMap(({ kept = [] }) => kept)],
    refusals: refusals.map((text) => new Error(text)),
  };
  return flags.keepProtections === true ? withRouteProtections(past, plan) : plan;
}
