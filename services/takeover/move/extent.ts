/** Tells the operator when a move stops more than was named. */
import { stackLabel } from '#services/service-spec/stack-labels';
import type { Group } from '../plan/types.ts';
import type { Service, Survey, Systems } from './systems.ts';

const namesMax = 20;

/** Undefined if `name` covers the whole group. `services` are Docker's. Pure. */
function extentWarning(
  name: string,
  group: Group,
  { inventories }: Survey,
  services: readonly Service[],
): string | undefined {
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
  if (others.length === 0 || others.length === members.length) return undefined;
  const lines = others.slice(0, namesMax).map((one) => `\n  ${one.kind} ${one.name}`);
  const rest = others.length > namesMax ? `\n  and ${others.length - namesMax} more` : '';
  return `${name} can only move with its whole group ${group.name}, so these stop too:${lines.join('')}${rest}`;
}

/** Throws if the operator declines. Returns whether there was a question, which takes time. */
export async function confirmExtent(
  systems: Systems,
  name: string,
  groups: readonly Group[],
  survey: Survey,
  services: readonly Service[],
): Promise<boolean> {
  const warnings = groups.flatMap((group) => extentWarning(name, group, survey, services) ?? []);
  if (warnings.length === 0) return false;
  if (await systems.confirm(warnings.join('\n'))) return true;
  throw new Error('the move was cancelled, and nothing has stopped');
}
