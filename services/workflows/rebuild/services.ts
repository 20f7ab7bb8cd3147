/** Waits until the services of a rebuild or a copy run. */

import { visible } from '#lib/text/visible';
import type { ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import type { RebuildJson } from '#services/shared/api-types/target-restore';
import { NotYet, until } from '#services/shared/client/wait';
import type { WorkflowContext } from '#services/workflows/context/context';
import { stackFilter } from '#services/workflows/deploy/stack/objects';
import { patient } from '#services/workflows/deploy/wait/elections';
import { type WaitFlags, waitFor } from '#services/workflows/deploy/wait/wait';

/** A task that has failed at its start may have waited for its database, or may fail again. */
const watchMs = 30_000;

/** Without `Stack`, it is about the whole swarm. */
type Restored = Pick<RebuildJson, 'Volumes' | 'StartedAt'> & { readonly Stack?: string };

function listOf<T>(
  context: WorkflowContext,
  kind: string,
  stack: string | undefined,
): Promise<T[]> {
  return patient(context, {})
    .client()
    .list<T>(kind, stack ? [stackFilter(stack)] : []);
}

/** Jobs have either completed before the backup, or wait for their schedules. */
async function lastingServices(context: WorkflowContext, stack?: string): Promise<ServiceJson[]> {
  const services = await listOf<ServiceJson>(context, '/services', stack);
  return services.filter(({ JobStatus }) => JobStatus === undefined);
}

/** Throws an `AggregateError` with an error for each of the chosen services that does not run. */
export async function awaitServices(
  context: WorkflowContext,
  flags: WaitFlags,
  isChosen: (name: string) => boolean,
  stack?: string,
): Promise<void> {
  const targets = (await lastingServices(context, stack))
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
  { Volumes, Stack }: Restored,
): Promise<void> {
  const left = Volumes.filter(({ Outcome }) => Outcome === 'left');
  const volumeOf = new Map(
    left.flatMap(({ Name, Services }) => Services.map((one) => [one, Name])),
  );
  await awaitServices(context, flags, (name) => !volumeOf.has(name), Stack);
  if (volumeOf.size === 0) return;
  const pending = (await listOf<TaskJson>(context, '/tasks', Stack)).filter(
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

/** Like `awaitAll`, but also throws if a service that has failed since the start fails again. */
export async function awaitSteady(
  context: WorkflowContext,
  flags: WaitFlags,
  restored: Restored,
): Promise<void> {
  const { Stack, StartedAt } = restored;
  await awaitAll(context, flags, restored);
  const names = new Map(
    (await lastingServices(context, Stack)).map(({ ID, Spec }) => [ID, Spec.Name]),
  );
  const failed = async (): Promise<TaskJson[]> =>
    (await listOf<TaskJson>(context, '/tasks', Stack)).filter(
      ({ ServiceID = '', Status, CreatedAt }) =>
        Status.State === 'failed' &&
        names.has(ServiceID) &&
        Date.parse(CreatedAt) >= Date.parse(StartedAt),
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
