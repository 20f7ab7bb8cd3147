/** The changes of a rollback. A dry run takes the same steps. */

import { must } from '#lib/assert';
import { warningText } from '#lib/text/warning';
import type { RollbackJson } from '#services/shared/api-types/history';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { type Api, path } from '#services/shared/client/api';
import { isSameService } from '#services/shared/service-spec/compare';
import type { DeployContext } from '../context.ts';
import type { GateFlags } from '../gate.ts';
import type { Handover } from '../routes/handover.ts';
import { networkIdOrName, withReferenceIds } from '../service/reference-ids.ts';
import { dataReferences, withDataIds } from '../service/references.ts';
import { keepLiveReplicas } from '../service/replicas.ts';
import { createService, hasBecome, sendService } from '../service/send.ts';
import { announce } from '../stack/announce.ts';
import { attempt } from '../stack/attempt.ts';
import { withNetworkIds } from '../stack/networks.ts';
import { pruneServices } from '../stack/prune.ts';
import type { Deployed } from '../stack/service-deployer.ts';
import type { StackSource } from '../stack/source.ts';
import { deployServices } from '../stack/steps.ts';
import { writeOnce } from '../wait/elections.ts';
import type { WaitFlags } from '../wait/wait.ts';
import type { PlanFlags, PlannedService, ReturningService, RollbackPlan } from './rollback-plan.ts';

export interface RollbackFlags extends PlanFlags, WaitFlags, GateFlags {
  readonly message?: string;
  /** For removed services, whose registry logins are not kept. */
  readonly loginHeaders?: StackSource['loginHeaders'] | undefined;
  /** For an automatic rollback: the services that failed before the deployment, and are not waited for. */
  readonly sick?: readonly string[];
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
    keepProtections: flags.keepProtections,
    replaceMissing: flags.replaceMissing,
  };
  const client = context.client();
  const answer = await attempt(`roll back service ${spec.Name}`, () =>
    writeOnce<Partial<RollbackJson>>(
      () => client.post(path`/shoal/v1/services/${id}/rollback`, { query }),
      async () => ((await hasBecome(client, service, spec)) ? {} : undefined),
    ),
  );
  if (answer.Unchanged === true) return { id, spec, unchanged: service };
  const Changes = flags.dryRun === true ? (answer.Changes ?? []) : [];
  const head = `Returning service ${spec.Name} to revision ${change.revision}`;
  announce(context, { Action: 'update', Kind: 'service', Name: spec.Name, Changes }, head);
  for (const warning of answer.Warnings ?? []) context.print(`  ${warningText(warning)}`);
  return { id, spec, isRollback: true };
}

/** Networks hold no data, so one with the same name will do. Other data needs the user's consent. */
async function withPresentIds(
  client: Api,
  { spec, networkNames }: ReturningService,
  flags: RollbackFlags,
): Promise<ServiceSpecJson> {
  const gone = new Set<string>();
  for (const { kind, id, name } of dataReferences(spec)) {
    if ((await client.find(path`/${`${kind}s`}/${id}`)) !== undefined) continue;
    gone.add(id);
    if (flags.replaceMissing === true) continue;
    throw new Error(
      `its ${kind} ${name} was removed or replaced: --replace-missing uses the one that has this ` +
        'name now, and --skip-removed goes on without the service',
    );
  }
  const networks = new Map<string, string>();
  for (const [id, name] of Object.entries(networkNames))
    networks.set(id, await networkIdOrName(client, name));
  const open = withDataIds(spec, ({ id }) => (gone.has(id) ? '' : id));
  return withReferenceIds(client, withNetworkIds(open, networks));
}

async function restoreService(
  context: DeployContext,
  returning: ReturningService,
  { handover, flags }: Rollback,
): Promise<Deployed> {
  const { spec, service } = returning;
  const client = context.client();
  const body = handover.firstSpec(await withPresentIds(client, returning, flags));
  const headers = (await flags.loginHeaders?.(body.TaskTemplate.ContainerSpec.Image)) ?? {};
  if (service === undefined) {
    const { ID } = await createService(client, body, headers);
    announce(context, { Action: 'create', Kind: 'service', Name: spec.Name });
    return { id: ID, spec };
  }
  keepLiveReplicas(service, body);
  if (isSameService(body, service.Spec)) return { id: service.ID, spec, unchanged: service };
  await sendService(
    context,
    service,
    body,
    flags.keepProtections ? { automatic: '1' } : {},
    headers,
  );
  announce(context, { Action: 'update', Kind: 'service', Name: spec.Name });
  return { id: service.ID, spec };
}

export interface Rollback {
  readonly plan: RollbackPlan;
  readonly flags: RollbackFlags;
  readonly handover: Handover;
  /** The specs in the order that a dry run has accepted. */
  readonly checked?: readonly ServiceSpecJson[];
}

/** Throws all that the daemon refuses. Returns the services in the order that it has accepted. */
export async function applyRollback(
  context: DeployContext,
  rollback: Rollback,
): Promise<Deployed[]> {
  const { plan, flags, handover, checked } = rollback;
  const removals = plan.removals.map(
    ({ ID, Spec }) => ({ kind: 'service', id: ID, name: Spec.Name }) as const,
  );
  await pruneServices(
    context,
    removals.filter(({ name }) => !handover.keeps(name)),
  );
  const bySpec = new Map([...plan.returning, ...plan.services].map((one) => [one.spec, one]));
  const deploy = (spec: ServiceSpecJson): Promise<Deployed> => {
    const planned = must(bySpec.get(spec), 'it is planned');
    if (!('networkNames' in planned)) return returnService(context, planned, flags);
    return attempt(`restore service ${spec.Name}`, () =>
      restoreService(context, planned, rollback),
    );
  };
  const { services, errors } = await deployServices(
    checked ?? [...bySpec.keys()],
    deploy,
    checked !== undefined,
  );
  const failures = [...plan.refusals, ...errors];
  if (failures.length > 0) throw new AggregateError(failures, 'not all could be done');
  return services;
}
