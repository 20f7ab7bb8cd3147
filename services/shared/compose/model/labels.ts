/** Reads labels that can be settings. A list of Shoal may be a YAML list, or a repeated label. */

import { joinedValues, plainLabels } from '#model/settings/spelling';
import { ignore } from '../document/findings.ts';
import { isList, type Node } from '../document/node.ts';
import { pairNodes, type Reader, text, texts } from '../document/readers.ts';

/** Like `pairNodes`, but a repeated setting gets a list of its values, or else a warning. */
export function labelNodes(node: Node): ReadonlyMap<string, Node> {
  if (!isList(node.value)) return pairNodes(node);
  const pairs = node.value.flatMap((item) => [...pairNodes({ ...node, value: [item] })]);
  const merged = ([name, repeats]: [string, [string, Node][]]): [string, Node] => {
    const all = repeats.map(([, item]) => item);
    const last = all.at(-1) ?? node;
    if (joinedValues(name, []) !== undefined) return [name, { ...last, value: all }];
    const lost = name.startsWith('shoal.') ? all.filter(({ value }) => value !== last.value) : [];
    for (const item of lost) ignore(item, 'a later entry sets the same label');
    return [name, last];
  };
  return new Map([...Map.groupBy(pairs, ([name]) => name)].map(merged));
}

export const labels: Reader<Record<string, string>> = (node) => {
  const entries = [...labelNodes(node)].map(([name, item]) => {
    const joined = isList(item.value) ? joinedValues(name, texts(item)) : undefined;
    return [name, joined ?? text(item)];
  });
  return plainLabels(Object.fromEntries(entries));
};
