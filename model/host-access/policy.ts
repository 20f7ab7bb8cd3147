/**
 * The cluster's policy: which kinds of host access services may have. It is a label of the cluster,
 * which Docker's clients keep when they write the cluster's spec.
 *
 * The control API refuses specs against the policy, and the scheduler assigns no such task. It marks
 * the tasks that it has checked, and a node gives access to those only.
 */
import type { Cluster, Service, TaskSpec } from '#proto/gen/swarm';
import { readStored } from '../settings/read.ts';
import {
  type Labels,
  type Permission,
  permissions,
  settings,
  settingsOn,
} from '../settings/table.ts';

/** The part of the cluster's state that the policy concerns. */
export interface PolicyView {
  readonly cluster: { all(): readonly Cluster[] };
  readonly service: { all(): readonly Service[] };
}

/** Reads the labels of a cluster. Unknown words allow nothing. */
export function allowedBy(labels: Labels | undefined): Permission[] {
  const named = readStored(labels, settings.allow);
  return permissions.filter((permission) => named.includes(permission));
}

export function allowedIn(view: PolicyView): Permission[] {
  return allowedBy(view.cluster.all()[0]?.spec?.annotations?.labels);
}

const containerSettings = settingsOn('container');

/** Reads the labels of a container. Never throws: a malformed setting needs its permission, too. */
export function neededBy(labels: Labels | undefined): Permission[] {
  const used = containerSettings.filter(
    ({ name, initial }) => (labels?.[name] ?? initial) !== initial,
  );
  return permissions.filter((needed) => used.some(({ permission }) => permission === needed));
}

export function needsHostAccess(spec: TaskSpec | undefined): boolean {
  return neededBy(spec?.container?.labels).length > 0;
}

/** Says what the policy lacks and how to allow it; undefined if it lacks nothing. */
export function policyObjection(
  needed: readonly Permission[],
  allowed: readonly Permission[],
): string | undefined {
  const missing = needed.filter((permission) => !allowed.includes(permission));
  if (missing.length === 0) return undefined;
  const all = permissions.filter((one) => allowed.includes(one) || missing.includes(one));
  const command = `shoal swarm update --allow ${all.join(',')}`;
  return `the swarm's policy does not allow ${missing.join(', ')}; to allow it, run \`${command}\``;
}
