/** Waits until the services of a rebuild run. */

import { visible } from '#lib/text/visible';
import type { ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import type { RebuildJson } from '#services/shared/api-types/target-restore';
import { NotYet, until } from '#services/shared/client/wait';
import type { WorkflowContext } from '#services/workflows/context/context';
import { patient } from '#services/workflows/deploy/wait/elections';
import { type WaitFlags, waitFor } from '#services/workflows/deploy/wait/wait';

/** A task that has failed at its start may have waited for its database, or may fail again. */
const watchMs = 30_000;

/** Jobs have either completed before the backup, or wait for their schedules. */
async function lastingServices(context: WorkflowContext): Promise<ServiceJson[]> {
  const services = await patient(context, {}).client().get<readonly ServiceJson[]>('/services');
  return services.filter(({ JobStatus }) => JobStatus === undefined);
}

function tasksOf(context: WorkflowContext): Promise<readonly TaskJson[]> {
  return patient(context, {}).client().get<readonly TaskJson[]>('/tasks');
}

/** Throws an `AggregateError` with an error for each of the chosen services that does not run. */
export async function awaitServices(
  context: WorkflowContext,
  flags: WaitFlags,
  isChosen: (name: string) => boolean,
): Promise<void> {
  const targets = (await lastingServices(context))
    .filter(({ Spec }) => isChosen(Spec.Name))
    .map(({ ID, Spec }) => ({ id: ID, name: Spec.Name, isUnchanged: true, isDependency: true }));
  await waitFor(context, targets, flags);
}

/**
 * Waits for all services. It throws without a wait for a replica whose volume is not restored,
 * because only the user can help that.
 */
async function awaitAll(
  context: WorkflowContext,
  flags: WaitFlags,
  { Volumes }: RebuildJson,
): Promise<void> {
  const left = Volumes.filter(({ Outcome }) => Outcome === 'left');
  const volumeOf = new Map(
    left.flatMap(({ Name, Services }) => Services.map((one) => [one, Name])),
  );
  await awaitServices(context, flags, (name) => !volumeOf.has(name));
  if (volumeOf.size === 0) return;
  const pending = (await tasksOf(context)).filter(
    ({ Status, DesiredState }) => Status.State === 'pending' && DesiredState === 'running',
  );
  const errors = (await lastingServices(context))
    .filter(
      ({ ID, Spec }) =>
        volumeOf.has(Spec.Name) && pending.some(({ ServiceID }) => ServiceID === ID),
    )
    .map(
      ({ Spec: { Name } }) =>
        `${Name} waits for volume ${volumeOf.get(Name)}, which is not restored`,
    )
    .map((message) => new Error(visible(message)));
  if (errors.length > 0) throw new AggregateError(errors, 'not all services run');
  await awaitServices(context, flags, (name) => volumeOf.has(name));
}

/** Like `awaitAll`, but also throws if a service that has failed in the rebuild fails again. */
export async function awaitSteady(
  context: WorkflowContext,
  flags: WaitFlags,
  rebuild: RebuildJson,
): Promise<void> {
  await awaitAll(context, flags, rebuild);
  const names = new Map((await lastingServices(context)).map(({ ID, Spec }) => [ID, Spec.Name]));
  const failed = async (): Promise<TaskJson[]> =>
    (await tasksOf(context)).filter(
      ({ ServiceID = '', Status, CreatedAt }) =>
        Status.State === 'failed' &&
        names.has(ServiceID) &&
        Date.parse(CreatedAt) >= Date.parse(rebuild.StartedAt),
    );
  const known = new Set((await failed()).map(({ ID }) => ID));
  if (known.size === 0) return;
  context.note(`A task has failed, so the services are watched for ${watchMs / 1_000}s more.\n`);
  const wait = { limitMs: watchMs, pace: 'slow', pausesFirst: true, atLimit: () => {} } as const;
  await until<void>(context, wait, async () => {
    const errors = (await failed())
      .filter(({ ID }) => !known.has(ID))
      .map(
        ({ ServiceID = '', Status }) =>
          new Error(
            visible(`${names.get(ServiceID)} keeps failing: ${Status.Err ?? Status.Message}`),
          ),
      );
    if (errors.length > 0) throw new AggregateError(errors, 'not all services run');
    return new NotYet('a task may fail again');
  });
}
