/**
 * Reads `container_name`, `links` and `external_links`: further names in DNS. A wrong one is only a
 * warning, because `docker stack` and earlier versions deploy such a file.
 */
import { shortListMax } from '#model/base/limits';
import { isAlias } from '#model/network/network';
import { ignore } from '../document/findings.ts';

import { isList } from '../document/node.ts';
import type { Reader } from '../document/readers.ts';

/** Splits `NAME` or `NAME:ALIAS`. */
export function linkOf(link: string): { readonly name: string; readonly alias: string } {
  const at = link.indexOf(':');
  return { name: at === -1 ? link : link.slice(0, at), alias: link.slice(at + 1) };
}

export const containerName: Reader<string | undefined> = (node) =>
  typeof node.value === 'string' && isAlias(node.value)
    ? node.value
    : ignore(node, 'it is not a name that DNS can carry');

export const links: Reader<string[]> = (node) => {
  const byAlias = new Map<string, string>();
  for (const item of isList(node.value) ? node.value : [node]) {
    const link = typeof item.value === 'string' ? item.value : '';
    const { name, alias } = linkOf(link);
    if (!isAlias(name) || !isAlias(alias)) ignore(item, 'it is not NAME or NAME:ALIAS');
    else if (byAlias.size === shortListMax) ignore(item, `${shortListMax} links are allowed`);
    else if (!byAlias.has(alias.toLowerCase())) byAlias.set(alias.toLowerCase(), link);
    else ignore(item, 'an earlier link has the same alias');
  }
  return [...byAlias.values()];
};

/** Returns the name of a service or network without dots, which the swarm does not allow. */
export function withoutDots(key: string): string {
  return key.replaceAll('.', '-');
}
