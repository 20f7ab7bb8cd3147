/** The objects of a stack: services, networks, secrets and configs with the label of its name. */

import type { DataJson, ServiceJson } from '#services/api-types/cluster';
import type { NetworkJson } from '#services/api-types/node';
import { type Client, filtersParameter } from '../../client.ts';

export const stackLabel = 'com.docker.stack.namespace';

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

export async function findStack(client: Client, stack: string): Promise<StackObjects> {
  const query = { filters: filtersParameter([stackFilter(stack)]) };
  const [services, networks, secrets, configs] = await Promise.all([
    client.get<ServiceJson[]>('/services', query),
    client.get<NetworkJson[]>('/networks', query),
    client.get<DataJson[]>('/secrets', query),
    client.get<DataJson[]>('/configs', query),
  ]);
  return { services, networks, secrets, configs };
}
