/** The secrets that the swarm itself uses, which only admins may mount or replace. */
import type { Annotations } from '#proto/gen/swarm';
import { type ClusterView, swarmLabels } from '#proto/model/alerts/records';
import { targetsUsing } from '#proto/model/backups/targets';
import { settings, settingsOn } from '#proto/model/settings/table';
import { secretName } from '#proto/model/settings/values';
import type { ResourceView } from '#proto/model/stored/stored-kind';

const secretSettings = settingsOn('cluster').filter(({ type }) => type === secretName);

/**
 * A target's secrets open the backups of all stacks and the cluster's state with its keys. Those of
 * settings open other systems, such as a DNS zone. A replaced version may still work.
 */
export function swarmUseOf(
  view: ResourceView & ClusterView,
  secret: Annotations | undefined,
): { readonly name: string; readonly user: string } | undefined {
  const name = secret?.labels[settings.versionOf.name] ?? secret?.name ?? '';
  if (targetsUsing(view, name).length > 0) return { name, user: 'a backup target' };
  if (name === '') return undefined;
  const labels = swarmLabels(view);
  // The names of secrets are unique ignoring case.
  const setting = secretSettings.find(
    (it) => labels[it.name]?.toLowerCase() === name.toLowerCase(),
  );
  return setting && { name, user: `the swarm's setting ${setting.name}` };
}
