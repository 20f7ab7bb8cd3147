/** The changes of a deployment, in the order of use. A dry run takes the same steps. */

import type { ServiceSpecJson } from '#services/api-types/specs';
import type { StackSpecs } from '#services/compose/specs/stack-specs';
import type { DeployContext } from '../context.ts';
import { dialledFirst } from '../plan/names.ts';
import type { Finding } from '../plan/types.ts';
import { routesText } from '../routes/addresses.ts';
import type { Handover } from '../routes/handover.ts';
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

/** Tries refused services again after the others: a later one may give up their port or route. */
export async function deployServices(
  specs: readonly ServiceSpecJson[],
  deploy: (spec: ServiceSpecJson) => Promise<Deployed>,
  isChecked: boolean,
): Promise<{ readonly services: Deployed[]; readonly errors: unknown[] }> {
  const services: Deployed[] = [];
  const refused = new Map<ServiceSpecJson, unknown>();
  for (const spec of specs) {
    try {
      services.push(await deploy(spec));
    } catch (error) {
      if (isChecked) throw error;
      refused.set(spec, error);
    }
  }
  const publishing = [...refused.keys()].filter(
    (spec) => spec.EndpointSpec?.Ports?.length || routesText(spec) !== '',
  );
  if (services.length === 0 || publishing.length === 0) {
    return { services, errors: [...refused.values()] };
  }
  for (const spec of publishing) refused.delete(spec);
  const again = await deployServices(publishing, deploy, isChecked);
  return {
    services: [...services, ...again.services],
    errors: [...refused.values(), ...again.errors],
  };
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
