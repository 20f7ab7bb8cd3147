/** The checks of each changed service, whichever command changes it. */
import type { Api } from '#services/shared/client/api';
import { anonymousVolumes } from './anonymous-volumes.ts';
import { leftFiles } from './left-files.ts';
import type { Finding, ServiceChange } from './types.ts';
import { unsafeSettings } from './unsafe-settings.ts';

export async function findingsOfChanges(
  client: Api,
  changes: readonly ServiceChange[],
): Promise<Finding[]> {
  return [
    ...changes.flatMap(({ before, after }) => (after ? unsafeSettings(before?.Spec, after) : [])),
    ...(await anonymousVolumes(client, changes)),
    ...(await leftFiles(client, changes)),
  ];
}
