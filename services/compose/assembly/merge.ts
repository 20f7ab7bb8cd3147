/**
 * Merges two definitions of a section, as the Compose specification says: mappings key by key, lists
 * joined, other values replaced by the later one. Both forms of a key can be mixed.
 */
import { entryOf, errorAt, isList, isMap, type Node, type Value } from '../document/node.ts';
import { buildMapping } from '../model/build.ts';
import { device } from '../model/host-access.ts';
import { portAddress, shortPorts, shortVolume } from '../model/short-forms.ts';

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
  if (after.tag !== undefined) return after;
  if (before.tag === undefined) return merge(before, after);
  return { ...(before.tag === 'reset' ? after : merge(before, after)), tag: 'override' };
}

/** `rest` merges the keys without an entry in `fields`. */
function mapping(fields: Readonly<Record<string, Merge>> = {}, rest = generic): Merge {
  return (before, after) => {
    if (!isMap(before.value) || !isMap(after.value)) return after.value === null ? before : after;
    const merged = new Map(before.value);
    for (const [key, node] of after.value) {
      const earlier = merged.get(key);
      const merge = Object.hasOwn(fields, key) ? fields[key] : undefined;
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
function listBy(keyOf: (item: Node) => string, itemsIn = itemsOf): Merge {
  return (before, after) => {
    const items = [...itemsIn(before), ...itemsIn(after)];
    return { ...after, value: [...new Map(items.map((item) => [keyOf(item), item])).values()] };
  };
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
const pairs = tableFrom(
  ({ value }) => {
    const [key = ''] = String(value).split('=', 1);
    return [key, key === value ? null : String(value).slice(key.length + 1)];
  },
  mapping({}, replaced),
);

const dependencies = tableFrom(
  (item) => [String(item.value), new Map([['condition', { ...item, value: 'service_started' }]])],
  mapping(),
);

const attachments = tableFrom((item) => [String(item.value), null], mapping());

const textOf = (node: Node, key: string): string => String(entryOf(node, key)?.value ?? '');

/** Splits a range in the short form, so that a later file can replace one port of it. */
function portsIn(list: Node): readonly Node[] {
  return itemsOf(list).flatMap((item) => {
    if (isMap(item.value)) return [item];
    const ports = shortPorts(item);
    if (ports.length === 1) return [item];
    return ports.map((port) => {
      const fields = Object.entries(port).map(([key, value]): [string, Node] => [
        key,
        { ...item, value: String(value) },
      ]);
      return { ...item, value: new Map(fields) };
    });
  });
}

function portKey(item: Node): string {
  if (!isMap(item.value)) {
    const [port = {}] = shortPorts(item);
    return [port.host_ip, port.published, port.target, port.protocol].join(' ');
  }
  const [published, target] = [textOf(item, 'published'), textOf(item, 'target')];
  const ip = portAddress(textOf(item, 'host_ip'));
  return [ip, published, target, textOf(item, 'protocol') || 'tcp'].join(' ');
}

const volumeTarget = (item: Node): string =>
  isMap(item.value) ? textOf(item, 'target') : (shortVolume(item).target ?? '');

/** In the order of the stock client, so that deploying with either one updates nothing. */
const volumes: Merge = (before, after) => {
  const merged = listBy(volumeTarget)(before, after);
  const byTarget = (a: Node, b: Node): number => (volumeTarget(a) < volumeTarget(b) ? -1 : 1);
  return { ...merged, value: [...itemsOf(merged)].sort(byTarget) };
};

function deviceTarget(item: Node): string {
  const text = device(item);
  const [source = '', target = ''] = text.split(':');
  return [target, source].find((path) => path.startsWith('/')) ?? text;
}

/** Secrets and configs. */
const referenceTarget = (item: Node): string =>
  isMap(item.value) ? textOf(item, 'target') || textOf(item, 'source') : String(item.value);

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
  secrets: listBy(referenceTarget),
});

const service = mapping({
  build: (before, after) => buildKeys(buildMapping(before), buildMapping(after)),
  command: replaced,
  entrypoint: replaced,
  healthcheck: mapping({ test: replaced }),
  environment: pairs,
  labels: pairs,
  annotations: pairs,
  sysctls: pairs,
  ulimits: mapping({}, replaced),
  deploy: mapping({ labels: pairs }),
  dns: joined,
  dns_search: joined,
  dns_opt: joined,
  env_file: joined,
  tmpfs: joined,
  networks: attachments,
  depends_on: dependencies,
  ports: listBy(portKey, portsIn),
  volumes,
  devices: listBy(deviceTarget),
  secrets: listBy(referenceTarget),
  configs: listBy(referenceTarget),
  logging,
});

const labelled = mapping({ labels: pairs });
const network = mapping({
  labels: pairs,
  ipam: mapping({ config: listBy((item) => textOf(item, 'subnet')) }),
});

export const mergeServices: Merge = service;

/** Merges the top-level mappings of two files. */
export const mergeFiles: Merge = mapping({
  services: mapping({}, service),
  networks: mapping({}, network),
  volumes: mapping({}, labelled),
  secrets: mapping({}, labelled),
  configs: mapping({}, labelled),
});

function isRemoved({ tag, value }: Node): boolean {
  return (
    tag === 'reset' || (isMap(value) && value.size > 0 && [...value.values()].every(isRemoved))
  );
}

/** Removes what `!reset` took away, also mappings that had nothing else. */
export function withoutResets(node: Node): Node {
  const { source, path, line } = node;
  let { value } = node;
  if (isList(value)) value = value.map(withoutResets);
  else if (isMap(value)) {
    const entries = [...value].filter(([, item]) => !isRemoved(item));
    value = new Map(entries.map(([key, item]) => [key, withoutResets(item)]));
  }
  return { source, path, line, value };
}
