/**
 * Returns a stack to an earlier deployment: tries all changes in one dry run of the daemon, plans
 * and records them as a deployment does, and waits.
 */

import { must } from '#lib/assert';
import { ago } from '#lib/text/human';
import { visible } from '#lib/text/visible';
import { checkVersionName } from '#model/updates/deployment';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import { path } from '#services/shared/client/api';
import { delay } from '#services/shared/client/wait';
import { shortCommit, versionText } from '#services/shared/service-spec/version-text';
import type { DeployContext } from '../context.ts';
import { Gate } from '../gate.ts';
import { copiesFor, type Edit, editsOf, lostEdits, warnOfKeptEdits } from '../paths/edits.ts';
import type { Copy } from '../paths/inspect.ts';
import { storeConsent } from '../plan/anonymous-volumes.ts';
import { findingsOfChanges } from '../plan/changes.ts';
import { observe } from '../plan/observe.ts';
import { plan, planHandovers } from '../plan/plan.ts';
import { requestGaps } from '../plan/request-gaps.ts';
import { earlierData } from '../plan/returning-data.ts';
import { type Finding, named } from '../plan/types.ts';
import { noteAddresses } from '../routes/addresses.ts';
import { Handover } from '../routes/handover.ts';
import {
  type Confirmation,
  requireEnforced,
  withChangedProtections,
} from '../routes/protections.ts';
import { warnOfNewerData, warnOfRouteSecrets } from '../service/newer-data.ts';
import { continuesRollback, sendService } from '../service/send.ts';
import { silenced } from '../stack/announce.ts';
import { DryRunClient } from '../stack/dry-run.ts';
import type { Deployed } from '../stack/service-deployer.ts';
import { withSummary } from '../stack/summary.ts';
import { notePaused, waitForStack } from '../stack/wait.ts';
import { patient } from '../wait/elections.ts';
import { isConnectionLoss, repeatable } from '../wait/lost-daemon.ts';
import { originOf } from './deployments.ts';
import { type Past, requirePast } from './past.ts';
import { requireImages } from './reach.ts';
import { findTarget, planRollback } from './rollback-plan.ts';
import { applyRollback, type Rollback, type RollbackFlags } from './rollback-steps.ts';
import { changeRenewalMs, Run } from './run.ts';

async function rehearse(context: DeployContext, rollback: Rollback): Promise<Deployed[]> {
  const client = await DryRunClient.start(context.client());
  if (client === undefined) {
    throw new Error('a rollback needs the role operator, and a daemon that makes dry runs');
  }
  const dry = { ...context, client: () => client };
  try {
    const services = await applyRollback(dry, rollback);
    await rollback.handover.finish(dry);
    return services;
  } finally {
    await client.end();
  }
}

interface PreparedRollback extends Rollback {
  readonly hasChanges: boolean;
  readonly findings: readonly Finding[];
  readonly edits: readonly Edit[];
  /** The volumes of which the plan has said that they keep their files. */
  readonly keeping: readonly Copy[];
}

/** Throws all that the daemon or the user refuses. */
export async function prepare(
  context: DeployContext,
  stack: string,
  past: Past,
  draft: Omit<Rollback, 'handover'>,
  gate = new Gate(context, draft.flags),
): Promise<PreparedRollback> {
  const {
    flags,
    plan: { returning, services, removals },
  } = draft;
  const running = past.services.map(({ service }) => service);
  const restored = returning.map(({ spec }) => spec);
  const planned = [...restored, ...services.map(({ spec }) => spec)];
  const staying = running.filter(
    (one) => !removals.includes(one) && !named(planned, one.Spec.Name),
  );
  const wanted = [...planned, ...staying.map(({ Spec }) => Spec)];
  const desired = { wanted, prunes: true, externalVolumes: [] };
  const observed = await observe(context.client(), stack, running, wanted);
  const passages = flags.detach === true ? [] : planHandovers(observed, desired);
  const handover = await Handover.ifAccepted(
    passages.filter(({ to }) => restored.includes(to)),
    (one) => rehearse(silenced(context), { ...draft, handover: one }),
  );
  const shown = flags.dryRun === true ? context : silenced(context);
  const refuse = (error: unknown): never => {
    context.note('Nothing was changed.\n');
    throw error;
  };
  const tried = await rehearse(shown, { ...draft, handover }).catch(refuse);
  const changed = tried.filter(({ unchanged }) => !unchanged).map(({ spec }) => spec);
  await requireImages(context.client(), past, changed).catch(refuse);
  const edits = editsOf(
    running.map(({ Spec }) => Spec),
    changed,
  );
  // A volume that has declined the present files may have the earlier ones.
  const keeping = (await copiesFor(context.client(), edits)).filter(
    ({ state }) => state === undefined || (state.Written && !state.Declined),
  );
  const changes = [
    ...changed.map((after) => ({
      before: running.find(({ Spec }) => Spec.Name === after.Name),
      after,
    })),
    ...removals.map((before) => ({ before, after: undefined })),
  ];
  // A rollback reads no file that the user could correct.
  const findings = [
    ...lostEdits(edits, keeping),
    ...plan({ ...observed, ...desired, takers: handover.takers }),
    ...requestGaps(desired.wanted, changes),
    ...(await earlierData(context.client(), stack, changed)),
    ...(await findingsOfChanges(context.client(), changes)),
  ].map((one) => (one.Kind.startsWith('files-') ? one : { ...one, Remedy: '' }));
  await warnOfNewerData(context, planned);
  await gate.pass(findings);
  const checked = tried.map(({ spec }) => spec);
  return {
    ...draft,
    handover,
    checked,
    edits,
    keeping,
    findings,
    hasChanges: changed.length + removals.length > 0,
  };
}

/**
 * A service that has rolled itself back now has the spec that the user wants. An update with the
 * same spec tells the leader so: it drops the status of the failed update, and replaces no task.
 */
export async function acceptOwnRollbacks(
  context: DeployContext,
  past: Past,
  services: readonly Deployed[],
): Promise<void> {
  for (const { id, unchanged } of services) {
    const last = past.services.find(({ service }) => service.ID === id)?.revisions.at(-1);
    if (unchanged === undefined || last?.Cause !== 'auto-rollback') continue;
    const now = await context.client().get<ServiceJson>(path`/services/${id}`);
    if (now.UpdateStatus?.State !== 'rollback_completed') continue;
    if (!continuesRollback(now, unchanged.Spec)) continue;
    await sendService(context, now, now.Spec, { registryAuthFrom: 'spec' });
  }
}

/** Returns the routes whose protections it has changed. */
async function apply(
  context: DeployContext,
  past: Past,
  rollback: PreparedRollback,
): Promise<Confirmation> {
  const { flags, handover } = rollback;
  const services = await applyRollback(context, rollback).catch((error: unknown) => {
    if (!isConnectionLoss(error)) {
      context.note('The rollback is incomplete. Repeat the command to finish it.\n');
    }
    throw error;
  });
  // An automatic rollback has asked no user.
  if (!flags.sick) await storeConsent(context.client(), rollback.findings);
  const awaited = services.filter(({ spec }) => !flags.sick?.includes(spec.Name));
  if (flags.detach === true) notePaused(context, services);
  else await waitForStack(context, awaited, flags);
  await handover.finish(context);
  if (flags.detach !== true) await warnOfKeptEdits(context, rollback.edits, rollback.keeping);
  await acceptOwnRollbacks(context, past, services);
  const before = past.services.map(({ service }) => service);
  const routes = await noteAddresses(context, services, flags, before);
  return withChangedProtections(routes, before, services);
}

/** Plans again: the deployment that the rollback has ended may have changed more since the plan. */
async function applyAfresh(
  context: DeployContext,
  stack: string,
  flags: RollbackFlags,
  gate: Gate,
): Promise<Confirmation> {
  await delay(context, 2 * changeRenewalMs);
  const past = await requirePast(context, stack);
  const planned = await planRollback(
    context.client(),
    past,
    findTarget(stack, past, flags.to),
    flags,
  );
  return apply(context, past, await prepare(context, stack, past, { plan: planned, flags }, gate));
}

/** Returns the sentence for the summary. */
export async function returnStack(
  context: DeployContext,
  stack: string,
  past: Past,
  flags: RollbackFlags,
): Promise<string> {
  const target = findTarget(stack, past, flags.to);
  const restored = must(target.number, 'it was found by its number');
  const { CreatedAt, Actor } = originOf(target);
  const origin =
    CreatedAt && Actor ? `, made ${ago(context.nowMs(), CreatedAt).toLowerCase()} by ${Actor}` : '';
  context.note(`Returning stack ${stack} to deployment ${restored}${origin}\n`);
  const planned = await planRollback(context.client(), past, target, flags);
  for (const note of planned.notes) context.note(`${note}\n`);
  // If the target is a rollback, that has not restored the secrets of routes either.
  const first = past.deployments.reduceRight(
    (found, one) => (one.number === found.mark?.Restored ? one : found),
    target,
  );
  const undone = past.deployments[past.deployments.indexOf(first) + 1];
  const since = undone && originOf(undone).CreatedAt;
  const specs = [...planned.returning, ...planned.services].map(({ spec }) => spec);
  if (since !== undefined) await warnOfRouteSecrets(context, specs, Date.parse(since));
  const gate = new Gate(context, flags);
  const prepared = await prepare(context, stack, past, { plan: planned, flags }, gate);
  const { commit } = planned;
  const preparing = flags.sick ? [] : past.unnumbered.filter(({ State }) => State === 'running');
  for (const { Commit, Actor: actor } of preparing) {
    const what = Commit ? `of commit ${shortCommit(Commit)}` : `by ${visible(actor)}`;
    context.note(`This ends the deployment ${what}, which has changed nothing yet.\n`);
  }
  const endsOther = preparing.length > 0 || past.records?.at(-1)?.State === 'running';
  if (flags.dryRun === true) context.note('Nothing was changed.\n');
  else if (prepared.hasChanges || endsOther) {
    const removed = planned.removals.map(({ Spec }) => Spec.Name);
    const intent = { stack, restored, removed, commit, message: flags.message, changes: [] };
    const run = await Run.begin(context, past, intent);
    const last = past.records?.at(-1);
    // A deployment that has reported an error makes no more changes.
    const hasCutOff = last?.State === 'running' && last.Error === undefined;
    const guarded = await run.carryOut(flags, (marked) =>
      hasCutOff
        ? applyAfresh(marked, stack, { ...flags, to: String(restored) }, gate)
        : apply(marked, past, prepared),
    );
    // After an automatic rollback, the deployment reports its own error.
    if (!flags.sick) requireEnforced(guarded);
  } else {
    context.note('No service needs a change. --to chooses another deployment.\n');
    await apply(context, past, prepared);
    if (flags.to === undefined) {
      return `Stack ${stack} was at deployment ${versionText(restored, commit)} already: go further back with --to`;
    }
  }
  return `Stack ${stack} is back at deployment ${versionText(restored, commit)}`;
}

export async function rollback(
  caller: DeployContext,
  stack: string,
  flags: RollbackFlags,
): Promise<void> {
  checkVersionName(flags);
  const plain = patient(caller, flags);
  const past = await requirePast(plain, stack);
  await repeatable(plain, () =>
    withSummary(plain, flags, (context) => returnStack(context, stack, past, flags)),
  );
}
