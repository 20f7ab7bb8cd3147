/** Holds services to the cluster's policy for host access. */
import { ShoalError } from '#lib/errors';
import type { ReadTx } from '#manager/state/store/types';
import { allowedIn, neededBy, policyObjection } from '#model/host-access/policy';
import { settingsOn } from '#model/settings/table';
import { makesSameContainer } from '#model/updates/container-identity';
import type { ClusterSpec, ServiceSpec } from '#proto/gen/swarm';

/**
 * After a permission was withdrawn, a service can still be changed in ways that keep the containers
 * it had `before`, such as scaling. Other updates would replace them by tasks that cannot start.
 */
export function refuseAgainstPolicy(view: ReadTx, spec: ServiceSpec, before?: ServiceSpec): void {
  const { task, annotations } = spec;
  const needed = neededBy(task?.container?.labels);
  if (needed.length === 0) return;
  const objection = policyObjection(needed, allowedIn(view));
  if (objection === undefined) return;
  if (task && before?.task && makesSameContainer(task, before.task)) return;
  throw new ShoalError('permission_denied', `service ${annotations?.name}: ${objection}`);
}

/**
 * Keeps the cluster's settings if the new spec does not mention them, because some
 * clients send no labels at all. An empty value removes a setting.
 */
export function withStoredPolicy(spec: ClusterSpec, stored: ClusterSpec | undefined): ClusterSpec {
  if (spec.annotations === undefined) return spec;
  const labels = { ...spec.annotations.labels };
  for (const { name: label } of settingsOn('cluster')) {
    labels[label] ??= stored?.annotations?.labels[label] ?? '';
    if (labels[label] === '') delete labels[label];
  }
  return { ...spec, annotations: { ...spec.annotations, labels } };
}
