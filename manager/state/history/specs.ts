/** What the history keeps of a spec, and how it compares two. */
import type { ReadTx } from '#manager/state/store/types';
import { deepEqual } from '#model/base/equal';
import { attachmentsOf, networkName } from '#model/network/network';
import { ServiceSpec } from '#proto/gen/swarm';
import { keptSpecBytesMax } from './limits.ts';

/** Registry credentials expire and get revoked, so a rollback uses the current ones. */
function withoutCredentials(spec: ServiceSpec): ServiceSpec {
  const { task } = spec;
  if (task?.container?.pullOptions === undefined) return spec;
  return { ...spec, task: { ...task, container: { ...task.container, pullOptions: undefined } } };
}

/** Undefined if the spec is too large. */
export function keptSpec(spec: ServiceSpec | undefined): ServiceSpec | undefined {
  const kept = spec && withoutCredentials(spec);
  return kept && ServiceSpec.encode(kept).length <= keptSpecBytesMax ? kept : undefined;
}

/** Ignores registry credentials. An absent spec equals none. */
export function isSameSpec(a: ServiceSpec | undefined, b: ServiceSpec | undefined): boolean {
  if (a === undefined || b === undefined) return false;
  const left = ServiceSpec.encode(withoutCredentials(a));
  const right = ServiceSpec.encode(withoutCredentials(b));
  // Encoding rounds floats, as storing does. Equal maps may still be encoded in different orders.
  return (
    left.length === right.length && deepEqual(ServiceSpec.decode(left), ServiceSpec.decode(right))
  );
}

export function isSameButReplicas(a: ServiceSpec | undefined, b: ServiceSpec | undefined): boolean {
  return isSameSpec(a, b?.replicated ? { ...b, replicated: a?.replicated } : b);
}

/** Whether the specs differ in the number of replicas, and in nothing else. */
export function isScaling(from: ServiceSpec | undefined, to: ServiceSpec | undefined): boolean {
  return from?.replicated?.replicas !== to?.replicated?.replicas && isSameButReplicas(from, to);
}

/** The names of the spec's networks that exist, by id. */
export function networkNamesOf(
  view: ReadTx,
  spec: ServiceSpec | undefined,
): Record<string, string> {
  const networks = attachmentsOf(spec?.task, spec).flatMap(
    ({ target }) => view.network.get(target) ?? [],
  );
  return Object.fromEntries(networks.map((network) => [network.id, networkName(network)]));
}
