/**
 * Deploys a stack: checks and plans all changes, builds images, makes the changes under one record,
 * and waits until every service of the files runs.
 */

import { Exit } from '#lib/process/exit';
import { capitalize } from '#lib/text/human';
import { visible } from '#lib/text/visible';
import { warningText } from '#lib/text/warning';
import { isRefusedAs } from '#model/reasons/refusals';
import { checkVersionName } from '#model/updates/deployment';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import type { CopyJson } from '#services/shared/api-types/copies';
import { withoutBuildSecrets } from '#services/shared/compose/build/plan';
import type { Project } from '#services/shared/compose/load';
import { bindMountsOf } from '#services/shared/compose/specs/bind-mounts';
import { asksForHostAccess, policyWarning } from '#services/shared/compose/specs/host-access';
import { type StackSpecs, stackSpecs } from '#services/shared/compose/specs/stack-specs';
import { imageLabel } from '#services/shared/service-spec/stack-labels';
import { versionText } from '#services/shared/service-spec/version-text';
import type { DeployContext } from '../context.ts';
import { Gate, refuseHarm } from '../gate.ts';
import { isUnfinished } from '../history/deployments.ts';
import { acceptOwnRollbacks } from '../history/rollback.ts';
import { awaitTurn, errorText, type Intent, Run } from '../history/run.ts';
import { noteWayBack } from '../history/way-back.ts';
import { editsOf, warnOfKeptEdits } from '../paths/edits.ts';
import { planPaths } from '../paths/plan.ts';
import { storeConsent } from '../plan/anonymous-volumes.ts';
import { named } from '../plan/types.ts';
import { noteAddresses } from '../routes/addresses.ts';
import {
  type Confirmation,
  requireEnforced,
  withChangedProtections,
} from '../routes/protections.ts';
import { readPolicy } from '../service/policy.ts';
import { patient } from '../wait/elections.ts';
import { isConnectionLoss, repeatable } from '../wait/lost-daemon.ts';
import { readCopies } from './copies.ts';
import { refuseAmbiguousNames } from './data.ts';
import { sourceInCopy, specsInCopy } from './in-copy.ts';
import { awaitRemovals } from './networks.ts';
import { stackFilter } from './objects.ts';
import { type ImageWork, planImages } from './own-images.ts';
import { type Draft, type Prepared, prepare } from './prepare.ts';
import { pruneObjects } from './prune.ts';
import { refuserOf } from './refusals.ts';
import { type Deployed, type DeployFlags, pullingServices } from './service-deployer.ts';
import type { StackSource } from './source.ts';
import { applyStack } from './steps.ts';
import { withSummary } from './summary.ts';
import { undo } from './undo.ts';
import { waitExcept, waitForStack } from './wait.ts';

async function draftOf(
  context: DeployContext,
  stack: string,
  source: StackSource,
  flags: DeployFlags,
  copy: CopyJson | undefined,
): Promise<Draft> {
  const { loaded } = source;
  const allowed = asksForHostAccess(loaded.project) ? await readPolicy(context.client()) : [];
  const warning = policyWarning(loaded.project, allowed ?? []);
  if (warning !== undefined) context.note(`${warning}\n`);
  // A copy mounts no folders of its nodes.
  const mustCarry =
    flags.isFromGit || (copy !== undefined && bindMountsOf(loaded).some((one) => one.isRelative));
  const choice = mustCarry || (flags.carryPaths ?? loaded.options.carry_paths);
  const specsOf = (project: Project): StackSpecs => {
    const files = { ...loaded, project: withoutBuildSecrets(project, flags.build === true) };
    const specs = stackSpecs(stack, files, allowed);
    if (copy === undefined) return specs;
    const closed = specsInCopy(specs, copy);
    const lines = closed.notes.map((note) => `  ${visible(note)}\n`).join('');
    context.note(`${stack} is a closed copy of ${copy.Source}${lines ? ':' : '.'}\n${lines}`);
    return closed.specs;
  };
  const { specs, paths } = await planPaths(context, { ...source, stack, choice }, specsOf);
  refuseHarm(context, paths.findings);
  const refuse = refuserOf(stack, loaded);
  refuseAmbiguousNames(refuse, 'secret', specs.secrets);
  refuseAmbiguousNames(refuse, 'config', specs.configs);
  return {
    stack,
    source,
    specs,
    refuse,
    flags,
    paths,
    copy,
    images: new Map(),
    ownImages: new Map(),
  };
}

async function showPlan(context: DeployContext, draft: Draft, gate: Gate): Promise<void> {
  const { findings, isChecked } = await prepare(context, draft);
  await gate.pass(findings);
  const unchecked =
    ' The daemon has no dry runs, or does not let this user make one: only a ' +
    'deployment finds out whether it accepts the files, and whether secrets differ.';
  context.note(`Nothing was changed.${isChecked ? '' : unchecked}\n`);
}

/** Checks and asks before a build, which takes long. */
async function withImages(
  context: DeployContext,
  draft: Draft,
  work: ImageWork,
  gate: Gate,
): Promise<Draft> {
  if (work.pending.size === 0) return draft;
  await gate.pass((await prepare(context, { ...draft, ownImages: work.pending })).findings);
  const ownImages = await work.finish().catch((error: unknown) => {
    context.note('Nothing was changed in the swarm.\n');
    throw error;
  });
  return { ...draft, ownImages };
}

function intentOf({ stack, past, specs, flags, steps, source }: Prepared): Intent {
  const names = flags.prune === true ? past.services.map(({ name }) => name) : [];
  return {
    stack,
    commit: flags.commit,
    message: flags.message,
    restored: 0,
    variables: [...(source.variables?.given ?? [])],
    removed: names.filter((name) => !named(specs.services, name)),
    changes: steps
      .filter(({ Kind }) => Kind !== 'service')
      .map(({ Action, Kind, Name }) => `${Action} ${Kind} ${Name}`),
  };
}

/** Plans again if another deployment comes first. One that changes nothing gets no number. */
async function begin(
  context: DeployContext,
  draft: Draft,
  gate: Gate,
): Promise<readonly [Prepared, Run?]> {
  for (;;) {
    await awaitTurn(context, draft.stack, draft.flags);
    const prepared = await prepare(context, draft);
    if (prepared.past.records?.at(-1)?.State === 'running') continue;
    await gate.pass(prepared.findings);
    const resumes = draft.flags.isFromGit && prepared.past.deployments.slice(-1).some(isUnfinished);
    if (!prepared.isChecked) {
      context.note(
        'No dry run is possible here, so the daemon checks each change as it is made. The plan ' +
          'cannot tell whether secrets change, files are discarded, or changes by hand are undone.\n',
      );
    } else if (prepared.steps.length === 0 && !resumes) return [prepared];
    try {
      return [prepared, await Run.begin(context, prepared.past, intentOf(prepared))];
    } catch (error) {
      if (!isRefusedAs(error, 'out-of-sequence')) throw error;
    }
  }
}

interface Rollout {
  /** How many services it has changed. */
  readonly changed: number;
  /** Those that it has not waited for. */
  readonly excused: readonly Deployed[];
  /** The routes of existing services whose protections or users it has changed. */
  readonly guarded: Confirmation;
}

async function apply(context: DeployContext, prepared: Prepared): Promise<Rollout> {
  const { flags, handover, past, health } = prepared;
  const applied = await applyStack(context, prepared);
  await storeConsent(context.client(), prepared.findings);
  const excused = applied.services.filter(
    ({ unchanged, spec }) => unchanged && health.sick.includes(spec.Name),
  );
  await waitExcept(context, applied.services, excused, flags);
  await handover.finish(context);
  const updated = applied.services.flatMap(({ sent }) => sent ?? []);
  const before = applied.before.map(({ Spec }) => Spec);
  if (flags.detach !== true)
    await warnOfKeptEdits(context, editsOf(before, updated), prepared.paths.copies);
  await acceptOwnRollbacks(context, past, applied.services).catch((error: unknown) => {
    if (error instanceof Exit || isConnectionLoss(error)) throw error;
    context.note(warningText(`an earlier failed update stays listed: ${errorText(error)}`));
  });
  await pruneObjects(context, applied, flags, past.records !== undefined);
  const routes = await noteAddresses(context, applied.services, flags, applied.before);
  const secrets = prepared.steps.filter(({ Kind }) => Kind === 'secret').map(({ Name }) => Name);
  const guarded = withChangedProtections(routes, applied.before, applied.services, secrets);
  const changed = applied.services.filter(
    ({ unchanged, spec }) => unchanged === undefined || handover.takers.includes(spec.Name),
  ).length;
  return { changed, excused, guarded };
}

/** Rolls a failed deployment back or says what runs, and then throws its error. */
async function fail(
  context: DeployContext,
  { stack, flags, past, source, health }: Prepared,
  run: Run | undefined,
  error: unknown,
): Promise<never> {
  if (error instanceof Exit || isConnectionLoss(error)) throw error;
  // This keeps the lease, so that no other deployment comes before the rollback.
  await run?.report('running', error);
  if (flags.rollbackOnFailure !== true || run === undefined) {
    await noteWayBack(context, stack, run !== undefined);
  } else {
    const ending = isRefusedAs(error, 'cancelled') ? 'was cancelled' : 'has failed';
    const message = `deployment ${run.number} ${ending}`;
    context.journal?.write(`${capitalize(message)}: ${visible(errorText(error))}\n`);
    const { loginHeaders } = source;
    await undo(context, { stack, past, flags, message, loginHeaders, sick: health.sick });
  }
  throw error;
}

/** Returns the sentence for the summary. */
async function deploy(context: DeployContext, prepared: Prepared, run?: Run): Promise<string> {
  const { stack, flags, specs } = prepared;
  const work = (marked: DeployContext): Promise<Rollout> =>
    apply(marked, prepared).catch((error: unknown) => fail(context, prepared, run, error));
  const { changed, excused, guarded } = await (run?.carryOut(flags, work) ?? work(context));
  // The exit code of a command says that all services run, and that their protections hold.
  if (flags.isFromGit !== true) {
    await waitForStack(context, excused, flags);
    requireEnforced(guarded);
  }
  if (run === undefined) return `Stack ${stack} is up to date`;
  const version = prepared.past.records ? ` ${versionText(run.number, flags.commit)}` : '';
  return `Deployment${version} of stack ${stack} has changed ${changed} of ${specs.services.length} services`;
}

export interface DeployResult {
  /** The number of the newest deployment that the plan has seen. */
  readonly after: number;
  /** Whether the same files can get other images later. */
  readonly pulls: boolean;
  /** The names of the variables that the files use, and that have a value. */
  readonly variables: readonly string[];
}

/** A migration must find the data that production has. */
async function readyCopy(context: DeployContext, stack: string): Promise<CopyJson | undefined> {
  const [copy] = await readCopies(context.client(), stack);
  if (copy?.Phase === 'removing') throw new Error(`the copy ${stack} is being removed`);
  if (copy === undefined || (['starting', 'ready'].includes(copy.Phase) && copy.Loads.length === 0))
    return copy;
  const advice = `wait for "shoal stack copy ${copy.Source} ${stack}", or repeat it`;
  throw new Error(`the copy ${stack} does not have its data yet: ${advice}`);
}

/** Without `--build`, a copy keeps what was built for it, as any stack does. */
async function filesInCopy(
  context: DeployContext,
  files: StackSource,
  copy: CopyJson,
  { build }: DeployFlags,
): Promise<StackSource> {
  const services = await context.client().list<ServiceJson>('/services', [stackFilter(copy.Stack)]);
  const images = services.map(({ Spec }) => Spec.Labels?.[imageLabel]);
  return sourceInCopy(files, copy, (image) => build === true || images.includes(image));
}

export async function deployStack(
  caller: DeployContext,
  stack: string,
  files: StackSource,
  given: DeployFlags,
): Promise<DeployResult> {
  checkVersionName(given);
  caller.journal?.hide(files.secretTexts);
  const plain = patient(caller, given);
  const copy = await readyCopy(plain, stack);
  const source = copy ? await filesInCopy(plain, files, copy, given) : files;
  const { rollbackOnFailure = source.loaded.options.rollback_on_failure ?? false } = given;
  const flags = { ...given, rollbackOnFailure };
  if (rollbackOnFailure && flags.detach === true) {
    plain.note(warningText('--detach does not wait, so tasks that fail cause no rollback'));
  }
  const draft = await draftOf(plain, stack, source, flags, copy);
  const work = await planImages(plain, stack, source, flags);
  await awaitRemovals(plain, draft.specs);
  const pulls = pullingServices(stack, source).length > 0;
  const result = { after: 0, pulls, variables: [...(source.variables?.given ?? [])] };
  if (flags.dryRun === true) {
    await showPlan(plain, { ...draft, ownImages: await work.finish() }, new Gate(plain, flags));
    return result;
  }
  await repeatable(plain, () =>
    withSummary(plain, flags, async (context) => {
      const gate = new Gate(context, flags);
      const [prepared, run] = await begin(
        context,
        await withImages(context, draft, work, gate),
        gate,
      );
      result.after = prepared.past.records?.at(-1)?.Number ?? 0;
      return deploy(context, prepared, run);
    }),
  );
  return result;
}
