/** The checks of each changed service, whichever command changes it. */
import type { ServiceJson } from '#services/api-types/cluster';
import type { ServiceSpecJson } from '#services/api-types/specs';
import type { Api } from '#services/client/api';
import type { Finding } from './types.ts';
import { unsafeSettings } from './unsafe-settings.ts';

export interface ServiceChange {
  /** Undefined if the service is created. */
  readonly before: ServiceJson | undefined;
  /** As the daemon gets it, with digests and ids. Undefined if the service is removed. */
  readonly after: ServiceSpecJson | undefined;
}

export async function findingsOfChanges(
  _client: Api,
  changes: readonly ServiceChange[],
): Promise<Finding[]> {
  return changes.flatMap(({ before, after }) => (after ? unsafeSettings(before?.Spec, after) : []));
}
