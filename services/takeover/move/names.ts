/** Finds the group that an operator means. Pure. */
import { stackLabel } from '#services/shared/service-spec/stack-labels';
import type { Group } from '../plan/types.ts';
import type { Service } from './systems.ts';

/**
 * Returns the group with this name, or else the groups of the service, container or stack with this
 * name. `services` are Docker's.
 */
export function groupsNamed(
  name: string,
  groups: readonly Group[],
  services: readonly Service[],
): Group[] {
  const exact = groups.filter((group) => group.name === name);
  if (exact.length > 0) return exact;
  const withMember = groups.filter((group) =>
    [...group.services, ...group.containers].some((member) => member.name === name),
  );
  if (withMember.length > 0) return withMember;
  const stack = services.filter(({ Spec }) => Spec.Labels?.[stackLabel] === name);
  const names = new Set(stack.map(({ Spec }) => Spec.Name));
  return groups.filter((group) => group.services.some((service) => names.has(service.name)));
}

export function unknownName(name: string): Error {
  const what = `no group, stack, service or container is named ${name}`;
  return new Error(`${what}: "shoal takeover plan" lists the groups`);
}
