/** Waits for all services of a deployment, also for those that it has not changed. */

import { warningText } from '#lib/text/warning';
import { dependenciesIn } from '#model/service/depends-on';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { path } from '#services/shared/client/api';
import type { DeployContext } from '../context.ts';
import { continuesRollback, sendService } from '../service/send.ts';
import { rolloutOf } from '../wait/convergence.ts';
import { type Target, type WaitFlags, waitFor } from '../wait/wait.ts';
import type { Deployed } from './service-deployer.ts';

function isPaused({ unchanged }: Deployed): boolean {
  return unchanged !== undefined && rolloutOf(unchanged).kind === 'failed';
}

/** For a deployment that does not wait, and so cannot tell whether an update may go on. */
export function notePaused(context: DeployContext, services: readonly Deployed[]): void {
  for (const { spec, unchanged } of services.filter(isPaused)) {
    const advice = 'A deployment that waits resumes it unless its new tasks still fail';
    context.note(`${spec.Name}: ${unchanged?.UpdateStatus?.Message}. ${advice}.\n`);
  }
}

/** An update with the same spec ends the pause. */
async function resume(context: DeployContext, id: string): Promise<void> {
  const client = context.client();
  const service = await client.get<ServiceJson>(path`/services/${id}`);
  context.print(`Resuming the update of service ${service.Spec.Name} (id: ${id})\n`);
  const query = { registryAuthFrom: 'spec' };
  await sendService(context, service, service.Spec, query);
}

function targetOf(context: DeployContext, deployed: Deployed & Pick<Target, 'isRollback'>): Target {
  const { id, spec, unchanged } = deployed;
  return {
    id,
    name: spec.Name,
    isOfStack: true,
    isUnchanged: unchanged !== undefined,
    isRollback: unchanged !== undefined && continuesRollback(unchanged, unchanged.Spec),
    ...(deployed.isRollback === true ? { isRollback: true } : {}),
    ...(isPaused(deployed) ? { resume: () => resume(context, id) } : {}),
  };
}

/** The names of the jobs and services that must complete before this one starts. */
export function awaitedBy({ Labels }: ServiceSpecJson): string[] {
  return dependenciesIn(Labels)
    .filter(({ condition }) => condition === 'completed')
    .map(({ service }) => service.toLowerCase());
}

export async function waitForStack(
  context: DeployContext,
  services: readonly Deployed[],
  flags: WaitFlags,
): Promise<void> {
  const awaited = services.flatMap(({ spec }) => awaitedBy(spec));
  const targets = services.map((deployed) => ({
    ...targetOf(context, deployed),
    mustComplete: awaited.includes(deployed.spec.Name.toLowerCase()),
  }));
  await waitFor(context, targets, flags);
}

/** Waits for all but the `excused` services, and names those. */
export async function waitExcept(
  context: DeployContext,
  services: readonly Deployed[],
  excused: readonly Deployed[],
  flags: WaitFlags,
): Promise<void> {
  if (flags.detach === true) return notePaused(context, services);
  for (const { Name } of excused.map(({ spec }) => spec)) {
    const advice = `"shoal service ps ${Name}" shows why`;
    context.note(
      warningText(`service ${Name} was failing already, which causes no rollback: ${advice}`),
    );
  }
  await waitForStack(
    context,
    services.filter((one) => !excused.includes(one)),
    flags,
  );
}
