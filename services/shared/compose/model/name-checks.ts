/** Checks the names of services and networks against one another. */
import { own } from '#lib/objects';
import { warnAt } from '../document/findings.ts';
import { entryOf, errorAt, type Node } from '../document/node.ts';
import { linkOf, withoutDots } from './names.ts';
import type { Service } from './service.ts';

type Named = Pick<Service, 'container_name' | 'links' | 'networks' | 'network_mode'>;

export const defaultNetwork = 'default';

/** Returns no key for a service with `network_mode`, whose network is not in the files. */
export function networkKeysOf({ networks = {}, network_mode }: Named): string[] {
  if (network_mode !== undefined) return [];
  const keys = Object.keys(networks);
  return keys.length === 0 ? [defaultNetwork] : keys;
}

/** Warns of keys with dots. Throws if two keys of the section would get the same name. */
export function checkDottedKeys(nodes: ReadonlyMap<string, Node>): void {
  const names = new Set(nodes.keys());
  for (const [key, node] of nodes) {
    const name = withoutDots(key);
    if (name === key || entryOf(node, 'name') || entryOf(node, 'external')) continue;
    if (names.has(name)) throw errorAt(node, `becomes ${name}, as another key does: rename one`);
    names.add(name);
    warnAt(node, 'has a dash for each dot in its name in the swarm; in DNS, a service keeps them');
  }
}

/** Leaves out, with a warning, the names that could not lead to the right service. */
export function effectiveNames<S extends Named>(
  services: Readonly<Record<string, S>>,
  nodes: ReadonlyMap<string, Node>,
): Record<string, S> {
  const owners = new Map<string, string[]>();
  for (const [key, { networks = {} }] of Object.entries(services)) {
    const names = [key, ...Object.values(networks).flatMap(({ aliases = [] }) => aliases)];
    for (const name of names.map((one) => one.toLowerCase()))
      owners.set(name, [...(owners.get(name) ?? []), key]);
  }
  // Compose refuses a container_name that two services have. Here the first one keeps it.
  for (const [key, { container_name }] of Object.entries(services)) {
    const name = container_name?.toLowerCase();
    if (name !== undefined && !owners.has(name)) owners.set(name, [key]);
  }
  const effective = (key: string, service: S): S => {
    const drop = (option: string, why: string): void => {
      const node = nodes.get(key);
      if (node !== undefined) warnAt(entryOf(node, option) ?? node, `is ignored ${why}`);
    };
    let result = service;
    const owner = owners.get(service.container_name?.toLowerCase() ?? '')?.find((k) => k !== key);
    if (owner !== undefined) {
      drop('container_name', `because the service ${owner} has that name`);
      result = { ...service, container_name: undefined };
    }
    const networks = new Set(networkKeysOf(service));
    const links = service.links?.filter((link) => {
      const { name } = linkOf(link);
      const target = own(services, name);
      const isNear = target !== undefined && networkKeysOf(target).some((one) => networks.has(one));
      const reason = target === undefined ? 'is not in the stack' : 'shares no network with it';
      if (!isNear) drop('links', `for ${name}, which ${reason}`);
      return isNear;
    });
    return links === undefined ? result : { ...result, links };
  };
  return Object.fromEntries(Object.entries(services).map(([k, one]) => [k, effective(k, one)]));
}
