/**
 * Merges two definitions of a section, as the Compose specification says: mappings key by key, lists
 * joined, other values replaced by the later one. Both forms of a key can be mixed.
 */

import { own } from '#lib/objects';
import { warnAt } from '../document/findings.ts';
import { unsetIn } from '../document/interpolate.ts';
import { entryOf, errorAt, isList, isMap, type Node, type Value } from '../document/node.ts';
import { lastByTarget, pairNodes } from '../document/readers.ts';
import { buildMapping } from '../model/build.ts';
import { device } from '../model/host-access.ts';
import { hostEntry } from '../model/hosts.ts';
import { labelNodes } from '../model/labels.ts';
import { type Port, portKey, portsOf } from '../model/ports.ts';
import { type ReferenceKind, referenceKey, referenceSource } from '../model/references.ts';
import { tmpfsKey } from '../model/tmpfs.ts';
import { volumeKey, volumeTarget } from '../model/volumes.ts';

type Merge = (before: Node, after: Node) => Node;

const replaced: Merge = (_before, after) => after;

/** An empty value in the later file keeps the earlier one. */
const generic: Merge = (before, after) => {
  if (after.value === null) return before;
  if (isMap(before.value) && isMap(after.value)) return mapping()(before, after);
  if (isList(before.value) && isList(after.value)) return joined(before, after);
  return after;
};

/**
 * Obeys the tag of the later value. The tag stays on the result, because a service with `extends` is
 * merged with its base first and with earlier files afterwards.
 */
function mergeEntry(merge: Merge, before: Node, after: Node): Node {
  const merged = after.tag !== undefined || before.tag === 'reset' ? after : merge(before, after);
  if (merged === after) for (const name of unsetIn(before)) before.source.overridden.add(name);
  if (after.tag !== undefined || before.tag === undefined) return merged;
  return { ...merged, tag: 'override' };
}

/** `rest` merges the keys without an entry in `fields`. */
function mapping(fields: Readonly<Record<string, Merge>> = {}, rest = generic): Merge {
  return (before, after) => {
    if (!isMap(before.value) || !isMap(after.value)) return after.value === null ? before : after;
    const merged = new Map(before.value);
    for (const [key, node] of after.value) {
      const earlier = merged.get(key);
      const merge = own(fields, key);
      merged.set(key, earlier === undefined ? node : mergeEntry(merge ?? rest, earlier, node));
    }
    return { ...after, value: merged };
  };
}

function plain({ value }: Node): unknown {
  if (isMap(value)) return [...value].map(([key, node]) => [key, plain(node)]).sort();
  return isList(value) ? value.map(plain) : value;
}

/** A text that is equal for equal values. */
export function fingerprint(node: Node): string {
  return JSON.stringify(plain(node));
}

function itemsOf(node: Node): readonly Node[] {
  if (isList(node.value)) return node.value;
  return node.value === null ? [] : [node];
}

/** Joins lists. A later item replaces an earlier one with the same key. */
function listBy(keyOf: (item: Node) => string): Merge {
  return (before, after) => {
    const items = [...itemsOf(before), ...itemsOf(after)];
    return { ...after, value: [...new Map(items.map((item) => [keyOf(item), item])).values()] };
  };
}

/** Like `listBy`, with a warning for a target that is twice in one of the lists. */
function listByTarget(targetOf: (item: Node) => string): Merge {
  const distinct = (list: Node): Node => ({
    ...list,
    value: lastByTarget(itemsOf(list), targetOf),
  });
  return (before, after) => listBy(targetOf)(distinct(before), distinct(after));
}

const joined = listBy(fingerprint);

/** Turns a list of texts into a mapping with `entry` of each text. */
function asMapping(node: Node, entry: (item: Node) => readonly [string, Value]): Node {
  if (!isList(node.value)) return node;
  const entries = node.value.map((item): [string, Node] => {
    if (typeof item.value !== 'string') throw errorAt(item, 'must be a text');
    const [key, value] = entry(item);
    return [key, { ...item, value }];
  });
  return { ...node, value: new Map(entries) };
}

function tableFrom(entry: (item: Node) => readonly [string, Value], merge: Merge): Merge {
  return (before, after) => merge(asMapping(before, entry), asMapping(after, entry));
}

/** `KEY=VALUE` in a list, or a mapping. A key without a value replaces, too. */
const pairs: Merge = (before, after) =>
  mapping({}, replaced)(
    { ...before, value: pairNodes(before) },
    { ...after, value: pairNodes(after) },
  );

const labels: Merge = (before, after) =>
  pairs({ ...before, value: labelNodes(before) }, { ...after, value: labelNodes(after) });

function hostsByName(node: Node): Node {
  if (!isList(node.value)) return node;
  const entries = node.value.map(hostEntry).filter((one) => one !== undefined);
  const byName = [...Map.groupBy(entries, ([name]) => name)].map(([name, all]): [string, Node] => [
    name,
    { ...node, value: all.map(([, item]) => item) },
  ]);
  return { ...node, value: new Map(byName) };
}

/** A name keeps the addresses of both files. Two lists keep their order. */
const hosts: Merge = (before, after) =>
  isMap(before.value) || isMap(after.value)
    ? mapping({}, joined)(hostsByName(before), hostsByName(after))
    : generic(before, after);

/** For keys such as those of volumes: a later file that resets all options does not remove the key. */
function declaration(merge: Merge): Merge {
  return (before, after) => ({ ...merge(before, after), isDeclared: !isRemoved(before) });
}

const declarations = mapping({}, declaration(generic));

const dependencies = tableFrom(
  (item) => [String(item.value), new Map([['condition', { ...item, value: 'service_started' }]])],
  declarations,
);

const attachments = tableFrom((item) => [String(item.value), null], declarations);

const textOf = (node: Node, key: string): string => String(entryOf(node, key)?.value ?? '');

/** Splits ranges, so that a later file can replace one port of a range. */
function portsIn(list: Node): [Port, Node][] {
  return itemsOf(list).flatMap((item) => {
    const all = portsOf(item);
    return all.map((port): [Port, Node] => {
      if (all.length === 1) return [port, item];
      const fields = Object.entries(port).map(([key, value]): [string, Node] => [
        key,
        { ...item, value: String(value) },
      ]);
      return [port, { ...item, value: new Map(fields) }];
    });
  });
}

const keepsBoth = (what: string): string =>
  `has ${what}. Shoal and Compose keep both entries; docker stack keeps only this one. ` +
  'Write !override before the list, and name all the entries that you want';

const ports: Merge = (before, after) => {
  const [earlier, later] = [portsIn(before), portsIn(after)];
  const placeOf = (port: Port): string => portKey({ ...port, target: 0 });
  const targets = new Map(earlier.map(([port]) => [placeOf(port), port.target]));
  for (const [port, item] of later) {
    if (!port.published || (targets.get(placeOf(port)) ?? port.target) === port.target) continue;
    warnAt(item, keepsBoth('the published port of an earlier entry, with another target'));
  }
  const byKey = new Map([...earlier, ...later].map(([port, item]) => [portKey(port), item]));
  return { ...after, value: [...byKey.values()] };
};

/** In the order of the stock client, so that deploying with either one updates nothing. */
const volumes: Merge = (before, after) => {
  const merged = listByTarget(volumeKey)(before, after);
  const byTarget = (a: Node, b: Node): number => (volumeTarget(a) < volumeTarget(b) ? -1 : 1);
  return { ...merged, value: [...itemsOf(merged)].sort(byTarget) };
};

function deviceTarget(item: Node): string {
  const text = device(item);
  const [source = '', target = ''] = text.split(':');
  return [target, source].find((path) => path.startsWith('/')) ?? text;
}

function references(kind: ReferenceKind): Merge {
  const keyOf = referenceKey(kind);
  return (before, after) => {
    const later = new Set(itemsOf(after).map(keyOf));
    const kept = itemsOf(before).filter((item) => !later.has(keyOf(item)));
    const sources = new Set(kept.map(referenceSource));
    for (const item of itemsOf(after).filter((one) => sources.has(referenceSource(one)))) {
      warnAt(item, keepsBoth('the source of an earlier entry, with another target'));
    }
    return listByTarget(keyOf)(before, after);
  };
}

/**
 * Files of the same name in two directories are two files. As in Compose, so are `a` and `./a`:
 * the later one is read again, and wins over the files between them.
 */
const files = listBy((item) => {
  const path = isMap(item.value) ? textOf(item, 'path') : String(item.value);
  return JSON.stringify([item.source.resolvePath(path), path]);
});

/** Pools of the same subnet are merged key by key. */
const pools: Merge = (before, after) => {
  const bySubnet = new Map<string, Node>();
  for (const item of [...itemsOf(before), ...itemsOf(after)]) {
    const earlier = bySubnet.get(textOf(item, 'subnet'));
    bySubnet.set(textOf(item, 'subnet'), earlier === undefined ? item : generic(earlier, item));
  }
  return { ...after, value: [...bySubnet.values()] };
};

/** Options belong to their driver. */
const logging: Merge = (before, after) => {
  const [earlier, later] = [textOf(before, 'driver'), textOf(after, 'driver')];
  return earlier === later || earlier === '' || later === '' ? generic(before, after) : after;
};

const buildKeys = mapping({
  args: pairs,
  labels: pairs,
  additional_contexts: pairs,
  ssh: pairs,
  extra_hosts: hosts,
  secrets: listBy(referenceKey('secrets')),
});

export const mergeServices: Merge = mapping({
  build: (before, after) => buildKeys(buildMapping(before), buildMapping(after)),
  command: replaced,
  entrypoint: replaced,
  healthcheck: mapping({ test: replaced }),
  environment: pairs,
  labels,
  annotations: pairs,
  sysctls: pairs,
  extra_hosts: hosts,
  deploy: mapping({ labels }),
  dns: joined,
  dns_search: joined,
  dns_opt: joined,
  env_file: files,
  label_file: files,
  tmpfs: listByTarget(tmpfsKey),
  networks: attachments,
  depends_on: dependencies,
  ports,
  volumes,
  devices: listBy(deviceTarget),
  secrets: references('secrets'),
  configs: references('configs'),
  logging,
});

const labelled = mapping({ labels });
const network = mapping({
  labels: pairs,
  ipam: mapping({ config: pools }),
});

const objects: Readonly<Record<string, Merge>> = {
  services: mergeServices,
  networks: declaration(network),
  volumes: declaration(labelled),
  secrets: labelled,
  configs: labelled,
};

/** Merges two definitions of one object of a section. */
export function mergeObjects(section: string, before: Node, after: Node): Node {
  return mergeEntry(objects[section] ?? generic, before, after);
}

/** Merges the top-level mappings of two files. */
export const mergeFiles: Merge = mapping(
  Object.fromEntries(Object.entries(objects).map(([name, merge]) => [name, mapping({}, merge)])),
);

function isRemoved({ tag, value, isDeclared }: Node): boolean {
  if (tag === 'reset') return true;
  return !isDeclared && isMap(value) && value.size > 0 && [...value.values()].every(isRemoved);
}

/** Removes what `!reset` took away, also mappings that had nothing else. */
export function withoutResets(node: Node): Node {
  const { tag: _, ...untagged } = node;
  let { value } = node;
  if (isList(value)) value = value.map(withoutResets);
  else if (isMap(value)) {
    const entries = [...value].filter(([, item]) => !isRemoved(item));
    value = new Map(entries.map(([key, item]) => [key, withoutResets(item)]));
  }
  return { ...untagged, value };
}
