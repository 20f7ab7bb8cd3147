/** Asks before the change of one service does harm. */
import type { ServiceJson } from '#services/shared/api-types/cluster';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import type { ConsentFlags } from '#services/workflows/deploy/gate';
import { storeConsent } from '#services/workflows/deploy/plan/anonymous-volumes';
import { planService } from '#services/workflows/deploy/plan/single-service';
import type { Context } from '../../context.ts';
import { requireConsent } from '../../terminal/consent.ts';

/**
 * `before` is undefined for a new service. `headers` may hold a login for the image's registry.
 * Call the result once the change is made, so that later ones do not ask the same question.
 */
export async function agreeToChange(
  context: Context,
  { yes, dryRun }: ConsentFlags & { readonly dryRun?: boolean | undefined },
  before: ServiceJson | undefined,
  after: ServiceSpecJson,
  headers?: Readonly<Record<string, string>>,
): Promise<() => Promise<void>> {
  const findings = await planService(context.client(), before, after, headers);
  await requireConsent(context, { yes: dryRun || yes }, findings);
  return () => storeConsent(context.client(), dryRun === true ? [] : findings);
}
