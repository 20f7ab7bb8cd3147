/** The objects of a stack: services, networks, secrets and configs with the label of its name. */

import { compareNatural } from '#lib/text/natural';
import { stackLabel } from '#model/access/roles';
import type { DataJson, ServiceJson } from '#services/shared/api-types/cluster';
import type { NetworkJson } from '#services/shared/api-types/node';
import type { Api } from '#services/shared/client/api';

export interface StackObjects {
  readonly services: readonly ServiceJson[];
  readonly networks: readonly NetworkJson[];
  readonly secrets: readonly DataJson[];
  readonly configs: readonly DataJson[];
}

export function stackFilter(stack: string): string {
  return `label=${stackLabel}=${stack}`;
}

type Labels = Readonly<Record<string, string>> | null | undefined;

/** The stack that a stored object belongs to, if that is not the stack in the `wanted` labels. */
export function otherStackOf(stored: Labels, wanted: Labels): string | undefined {
  const owner = stored?.[stackLabel];
  return owner === wanted?.[stackLabel] ? undefined : owner;
}

/** Throws for a name that Docker refuses, too: blank, or with quotes around it. */
export function checkStackName(stack: string): void {
  if (stack.trim() === '' || /^['"]|['"]$/.test(stack)) {
    throw new Error(`invalid stack name: "${stack}"`);
  }
}

export async function findStack(client: Api, stack: string): Promise<StackObjects> {
  const filters = [stackFilter(stack)];
  const [services, networks, secrets, configs] = await Promise.all([
    client.list<ServiceJson>('/services', filters),
    client.list<NetworkJson>('/networks', filters),
    client.list<DataJson>('/secrets', filters),
    client.listBriefly<DataJson>('/configs', filters),
  ]);
  return { services, networks, secrets, configs };
}

export interface StackObject {
  readonly kind: 'service' | 'secret' | 'config' | 'network';
  readonly id: string;
  readonly name: string;
}

/** Lists the objects by kind and name. Services come first, because they use the other objects. */
export function inRemovalOrder(found: StackObjects): StackObject[] {
  const withSpecs = (['service', 'secret', 'config'] as const).map((kind) =>
    found[`${kind}s`].map(({ ID, Spec }): StackObject => ({ kind, id: ID, name: Spec.Name })),
  );
  const networks = found.networks.map(
    ({ Id, Name }): StackObject => ({ kind: 'network', id: Id, name: Name }),
  );
  return [...withSpecs, networks].flatMap((list) =>
    list.sort((a, b) => compareNatural(a.name, b.name)),
  );
}
