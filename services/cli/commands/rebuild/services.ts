/** Waits until the services of a rebuild run. */
import { visible } from '#lib/text/visible';
import type { ServiceJson, TaskJson } from '#services/api-types/cluster';
import { patient } from '#services/deploy/wait/elections';
import { type WaitFlags, waitFor } from '#services/deploy/wait/wait';
import type { Context } from '../../context.ts';

/** A task that has failed at its start may have waited for its database, or may fail again. */
const watchMs = 30_000;
const pollMs = 1_000;

/** Jobs have either completed before the backup, or wait for their schedules. */
async function lastingServices(context: Context): Promise<ServiceJson[]> {
  const services = await patient(context, {}).client().get<readonly ServiceJson[]>('/services');
  return services.filter(({ JobStatus }) => JobStatus === undefined);
}

/** Throws an `AggregateError` with an error for each service that does not run. */
export async function awaitServices(
  context: Context,
  flags: WaitFlags,
  names?: readonly string[],
): Promise<void> {
  const targets = (await lastingServices(context))
    .filter(({ Spec }) => names?.includes(Spec.Name) ?? true)
    .map(({ ID, Spec }) => ({ id: ID, name: Spec.Name, isUnchanged: true, isDependency: true }));
  await waitFor(context, targets, flags);
}

/** Like `awaitServices` for all, but also throws if a service that has failed since `since` fails again. */
export async function awaitSteady(
  context: Context,
  flags: WaitFlags,
  since: string,
): Promise<void> {
  await awaitServices(context, flags);
  const names = new Map((await lastingServices(context)).map(({ ID, Spec }) => [ID, Spec.Name]));
  const failed = async (): Promise<TaskJson[]> =>
    (await patient(context, {}).client().get<readonly TaskJson[]>('/tasks')).filter(
      ({ ServiceID = '', Status, CreatedAt }) =>
        Status.State === 'failed' &&
        names.has(ServiceID) &&
        Date.parse(CreatedAt) >= Date.parse(since),
    );
  const known = new Set((await failed()).map(({ ID }) => ID));
  if (known.size === 0) return;
  context.note(`A task has failed, so the services are watched for ${watchMs / 1_000}s more.\n`);
  for (const endMs = context.nowMs() + watchMs; context.nowMs() < endMs; ) {
    await context.sleep(pollMs, new AbortController().signal);
    const errors = (await failed())
      .filter(({ ID }) => !known.has(ID))
      .map(
        ({ ServiceID = '', Status }) =>
          new Error(
            visible(`${names.get(ServiceID)} keeps failing: ${Status.Err ?? Status.Message}`),
          ),
      );
    if (errors.length > 0) throw new AggregateError(errors, 'not all services run');
  }
}
