/** Reads `extra_hosts`: a list of `NAME=ADDRESS` or `NAME:ADDRESS`, or a mapping. */
import { ignore } from '../document/findings.ts';
import { isList, type Node } from '../document/node.ts';
import { type Reader, table, text, textOrTexts } from '../document/readers.ts';

/** Returns the name of a list item, and a node with its addresses. */
export function hostEntry(item: Node): [name: string, addresses: Node] | undefined {
  const given = text(item);
  const at = given.search(/[:=]/);
  if (at > 0) return [given.slice(0, at), { ...item, value: given.slice(at + 1) }];
  // Published stack files have other lists here by mistake, and `docker` deploys them.
  return ignore(item, 'it is not NAME:ADDRESS');
}

/** Returns the API's `ADDRESS NAME`. */
export const hosts: Reader<string[]> = (node) => {
  const entries = isList(node.value)
    ? node.value.map(hostEntry).filter((entry) => entry !== undefined)
    : Object.entries(table((item) => item)(node)).sort(([a], [b]) => (a < b ? -1 : 1));
  const lines = entries.flatMap(([name, addresses]) =>
    textOrTexts(addresses)
      .flatMap((some) => some.split(','))
      .map((address) => `${address.replace(/^\[(.*)\]$/, '$1')} ${name}`),
  );
  return [...new Set(lines)];
};
