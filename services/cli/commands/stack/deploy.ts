/** `shoal stack deploy`: creates what is missing and updates what differs, in the order of use. */

import { asksForHostAccess, policyWarning } from '#services/compose/specs/host-access';
import { type StackSpecs, stackSpecs } from '#services/compose/specs/stack-specs';
import type { ServiceJson } from '../../../parse/json.ts';
import type { Context } from '../../context.ts';
import { follow } from '../../output/progress.ts';
import { forEachName } from '../each.ts';
import { readPolicy } from '../service/policy.ts';
import { attempt } from './attempt.ts';
import { type ComposeFlags, readStack } from './compose-files.ts';
import { deployData } from './data.ts';
import { requireExternals } from './externals.ts';
import { adviceFor, explainFailure } from './failure.ts';
import { deployNetworks } from './networks.ts';
import { checkStackName, findStack } from './objects.ts';
import { planVolumes, withoutWrites } from './plan/dry-run.ts';
import { idsUsedBy, leftoversOf, pruneOthers, pruneServices } from './prune.ts';
import { ServiceDeployer } from './service-deployer.ts';

export interface DeployFlags extends ComposeFlags {
  readonly detach?: boolean;
  readonly dryRun?: boolean;
  readonly quiet?: boolean;
  readonly prune?: boolean;
  readonly resolveImage: string;
  readonly withRegistryAuth?: boolean;
}

/** Prints progress with the name of the service, and once what to do about each problem. */
function progressNotes(context: Context, name: string): Context['note'] {
  const given = new Set<string>();
  return (text) => {
    context.note(`${name}: ${text}`);
    const advice = adviceFor(String(text));
    if (advice === undefined || given.has(advice)) return;
    given.add(advice);
    context.note(`${name}: ${advice}\n`);
  };
}

/** Follows all services at once. */
async function followAll(
  context: Context,
  changed: ReadonlyMap<string, string>,
  quiet: boolean,
): Promise<void> {
  const following = [...changed].map(async ([name, id]) => {
    const own = { ...context, note: progressNotes(context, name), isTerminal: false };
    try {
      await follow(own, id, { quiet, isRollback: false });
    } catch (cause) {
      const message = cause instanceof Error ? cause.message : String(cause);
      // If the daemon does not answer any more, the first error is the one to show.
      const why = await explainFailure(context, name, id).catch(() => '');
      throw new Error(`failed to deploy service ${name}: ${message}${why}`, { cause });
    }
  });
  const failures = (await Promise.allSettled(following)).flatMap((end) =>
    end.status === 'rejected' ? [end.reason] : [],
  );
  if (failures.length > 0) throw new AggregateError(failures, 'not all services run');
}

/** Returns the ids of the services that were created or updated. */
async function deployServices(
  deployer: ServiceDeployer,
  { services }: StackSpecs,
  found: readonly ServiceJson[],
): Promise<Map<string, string>> {
  const changed = new Map<string, string>();
  const specs = new Map(services.map((spec) => [spec.Name, spec]));
  await forEachName([...specs.keys()], async (name) => {
    const spec = specs.get(name);
    if (spec === undefined) return;
    const before = found.find((service) => service.Spec.Name === name);
    const verb = before === undefined ? 'create' : 'update';
    const id = await attempt(`${verb} service ${name}`, () => deployer.deploy(spec, before));
    if (id !== undefined) changed.set(name, id);
  });
  return changed;
}

async function deployObjects(
  context: Context,
  stack: string,
  specs: StackSpecs,
  flags: DeployFlags,
): Promise<void> {
  await requireExternals(context, specs);
  const found = await findStack(context.client(), stack);
  const leftovers = leftoversOf(found, specs);
  if (flags.prune === true) await pruneServices(context, leftovers);
  const networkIds = await deployNetworks(context, specs);
  for (const secret of specs.secrets) await deployData(context, 'secret', secret);
  for (const config of specs.configs) await deployData(context, 'config', config);
  if (flags.dryRun === true) await planVolumes(context, specs);
  const deployer = new ServiceDeployer(context, flags, networkIds);
  const changed = await deployServices(deployer, specs, found.services);
  const waits = flags.detach !== true;
  if (waits && flags.dryRun !== true) await followAll(context, changed, flags.quiet === true);
  // Removed services cannot be rolled back.
  const remaining = found.services.filter(({ ID }) => !leftovers.some(({ id }) => id === ID));
  const kept = idsUsedBy(waits ? [] : remaining);
  if (flags.prune === true) await pruneOthers(context, leftovers, kept);
  else if (flags.dryRun === true && leftovers.length > 0) {
    const names = leftovers.map(({ kind, name }) => `${kind} ${name}`).join(', ');
    context.note(`No longer in the files, and removed with --prune: ${names}\n`);
  }
}

export async function deployStack(
  context: Context,
  stack: string,
  flags: DeployFlags,
): Promise<void> {
  checkStackName(stack);
  if (!['always', 'changed', 'never'].includes(flags.resolveImage)) {
    throw new Error(`Invalid option ${flags.resolveImage} for flag --resolve-image`);
  }
  const loaded = await readStack(context, flags);
  const allowed = asksForHostAccess(loaded.project) ? await readPolicy(context.client()) : [];
  const warning = policyWarning(loaded.project, allowed ?? []);
  if (warning !== undefined) context.note(`${warning}\n`);
  const specs = stackSpecs(stack, loaded, allowed);
  if (flags.dryRun !== true) return deployObjects(context, stack, specs, flags);
  await deployObjects(withoutWrites(context), stack, specs, flags);
  context.note('Nothing was changed. Only a deployment finds out whether secrets differ.\n');
}
