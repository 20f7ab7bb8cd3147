/**
 * `shoal stack deploy`: tries all changes in a dry run of the daemon, builds images, makes the
 * changes, and waits until every service of the files runs.
 */

import { withoutBuildSecrets } from '#services/compose/build/plan';
import { asksForHostAccess, policyWarning } from '#services/compose/specs/host-access';
import { stackSpecs } from '#services/compose/specs/stack-specs';
import type { DeployContext } from '../context.ts';
import { markingNext } from '../history/past.ts';
import { noteWayBack } from '../history/way-back.ts';
import { noteAddresses } from '../routes/addresses.ts';
import { readPolicy } from '../service/policy.ts';
import { repeatable } from '../wait/lost-daemon.ts';
import { refuseAmbiguousNames } from './data.ts';
import { DryRunClient, ReadingClient } from './dry-run.ts';
import { awaitRemovals } from './networks.ts';
import { type ImageWork, planImages } from './own-images.ts';
import { idsUsedBy, pruneOthers } from './prune.ts';
import { refuserOf } from './refusals.ts';
import { warnOfReinterpreted } from './reinterpreted.ts';
import type { DeployFlags } from './service-deployer.ts';
import type { StackSource } from './source.ts';
import { type Applied, applyStack, type Deployment } from './steps.ts';
import { notePaused, waitForStack } from './wait.ts';

async function prune(context: DeployContext, applied: Applied, flags: DeployFlags): Promise<void> {
  const { before, leftovers } = applied;
  // Removed services cannot be rolled back.
  const remaining = before.filter(({ ID }) => !leftovers.some(({ id }) => id === ID));
  const kept = idsUsedBy(flags.detach === true ? remaining : []);
  if (flags.prune === true) await pruneOthers(context, leftovers, kept);
  else if (flags.dryRun === true && leftovers.length > 0) {
    const names = leftovers.map(({ kind, name }) => `${kind} ${name}`).join(', ');
    context.note(`No longer in the files, and removed with --prune: ${names}\n`);
  }
}

async function showPlan(context: DeployContext, deployment: Deployment): Promise<void> {
  const checking = await DryRunClient.start(context.client());
  const client = checking ?? new ReadingClient(context.client());
  const dry = { ...context, client: () => client };
  try {
    const applied = await applyStack(dry, deployment);
    notePaused(context, applied.services);
    await prune(dry, applied, deployment.flags);
  } finally {
    await checking?.end();
    const unchecked =
      ' The daemon is too old for a dry run, or does not let this user make one: only a ' +
      'deployment finds out whether it accepts the files, and whether secrets differ.';
    context.note(`Nothing was changed.${checking === undefined ? unchecked : ''}\n`);
  }
}

/** Throws all that the daemon would refuse. Returns the deployment in the order that it accepts. */
async function check(context: DeployContext, deployment: Deployment): Promise<Deployment> {
  const client = await DryRunClient.start(context.client());
  if (client === undefined) {
    context.note('No dry run is possible here, so the daemon checks each change as it is made.\n');
    return deployment;
  }
  const silent = { ...context, client: () => client, print: () => {}, note: () => {} };
  try {
    const services = (await applyStack(silent, deployment)).services.map(({ spec }) => spec);
    return { ...deployment, specs: { ...deployment.specs, services }, isChecked: true };
  } catch (error) {
    context.note('Nothing was changed.\n');
    throw error;
  } finally {
    await client.end();
  }
}

/** Checks before a build, which takes long, and again after it, when the swarm may have changed. */
async function prepare(
  context: DeployContext,
  first: Deployment,
  work: ImageWork,
): Promise<Deployment> {
  const checked = await check(context, first);
  if (work.pending.size === 0) return checked;
  const ownImages = await work.finish().catch((error: unknown) => {
    context.note('Nothing was changed in the swarm.\n');
    throw error;
  });
  const complete = { ...first, ownImages };
  return checked.isChecked ? check(context, complete) : complete;
}

async function awaitDeployment(
  context: DeployContext,
  stack: string,
  { services }: Applied,
  flags: DeployFlags,
): Promise<void> {
  try {
    await waitForStack(context, services, flags);
  } catch (error) {
    const hasChanged = services.some(({ unchanged }) => unchanged === undefined);
    // Other errors are Ctrl-C or a lost connection.
    if (error instanceof AggregateError) await noteWayBack(context, stack, hasChanged);
    throw error;
  }
}

export async function deployStack(
  context: DeployContext,
  stack: string,
  source: StackSource,
  flags: DeployFlags,
): Promise<void> {
  const { loaded } = source;
  const allowed = asksForHostAccess(loaded.project) ? await readPolicy(context.client()) : [];
  const warning = policyWarning(loaded.project, allowed ?? []);
  if (warning !== undefined) context.note(`${warning}\n`);
  const project = withoutBuildSecrets(loaded.project, flags.build === true);
  const specs = stackSpecs(stack, { ...loaded, project }, allowed);
  const refuse = refuserOf(stack, loaded);
  refuseAmbiguousNames(refuse, 'secret', specs.secrets);
  refuseAmbiguousNames(refuse, 'config', specs.configs);
  await warnOfReinterpreted(context, stack, loaded);
  const work = planImages(context, stack, source, flags);
  const deployment: Deployment = {
    stack,
    source,
    specs,
    refuse,
    flags,
    images: new Map(),
    ownImages: work.pending,
    isChecked: false,
  };
  await awaitRemovals(context, specs);
  if (flags.dryRun === true) {
    return showPlan(context, { ...deployment, ownImages: await work.finish() });
  }
  await repeatable(context, async () => {
    const prepared = await prepare(context, deployment, work);
    const applied = await applyStack(await markingNext(context, prepared), prepared);
    if (flags.detach === true) notePaused(context, applied.services);
    else await awaitDeployment(context, stack, applied, flags);
    await prune(context, applied, flags);
    await noteAddresses(context, applied.services, flags);
  });
}
