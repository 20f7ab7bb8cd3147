/**
 * The order in which services get their new specs. A dependency comes first, because the managers let a
 * migration wait only for an update that they know. Pure.
 */
import { dependenciesIn } from '#model/service/depends-on';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';

export function dependsOnAny(spec: ServiceSpecJson, others: Iterable<ServiceSpecJson>): boolean {
  const names = dependenciesIn(spec.Labels).map(({ service }) => service.toLowerCase());
  return names.length > 0 && [...others].some(({ Name }) => names.includes(Name.toLowerCase()));
}

/** Moves each service behind its dependencies. Otherwise, and in a cycle, the order stays. */
export function dependenciesFirst(specs: readonly ServiceSpecJson[]): ServiceSpecJson[] {
  const left = [...specs];
  return specs.flatMap(() => {
    const free = left.findIndex((spec) => !dependsOnAny(spec, left));
    return left.splice(Math.max(0, free), 1);
  });
}
