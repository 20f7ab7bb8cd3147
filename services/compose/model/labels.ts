/** Reads labels that can be settings. A list of Shoal may be a YAML list, or a repeated label. */
import { joinedValues, plainLabels } from '#proto/model/settings/spelling';
import { ignore } from '../document/findings.ts';
import { isList, type Node } from '../document/node.ts';
import { pairNodes, type Reader, text, texts } from '../document/readers.ts';

/** Like `pairNodes`, but a repeated setting gets a list of its values, or else a warning. */
export function labelNodes(node: Node): ReadonlyMap<string, Node> {
  if (!isList(node.value)) return pairNodes(node);
  const repeats = new Map<string, Node[]>();
  for (const item of node.value) {
    for (const [name, value] of pairNodes({ ...node, value: [item] })) {
      const all = repeats.get(name) ?? [];
      repeats.set(name, all);
      all.push(value);
    }
  }
  const merged = ([name, all]: [string, Node[]]): [string, Node] => {
    const last = all.at(-1) ?? node;
    if (joinedValues(name, []) !== undefined) return [name, { ...last, value: all }];
    const lost = name.startsWith('shoal.') ? all.filter(({ value }) => value !== last.value) : [];
    for (const item of lost) ignore(item, 'a later entry sets the same label');
    return [name, last];
  };
  return new Map([...repeats].map(merged));
}

export const labels: Reader<Record<string, string>> = (node) => {
  const entries = [...labelNodes(node)].map(([name, item]) => {
    const joined = isList(item.value) ? joinedValues(name, texts(item)) : undefined;
    return [name, joined ?? text(item)];
  });
  return plainLabels(Object.fromEntries(entries));
};
