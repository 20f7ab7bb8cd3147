/** Tells the operator when a move stops more than was named. */

import type { Finding } from '#model/base/finding';
import { stackLabel } from '#services/shared/service-spec/stack-labels';
import { listed } from '../listed.ts';
import type { Group } from '../plan/types.ts';
import type { Service, Survey } from './systems.ts';

/** Empty if `name` covers the whole group. `services` are Docker's. Pure. */
export function extentFindings(
  name: string,
  group: Group,
  { inventories }: Survey,
  services: readonly Service[],
): Finding[] {
  const stacks = new Map(services.map(({ ID, Spec }) => [ID, Spec.Labels?.[stackLabel]]));
  const members = [
    ...group.services.map((one) => ({ kind: 'service', ...one, owner: stacks.get(one.id) })),
    ...group.containers.map((one) => {
      const found = inventories.get(one.nodeId)?.containers.find(({ id }) => id === one.id);
      return { kind: 'container', ...one, owner: found?.project };
    }),
  ];
  // A group may have the name of one of its stacks, so its own name does not cover it.
  const others = members.filter((one) => one.name !== name && one.owner !== name);
  if (others.length === 0 || others.length === members.length) return [];
  const names = listed(others.map((one) => `${one.kind} ${one.name}`));
  const Text = `${name} can only move with its whole group ${group.name}, so these stop too: ${names}`;
  return [{ Kind: 'whole-group', Name: group.name, Text, Remedy: '', Harm: 'value' }];
}
