/** Tries a deployment in a dry run of the daemon, and makes its plan. It changes nothing. */

import { warningText } from '#lib/text/warning';
import { isGitActor } from '#proto/model/events/actor';
import type { Api } from '#services/client/api';
import type { Loaded } from '#services/compose/load';
import { withRouteSecrets } from '#services/compose/specs/route-secrets';
import type { DeployContext, Step } from '../context.ts';
import { readPast, wholeHistory } from '../history/past.ts';
import { editsOf, lostEdits } from '../paths/edits.ts';
import { rememberedChoice, withPathLabels } from '../paths/labels.ts';
import type { PathPlan } from '../paths/plan.ts';
import { observe } from '../plan/observe.ts';
import { plan, planHandovers } from '../plan/plan.ts';
import { undoneRepairs } from '../plan/repairs.ts';
import { refuseHarm } from '../plan/review.ts';
import { undoneRollbacks } from '../plan/rolled-back.ts';
import { type Desired, type Finding, named } from '../plan/types.ts';
import { missingValues, rereadValues } from '../plan/variables.ts';
import { Handover } from '../routes/handover.ts';
import { silenced } from './announce.ts';
import { DryRunClient, ReadingClient } from './dry-run.ts';
import { readHealth } from './health.ts';
import { pruneObjects } from './prune.ts';
import { type Applied, applyStack, type Deployment } from './steps.ts';
import { notePaused } from './wait.ts';

/** What the files and the flags say, whatever runs. */
export interface Draft extends Omit<Deployment, 'past' | 'health' | 'handover' | 'isChecked'> {
  readonly paths: PathPlan;
}

export interface Prepared extends Deployment, Pick<Draft, 'paths'> {
  readonly findings: readonly Finding[];
  /** Empty if the deployment is not checked. */
  readonly steps: readonly Step[];
}

async function tryAll(
  context: DeployContext,
  client: Api,
  deployment: Deployment,
): Promise<Applied> {
  const dry = { ...context, client: () => client };
  const applied = await applyStack(dry, deployment);
  notePaused(dry, applied.services);
  await deployment.handover.finish(dry);
  await pruneObjects(dry, applied, deployment.flags, deployment.past.records !== undefined);
  return applied;
}

/** Throws all that the daemon would refuse. Undefined if it makes no dry runs. */
async function rehearse(
  context: DeployContext,
  deployment: Deployment,
): Promise<Applied | undefined> {
  const client = await DryRunClient.start(context.client());
  if (client !== undefined) return tryAll(context, client, deployment).finally(() => client.end());
  if (deployment.flags.dryRun === true) {
    await tryAll(context, new ReadingClient(context.client()), {
      ...deployment,
      handover: new Handover(),
    });
  }
  return undefined;
}

function desiredBy({ stack, specs, flags, source }: Draft): Desired {
  const externalVolumes = Object.entries(source.loaded.project.volumes)
    .filter(([, { external, driver = 'local' }]) => external === true && driver === 'local')
    .map(([key, { name }]) => name ?? key);
  const files = { stack, loaded: source.loaded, configs: specs.configs };
  return { wanted: specs.services, prunes: flags.prune === true, externalVolumes, files };
}

/** A plan is made again after a build or a wait. */
const warnedOf = new WeakSet<Loaded>();

/** Nobody reads the warnings of a push, so its doubts are findings. A person gets warnings. */
async function doubtsOf(context: DeployContext, prepared: Prepared): Promise<Finding[]> {
  const { stack, source, flags, past, specs, steps } = prepared;
  const { loaded, variables } = source;
  const before = past.services.map(({ service }) => service.Spec);
  const last = past.records?.findLast(({ State }) => State === 'succeeded');
  const followsPerson = flags.isFromGit === true && !isGitActor(last?.Actor ?? '');
  const lastPush = wholeHistory(past).findLast(
    ({ record }) => record?.State === 'succeeded' && !record.Restored,
  );
  const findings = missingValues({
    ...{ stack, loaded, before, wanted: specs.services, unread: variables?.unread },
    hadVariables: variables?.hasEnvFiles === true || followsPerson,
    former: flags.isFromGit ? lastPush?.record?.Variables : undefined,
    changedSecrets: steps
      .filter(({ Action, Kind }) => Action === 'update' && Kind === 'secret')
      .map(({ Name }) => Name),
  });
  if (flags.isFromGit === true) {
    return [
      ...findings,
      ...rereadValues({ stack, loaded, before }),
      ...((await source.doubts?.()) ?? []),
    ];
  }
  for (const { Kind, Text } of warnedOf.has(loaded) ? [] : findings) {
    // The reader of the files has named an unread `.env`.
    if (Kind !== 'env-unread') context.note(warningText(`${Text}.`));
  }
  warnedOf.add(loaded);
  return [];
}

/** Returns the services in the order that the daemon accepts. With `--dry-run`, shows the steps. */
export async function prepare(context: DeployContext, given: Draft): Promise<Prepared> {
  const { stack, source, flags, paths } = given;
  const past = await readPast(context.client(), stack);
  const running = past.services.map(({ service }) => service);
  const before = running.map(({ Spec }) => Spec);
  const carries = paths.isOn ?? rememberedChoice(before);
  const wanted = given.specs.services;
  const services = withPathLabels(wanted, carries, !flags.isFromGit).map((spec) =>
    withRouteSecrets(spec, source.loaded.project, named(before, spec.Name)),
  );
  const specs = { ...given.specs, services };
  const draft = { ...given, specs };
  const observed = await observe(context.client(), stack, running, specs.services);
  const desired = desiredBy(draft);
  const health = await readHealth(context, past, services, flags.rollbackOnFailure === true);
  const unchecked = { ...draft, past, health, isChecked: false };
  const mayHandOver = past.records !== undefined && flags.detach !== true;
  const handover = await Handover.ifAccepted(
    mayHandOver ? planHandovers(observed, desired) : [],
    (one) => rehearse(silenced(context), { ...unchecked, handover: one }),
  );
  const { withoutData } = paths;
  const findings = [
    ...paths.findings,
    ...plan({ ...observed, withoutData, ...desired, takers: handover.takers }),
  ];
  refuseHarm(context, findings);
  const steps: Step[] = [];
  const listening = { ...silenced(context), onStep: (step: Step) => void steps.push(step) };
  const deployment = { ...unchecked, handover, findings, steps };
  const applied = await rehearse(flags.dryRun === true ? context : listening, deployment).catch(
    (error: unknown) => {
      context.note('Nothing was changed.\n');
      throw error;
    },
  );
  findings.push(...(await doubtsOf(context, deployment)));
  if (applied === undefined) return deployment;
  const updates = applied.services.flatMap(({ sent }) => sent ?? []);
  // The spec of a service is not known before its image is built.
  const isBuilt = [...draft.ownImages.values()].every((image) => image !== undefined);
  const undone = [
    ...(await undoneRollbacks(
      context.client(),
      past,
      updates,
      flags.isFromGit === true && isBuilt,
    )),
    ...undoneRepairs(past, updates),
  ];
  const silent = paths.copies.filter(({ state }) => state === undefined);
  const doubts = lostEdits(editsOf(before, updates), silent);
  return {
    ...deployment,
    specs: { ...specs, services: applied.services.map(({ spec }) => spec) },
    findings: [...findings, ...applied.findings, ...doubts, ...undone],
    isChecked: true,
  };
}
