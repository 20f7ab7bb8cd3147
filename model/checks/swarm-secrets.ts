/** The secrets that the swarm itself uses, which only admins may mount or replace. */
import type { Annotations } from '#proto/gen/swarm';
import { type ClusterView, swarmLabels } from '../alerts/records.ts';
import { targetsUsing } from '../backups/targets.ts';
import { stacksUsing } from '../git/followed.ts';
import { settings, settingsOn } from '../settings/table.ts';
import { secretName } from '../settings/values.ts';
import type { ResourceView } from '../stored/stored-kind.ts';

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
  if (stacksUsing(view, name).some(({ byAdmin }) => byAdmin)) {
    return { name, user: "an admin's followed stack" };
  }
  const labels = swarmLabels(view);
  // The names of secrets are unique ignoring case.
  const setting = secretSettings.find(
    (it) => labels[it.name]?.toLowerCase() === name.toLowerCase(),
  );
  return setting && { name, user: `the swarm's setting ${setting.name}` };
}
