/** Tries a deployment in a dry run of the daemon, and makes its plan. It changes nothing. */

import type { DataJson } from '#services/shared/api-types/cluster';
import type { CopyJson } from '#services/shared/api-types/copies';
import type { Api } from '#services/shared/client/api';
import { withRouteSecrets } from '#services/shared/compose/specs/route-secrets';
import type { DeployContext, Step } from '../context.ts';
import { refuseHarm } from '../gate.ts';
import { readPast } from '../history/past.ts';
import { editsOf, lostEdits } from '../paths/edits.ts';
import { rememberedChoice, withPathLabels } from '../paths/labels.ts';
import type { PathPlan } from '../paths/plan.ts';
import { findingsOfChanges } from '../plan/changes.ts';
import { doubtsOf, inPush } from '../plan/doubts.ts';
import { withFileDials } from '../plan/names.ts';
import { observe } from '../plan/observe.ts';
import { plan, planHandovers } from '../plan/plan.ts';
import { undoneRepairs } from '../plan/repairs.ts';
import { requestGaps } from '../plan/request-gaps.ts';
import { rejectedData } from '../plan/returning-data.ts';
import { undoneRollbacks } from '../plan/rolled-back.ts';
import {
  type Desired,
  type Finding,
  named,
  type ServiceChange,
  type StackFiles,
} from '../plan/types.ts';
import { Handover } from '../routes/handover.ts';
import { silenced } from './announce.ts';
import { formerCopyFindings } from './copies.ts';
import { DryRunClient, ReadingClient } from './dry-run.ts';
import { readHealth } from './health.ts';
import { routeFindings } from './in-copy.ts';
import { stackFilter } from './objects.ts';
import { pruneObjects } from './prune.ts';
import { type Applied, applyStack, type Deployment } from './steps.ts';
import { notePaused } from './wait.ts';

/** What the files and the flags say, whatever runs. */
export interface Draft extends Omit<Deployment, 'past' | 'health' | 'handover' | 'isChecked'> {
  readonly paths: PathPlan;
  /** Set if the stack is a copy of another. */
  readonly copy: CopyJson | undefined;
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

function filesOf({ stack, specs, source, paths }: Draft): StackFiles {
  return { stack, loaded: source.loaded, configs: specs.configs, carried: paths.filesOf };
}

function desiredBy(draft: Draft): Desired {
  const { specs, flags, source } = draft;
  const externalVolumes = Object.entries(source.loaded.project.volumes)
    .filter(([, { external, driver = 'local' }]) => external === true && driver === 'local')
    .map(([key, { name }]) => name ?? key);
  const files = filesOf(draft);
  return { wanted: specs.services, prunes: flags.prune === true, externalVolumes, files };
}

/** Without a dry run of the daemon, any service of the files may change. */
function changesOf({ past, specs, flags }: Deployment, applied?: Applied): ServiceChange[] {
  const running = past.services.map(({ service }) => service);
  const changed =
    applied?.services.flatMap(({ spec, sent, created, headers, unchanged }) =>
      unchanged ? [] : { after: sent ?? created ?? spec, headers },
    ) ?? specs.services.map((after) => ({ after }));
  const pruned = running.filter(({ Spec }) => flags.prune && !named(specs.services, Spec.Name));
  return [
    ...changed.map((one) => ({
      ...one,
      before: running.find(({ Spec }) => Spec.Name === one.after.Name),
    })),
    ...pruned.map((before) => ({ before, after: undefined })),
  ];
}

/** The findings that need the specs as the daemon gets them, with digests and ids. */
async function findingsOfUpdates(
  client: Api,
  { past, flags, ownImages, paths }: Prepared,
  applied: Applied,
): Promise<Finding[]> {
  const before = past.services.map(({ service }) => service.Spec);
  const updates = applied.services.flatMap(({ sent }) => sent ?? []);
  // The spec of a service is not known before its image is built.
  const isBuilt = [...ownImages.values()].every((image) => image !== undefined);
  const silent = paths.copies.filter(({ state }) => state === undefined);
  return [
    ...applied.findings,
    ...lostEdits(editsOf(before, updates), silent),
    ...(await undoneRollbacks(client, past, updates, flags.isFromGit === true && isBuilt)),
    ...(await rejectedData(client, past, updates)),
    ...undoneRepairs(past, updates),
  ];
}

async function allFindings(client: Api, prepared: Prepared, applied?: Applied): Promise<Finding[]> {
  const { stack, source, flags, past, specs, steps } = prepared;
  const { loaded, variables } = source;
  const isPush = flags.isFromGit === true;
  const needsConfigs =
    loaded.document.source.wasEncrypted !== undefined && specs.configs.length > 0;
  const configs = needsConfigs ? await client.list<DataJson>('/configs', [stackFilter(stack)]) : [];
  const changes = changesOf(prepared, applied);
  const findings = [
    ...prepared.findings,
    ...doubtsOf({
      ...{ stack, loaded, variables, past, isPush, wanted: specs.services },
      steps: applied && steps,
      configs: configs.map(({ Spec }) => Spec),
      ofFiles: (await source.doubts?.()) ?? [],
    }),
    ...(await findingsOfChanges(client, changes)),
    ...(applied ? requestGaps(specs.services, changes, specs.configs) : []),
    ...(applied ? await findingsOfUpdates(client, prepared, applied) : []),
  ];
  return isPush ? findings.map(inPush) : findings;
}

/** Returns the services in the order that the daemon accepts. With `--dry-run`, shows the steps. */
export async function prepare(context: DeployContext, given: Draft): Promise<Prepared> {
  const { stack, source, flags, paths } = given;
  const past = await readPast(context.client(), stack);
  const running = past.services.map(({ service }) => service);
  const before = running.map(({ Spec }) => Spec);
  const carries = paths.isOn ?? rememberedChoice(before);
  const wanted = given.specs.services;
  const labelled = withPathLabels(wanted, carries, !flags.isFromGit).map((spec) =>
    withRouteSecrets(spec, source.loaded.project, named(before, spec.Name)),
  );
  const observed = await observe(context.client(), stack, running, labelled);
  const services = withFileDials(labelled, observed, filesOf(given));
  const specs = { ...given.specs, services };
  const draft = { ...given, specs };
  const desired = desiredBy(draft);
  const health = await readHealth(context, past, services, flags.rollbackOnFailure === true);
  const unchecked = { ...draft, past, health, isChecked: false };
  const mayHandOver = past.records !== undefined && flags.detach !== true;
  const handover = await Handover.ifAccepted(
    mayHandOver ? planHandovers(observed, desired) : [],
    (one) => rehearse(silenced(context), { ...unchecked, handover: one }),
  );
  const withoutData = [...paths.withoutData, ...(observed.withoutData ?? [])];
  const isNew = past.records !== undefined && given.copy === undefined && before.length === 0;
  const findings = [
    ...paths.findings,
    ...(given.copy ? routeFindings(given.copy, before, services) : []),
    ...(isNew ? await formerCopyFindings(context.client(), stack) : []),
    ...plan({ ...observed, withoutData, ...desired, takers: handover.takers }),
  ];
  refuseHarm(context, findings);
  const steps: Step[] = [];
  const shown = flags.dryRun === true ? context : silenced(context);
  const onStep = (step: Step, text: string): void => {
    steps.push(step);
    if (shown.onStep === undefined) shown.print(text);
    else shown.onStep(step, text);
  };
  const deployment = { ...unchecked, handover, findings, steps };
  const applied = await rehearse({ ...shown, onStep }, deployment).catch((error: unknown) => {
    context.note('Nothing was changed.\n');
    throw error;
  });
  return {
    ...deployment,
    specs: { ...specs, services: applied?.services.map(({ spec }) => spec) ?? services },
    findings: await allFindings(context.client(), deployment, applied),
    isChecked: applied !== undefined,
  };
}
