/** The secrets that the swarm itself uses, which only admins may mount or replace. */
import type { Annotations } from '#proto/gen/swarm';
import { type ClusterView, destinationsUsing } from '#proto/model/alerts/records';
import { targetsUsing } from '#proto/model/backups/targets';
import { settings } from '#proto/model/settings/table';
import type { ResourceView } from '#proto/model/stored/stored-kind';

/**
 * A target's secrets open the backups of all stacks and the cluster's state with its keys. The
 * alert URL lets a user forge alerts, or redirect them. A replaced version may still work.
 */
export function swarmUseOf(
  view: ResourceView & ClusterView,
  secret: Annotations | undefined,
): { readonly name: string; readonly user: string } | undefined {
  const name = secret?.labels[settings.versionOf.name] ?? secret?.name ?? '';
  if (targetsUsing(view, name).length > 0) return { name, user: 'a backup target' };
  return destinationsUsing(view, name).length > 0
    ? { name, user: "the swarm's alerting" }
    : undefined;
}
