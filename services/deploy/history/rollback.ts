/**
 * `shoal stack rollback`: tries the rollbacks of all services in one dry run of the daemon, makes
 * them, and waits as a deployment does.
 */
import { must } from '#lib/assert';
import { ago } from '#lib/text/human';
import type { ServiceJson } from '#services/api-types/cluster';
import type { RollbackJson } from '#services/api-types/history';
import type { ServiceSpecJson } from '#services/api-types/specs';
import { path } from '#services/client/api';
import { changeText } from '#services/service-spec/changes';
import type { DeployContext } from '../context.ts';
import { noteAddresses } from '../routes/addresses.ts';
import { warnOfNewerData } from '../service/newer-data.ts';
import { continuesRollback, sendService } from '../service/send.ts';
import { attempt } from '../stack/attempt.ts';
import { DryRunClient } from '../stack/dry-run.ts';
import type { Deployed } from '../stack/service-deployer.ts';
import { deployServices } from '../stack/steps.ts';
import { notePaused, waitForStack } from '../stack/wait.ts';
import { isConnectionLoss, repeatable } from '../wait/lost-daemon.ts';
import type { WaitFlags } from '../wait/wait.ts';
import { nextNumber } from './deployments.ts';
import { marking, type Past, requirePast } from './past.ts';
import {
  findTarget,
  type PlanFlags,
  type PlannedService,
  planRollback,
  type RollbackPlan,
} from './rollback-plan.ts';

export interface RollbackFlags extends PlanFlags, WaitFlags {
  readonly dryRun?: boolean;
  readonly replaceMissing?: boolean;
}

async function returnService(
  context: DeployContext,
  { service, spec, change }: PlannedService,
  flags: RollbackFlags,
): Promise<Deployed & { readonly isRollback?: boolean }> {
  const { ID: id } = service;
  if (change === undefined) return { id, spec, unchanged: service };
  const query = {
    to: String(change.revision),
    version: String(service.Version.Index),
    keepReplicas: change.keepsReplicas,
    replaceMissing: flags.replaceMissing,
  };
  const answer = await attempt(`roll back service ${spec.Name}`, () =>
    context.client().post<RollbackJson>(path`/shoal/v1/services/${id}/rollback`, { query }),
  );
  if (answer.Unchanged === true) return { id, spec, unchanged: service };
  context.print(`Returning service ${spec.Name} to revision ${change.revision}\n`);
  for (const each of flags.dryRun === true ? answer.Changes : []) {
    context.print(`  ${changeText(each)}\n`);
  }
  for (const warning of answer.Warnings ?? []) context.print(`  warning: ${warning}\n`);
  return { id, spec, isRollback: true };
}

/** Throws all that the daemon would refuse. Returns the services in the order that it accepts. */
async function check(
  context: DeployContext,
  plan: RollbackPlan,
  flags: RollbackFlags,
): Promise<PlannedService[]> {
  const client = await DryRunClient.start(context.client());
  if (client === undefined) {
    throw new Error('a rollback needs the role operator, and a daemon that makes dry runs');
  }
  const dry = {
    ...context,
    client: () => client,
    ...(flags.dryRun === true ? {} : { print: () => {} }),
  };
  const bySpec = new Map(plan.services.map((planned) => [planned.spec, planned]));
  const plannedFor = (spec: ServiceSpecJson): PlannedService =>
    must(bySpec.get(spec), 'it is planned');
  try {
    const deploy = (spec: ServiceSpecJson): Promise<Deployed> =>
      returnService(dry, plannedFor(spec), flags);
    const { services, errors } = await deployServices([...bySpec.keys()], deploy, false);
    const failures = [...plan.refusals, ...errors];
    if (failures.length > 0 || flags.dryRun === true) context.note('Nothing was changed.\n');
    if (failures.length > 0) throw new AggregateError(failures, 'not all could be done');
    return services.map(({ spec }) => plannedFor(spec));
  } finally {
    await client.end();
  }
}

/**
 * A service that has rolled itself back now has the spec that the user wants. An update with the
 * same spec tells the leader so: it drops the status of the failed update, and replaces no task.
 */
async function acceptOwnRollbacks(
  context: DeployContext,
  past: Past,
  services: readonly Deployed[],
): Promise<void> {
  for (const { id, spec, unchanged } of services) {
    const last = past.services.find(({ service }) => service.ID === id)?.revisions.at(-1);
    if (unchanged === undefined || last?.Cause !== 'auto-rollback') continue;
    const now = await context.client().get<ServiceJson>(path`/services/${id}`);
    if (now.UpdateStatus?.State !== 'rollback_completed' || !continuesRollback(now, spec)) continue;
    await sendService(context, now, now.Spec, { registryAuthFrom: 'spec' });
  }
}

export async function rollback(
  context: DeployContext,
  stack: string,
  flags: RollbackFlags,
): Promise<void> {
  const past = await requirePast(context, stack);
  await repeatable(context, () => returnStack(context, stack, past, flags));
}

async function returnStack(
  context: DeployContext,
  stack: string,
  past: Past,
  flags: RollbackFlags,
): Promise<void> {
  const target = findTarget(stack, past, flags.to);
  const restored = must(target.number, 'it was found by its number');
  const { CreatedAt, Actor } = target.changes[0].revision;
  const origin =
    CreatedAt && Actor ? `, made ${ago(context.nowMs(), CreatedAt).toLowerCase()} by ${Actor}` : '';
  context.note(`Returning stack ${stack} to deployment ${restored}${origin}\n`);
  const plan = await planRollback(context.client(), past, target, flags);
  for (const note of plan.notes) context.note(`${note}\n`);
  const checked = await check(context, plan, flags);
  await warnOfNewerData(
    context,
    checked.map(({ spec }) => spec),
  );
  if (flags.dryRun === true) return;
  const marked = marking(context, { number: nextNumber(past.deployments), restored, removed: [] });
  const services: Deployed[] = [];
  try {
    for (const planned of checked) services.push(await returnService(marked, planned, flags));
  } catch (error) {
    if (!isConnectionLoss(error))
      context.note('The rollback is incomplete. Repeat the command to finish it.\n');
    throw error;
  }
  if (services.every(({ unchanged }) => unchanged !== undefined)) {
    context.note('No service needs a change. --to chooses another deployment.\n');
  }
  if (flags.detach === true) notePaused(context, services);
  else await waitForStack(context, services, flags);
  await acceptOwnRollbacks(context, past, services);
  await noteAddresses(context, services, flags);
}
