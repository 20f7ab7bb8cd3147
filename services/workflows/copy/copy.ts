/**
 * `shoal stack copy`: follows the restores of a copy, loads its dumps and waits for its services. The
 * leader stores how far that is, so a repeated command goes on.
 */

import { Exit } from '#lib/process/exit';
import { isRefusedAs } from '#model/reasons/refusals';
import type { CopyJson } from '#services/shared/api-types/copies';
import { path } from '#services/shared/client/api';
import { NotYet, retrying, until } from '#services/shared/client/wait';
import type { WorkflowContext } from '#services/workflows/context/context';
import { readCopies } from '#services/workflows/deploy/stack/copies';
import { patient, writeOnce } from '#services/workflows/deploy/wait/elections';
import type { WaitFlags } from '#services/workflows/deploy/wait/wait';
import { type LoadContext, loadDumps } from '#services/workflows/rebuild/load';
import { awaitSteady } from '#services/workflows/rebuild/services';
import { following, throwAll } from '#services/workflows/volume-operations/follow';
import { failureText } from '#services/workflows/volume-operations/text';
import { planText, resultText } from './plan-text.ts';

export interface CopyFlags extends Pick<WaitFlags, 'waitTimeout'> {
  readonly expires?: string;
  readonly allowEmpty?: boolean;
  readonly dryRun?: boolean;
}

/** Longer than the grace period of a database. */
const removalMsMax = 15 * 60_000;

const copyPath = (stack: string): string => path`/shoal/v1/stacks/${stack}/copy`;

/** Throws if the copy is gone or going. */
async function reread(context: WorkflowContext, { Stack, ID }: Pick<CopyJson, 'Stack' | 'ID'>) {
  const [copy] = await readCopies(patient(context, {}).client(), Stack);
  if (copy?.ID === ID && copy.Phase !== 'removing') return copy;
  throw new Error(`the copy ${Stack} was removed`);
}

/** If the copy is removed during the work, the error says that instead of which service is missing. */
export async function unlessRemoved(
  context: WorkflowContext,
  copy: CopyJson,
  work: () => Promise<unknown>,
): Promise<void> {
  try {
    await work();
  } catch (error) {
    if (!(error instanceof Exit)) await reread(context, copy);
    throw error;
  }
}

/** Waits while the copy has this phase. The managers end it in any case. */
function afterPhase(context: WorkflowContext, begun: CopyJson, phase: CopyJson['Phase']) {
  return until<CopyJson>(context, { limitMs: Infinity, pace: 'urgent' }, async () => {
    const copy = await reread(context, begun);
    return copy.Phase === phase ? new NotYet(phase) : copy;
  });
}

async function awaitVolumes(context: WorkflowContext, begun: CopyJson): Promise<CopyJson> {
  const { Operations } = await afterPhase(context, begun, 'creating');
  const goesOn = 'The managers go on with the downloads. Repeat the command to finish the copy.';
  await following(context, {}, goesOn, async (follower) => {
    const isOpen = ({ Phase }: (typeof Operations)[number]): boolean => Phase !== 'succeeded';
    const ended = await follower.awaitEnds(Operations.filter(isOpen));
    throwAll(ended.filter(isOpen).map((operation) => new Error(failureText(operation))));
  });
  return afterPhase(context, begun, 'restoring');
}

/** Throws unless all services run. The copy then stays, so that its logs can be read. */
export async function finishCopy(
  context: LoadContext,
  begun: CopyJson,
  flags: WaitFlags,
): Promise<CopyJson> {
  const { ID, Stack, CreatedAt: StartedAt } = begun;
  const step = (Step: string, fields: object = {}): Promise<CopyJson> => {
    const body = { ID, Step, ...fields };
    const client = patient(context, {}).client();
    return writeOnce(() => client.post<CopyJson>(`${copyPath(Stack)}/steps`, { body }));
  };
  const copy = await awaitVolumes(context, begun);
  // What later deployments have made of its services is their matter.
  if (copy.Phase === 'ready') return copy;
  await unlessRemoved(context, copy, async () => {
    await loadDumps(context, flags, copy, { step, read: () => reread(context, begun) });
    await awaitSteady(context, flags, { Stack, StartedAt, Volumes: [] });
  });
  return step('finish');
}

/** A removed copy keeps its name until its tasks have stopped, and its volumes are gone. */
function begin(context: WorkflowContext, Source: string, stack: string, flags: CopyFlags) {
  const body = {
    Source,
    Expires: flags.expires,
    AllowEmpty: flags.allowEmpty,
    DryRun: flags.dryRun,
  };
  const client = patient(context, {}).client();
  let isTold = false;
  const retry = {
    limitMs: removalMsMax,
    pace: 'steady',
    isTemporary: (error: unknown) => isRefusedAs(error, 'being-removed'),
    onWait: () => {
      if (!isTold) context.note(`Waiting for the removal of the earlier copy ${stack}\n`);
      isTold = true;
    },
  } as const;
  return retrying(context, retry, () =>
    writeOnce(() => client.post<CopyJson>(copyPath(stack), { body })),
  );
}

export async function copyStack(
  context: LoadContext,
  source: string,
  stack: string,
  flags: CopyFlags,
): Promise<void> {
  const [known] = await readCopies(patient(context, {}).client(), stack);
  const copy = await begin(context, source, stack, flags);
  if (known?.ID !== copy.ID) context.print(planText(copy));
  else
    context.note(
      `The copy exists, and keeps its data. For new data, run "shoal stack rm ${stack}" first.\n`,
    );
  if (flags.dryRun === true) return context.note('Nothing was changed.\n');
  const ready = await finishCopy(context, copy, flags).catch(async (error: unknown) => {
    const stays = await reread(context, copy).then(Boolean, () => false);
    const advice = `Repeat the command to go on, or run "shoal stack rm ${stack}"`;
    if (stays) context.note(`The copy is not ready. ${advice}.\n`);
    throw error;
  });
  context.print(resultText(ready));
}

/** With `waits`, returns when the nodes that are up have nothing of it any more. */
export async function removeCopy(
  context: WorkflowContext,
  { Stack, ID }: CopyJson,
  waits: boolean,
): Promise<void> {
  const client = context.client();
  await client.delete(copyPath(Stack), { id: ID });
  if (!waits) return;
  await until<void>(context, { limitMs: removalMsMax, pace: 'quick' }, async () => {
    const [copy] = await readCopies(client, Stack);
    const reason = `the copy ${Stack} is not removed yet: "shoal status" says why`;
    return copy?.ID === ID ? new NotYet(reason) : undefined;
  });
}
