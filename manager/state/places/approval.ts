/**
 * Which volume mounts of a service no admin has approved. A volume with driver options can be any
 * directory of its node, and only the node knows for sure whether it has some. So the leader names
 * the unapproved mounts in each task, and the node refuses those that have options.
 *
 * The list is a resource. A service without one has only approved mounts.
 */

import { type ResourceView, StoredKind } from '#model/stored/stored-kind';
import { changedMounts, namedVolumeMounts, sourceKey, sourceKeysOf } from '#model/volumes/mounts';
import { type TaskSpec, UnapprovedVolumes, type VolumeRights } from '#proto/gen/swarm';

/** The key is the id of the service. */
export const unapprovedVolumes = new StoredKind('shoal.unapproved-volumes', UnapprovedVolumes);

/** The `sourceKey` of each unapproved mount of the service, also in its earlier specs. */
export function unapprovedOf(view: ResourceView, serviceId: string): readonly string[] {
  return unapprovedVolumes.get(view, serviceId)?.sources ?? [];
}

export interface SpecChange {
  readonly before: TaskSpec | undefined;
  readonly after: TaskSpec | undefined;
  /** Undefined for an admin. */
  readonly rights: VolumeRights | undefined;
  readonly isRollback: boolean;
}

/**
 * The unapproved sources after a change. An admin approves a mount by adding it or changing its
 * driver options, but not by chance, for example by scaling. An operator who changes what the
 * service does loses the approvals, except for shared volumes.
 */
export function unapprovedAfter(sources: readonly string[], change: SpecChange): readonly string[] {
  const { rights, isRollback } = change;
  if (rights !== undefined) {
    const added = rights.keepsSpec ? [] : sourceKeysOf(namedVolumeMounts(change.after));
    const shared = new Set(rights.shared.map(sourceKey));
    return [...new Set([...sources, ...added])].filter((source) => !shared.has(source));
  }
  if (isRollback) return sources;
  const approved = new Set(sourceKeysOf(changedMounts(change.after, change.before)));
  return sources.filter((source) => !approved.has(source));
}
