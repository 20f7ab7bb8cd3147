/** The changes of a deployment, in the order of use. A dry run takes the same steps. */

import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import type { StackSpecs } from '#services/shared/compose/specs/stack-specs';
import { routesText } from '#services/shared/service-spec/route-text';
import type { DeployContext } from '../context.ts';
import { dialledFirst } from '../plan/names.ts';
import type { Finding } from '../plan/types.ts';
import type { Handover } from '../routes/handover.ts';
import { dependenciesFirst, dependsOnAny } from '../service/order.ts';
import { writeOnce } from '../wait/elections.ts';
import { deployData } from './data.ts';
import { planVolumes } from './dry-run.ts';
import { requireExternals } from './externals.ts';
import { deployNetwork, type KnownNetworks, knownNetworks } from './networks.ts';
import { findStack } from './objects.ts';
import { leftoversOf, objectsUsedBy, type Pruning, pruneServices } from './prune.ts';
import { attemptOn, type Refuse } from './refusals.ts';
import { type Deployed, type DeployerOptions, deployService } from './service-deployer.ts';

export interface Deployment extends DeployerOptions {
  readonly specs: StackSpecs;
  readonly refuse: Refuse;
  readonly handover: Handover;
  /** Whether a dry run has accepted all steps in this order. A failure then ends the deployment. */
  readonly isChecked: boolean;
}

export interface Applied extends Pruning {
  /** In the order in which the daemon has accepted them. */
  readonly services: readonly Deployed[];
  /** About secrets and configs, whose data only the daemon can compare. */
  readonly findings: readonly Finding[];
}

/** Returns the errors about networks, secrets and configs, by `KIND NAME`. */
async function deployObjects(
  context: DeployContext,
  { specs, refuse, flags, isChecked }: Deployment,
  networks: KnownNetworks,
): Promise<{ readonly refused: Map<string, unknown>; readonly findings: Finding[] }> {
  const findings: Finding[] = [];
  const refused = new Map<string, unknown>();
  const step = (object: string, done: Promise<void>): Promise<void> =>
    done.catch((error: unknown) => {
      if (isChecked) throw error;
      refused.set(object, error);
    });
  for (const spec of specs.networks) {
    await step(`network ${spec.Name}`, deployNetwork(context, refuse, spec, networks));
  }
  for (const kind of ['secret', 'config'] as const) {
    for (const spec of specs[`${kind}s`]) {
      const done = writeOnce(() =>
        deployData(context, refuse, { kind, spec }, flags.dryRun === true),
      );
      await step(
        `${kind} ${spec.Name}`,
        done.then((found) => void findings.push(...found)),
      );
    }
  }
  return { refused, findings };
}

function isPublishing(spec: ServiceSpecJson): boolean {
  return Boolean(spec.EndpointSpec?.Ports?.length) || routesText(spec) !== '';
}

/**
 * Sends each service after its dependencies. Tries refused services again after the others: a later one
 * may give up their port or route. Their dependents wait for that, unless nothing else can go on.
 */
export async function deployServices(
  specs: readonly ServiceSpecJson[],
  deploy: (spec: ServiceSpecJson) => Promise<Deployed>,
  isChecked: boolean,
): Promise<{ readonly services: Deployed[]; readonly errors: unknown[] }> {
  const services: Deployed[] = [];
  const refused = new Map<ServiceSpecJson, unknown>();
  const send = async (spec: ServiceSpecJson): Promise<void> => {
    refused.delete(spec);
    try {
      services.push(await deploy(spec));
    } catch (error) {
      if (isChecked) throw error;
      refused.set(spec, error);
    }
  };
  const mayRetry = (spec: ServiceSpecJson): boolean => refused.has(spec) && isPublishing(spec);
  let open = isChecked ? specs : dependenciesFirst(specs);
  while (open.length > 0) {
    const count = services.length;
    const later: ServiceSpecJson[] = [];
    for (const spec of open) {
      const waits = dependsOnAny(spec, later);
      if (!waits) await send(spec);
      if (waits || mayRetry(spec)) later.push(spec);
    }
    for (const spec of later.filter((one) => !refused.has(one))) {
      if (services.length === count) await send(spec);
    }
    if (services.length === count) break;
    const sent = new Set(services.map(({ spec }) => spec.Name));
    open = later.filter((spec) => !sent.has(spec.Name) && (!refused.has(spec) || mayRetry(spec)));
  }
  return { services, errors: [...refused.values()] };
}

/** Throws the errors of all refused objects, except those of services that use a refused object. */
export async function applyStack(context: DeployContext, deployment: Deployment): Promise<Applied> {
  const { stack, specs, refuse, flags, isChecked, handover } = deployment;
  await requireExternals(context, refuse, specs);
  const found = await findStack(context.client(), stack);
  const leftovers = leftoversOf(found, specs, flags.keptSecrets);
  if (flags.prune === true)
    await pruneServices(
      context,
      leftovers.filter(({ name }) => !handover.keeps(name)),
    );
  const networks = await knownNetworks(context, specs);
  const { refused, findings } = await deployObjects(context, deployment, networks);
  if (flags.dryRun === true) await planVolumes(context, specs);
  const deploy = (spec: ServiceSpecJson): Promise<Deployed> => {
    const before = found.services.find((service) => service.Spec.Name === spec.Name);
    const verb = before === undefined ? 'create' : 'update';
    return attemptOn(refuse, verb, { kind: 'service', spec }, async () => ({
      ...(await deployService(context, deployment, networks.ids, handover.firstSpec(spec), before)),
      spec,
    }));
  };
  const existing = found.services.map(({ Spec }) => Spec.Name);
  const ordered = isChecked ? specs.services : dialledFirst(specs, existing);
  const possible = ordered.filter((spec) => !objectsUsedBy(spec).some((o) => refused.has(o)));
  const { services, errors } = await deployServices(possible, deploy, isChecked);
  const failures = [...refused.values(), ...errors];
  if (failures.length > 0) throw new AggregateError(failures, 'not all could be done');
  return { services, before: found.services, leftovers, findings };
}
