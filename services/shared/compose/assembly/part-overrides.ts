/** Checks what the user's files change in a part, whose scripts depend on some of its settings. */
import { warnAt } from '../document/findings.ts';
import { entryOf, errorAt, isList, isMap, type Node } from '../document/node.ts';
import { pairNodes } from '../document/readers.ts';
import { volumeKey } from '../model/volumes.ts';
import { fingerprint } from './merge.ts';

export interface Part {
  readonly content: Node;
  /** Its key `x-unsupported`: by `environment` and `volumes`, the names and targets with advice. */
  readonly unsupported: Node | undefined;
}

interface FixedKey {
  readonly path: string;
  /** The value that means the same as the key's absence. */
  readonly absent?: string;
  /** Set if the service still runs after a change, but may lose its availability. */
  readonly isTolerated?: true;
}

const fixedKeys: readonly FixedKey[] = [
  { path: 'command' },
  { path: 'entrypoint' },
  { path: 'hostname' },
  { path: 'user' },
  { path: 'deploy.mode', absent: 'replicated' },
  { path: 'deploy.replicas', absent: '1', isTolerated: true },
  { path: 'deploy.update_config.parallelism', absent: '1', isTolerated: true },
  { path: 'deploy.update_config.order', absent: 'stop-first', isTolerated: true },
  { path: 'healthcheck.test', isTolerated: true },
  { path: 'healthcheck.disable', absent: 'false', isTolerated: true },
];

function valueAt(top: Node | undefined, path: string): Node | undefined {
  return path.split('.').reduce((node, key) => node && entryOf(node, key), top);
}

function textOf(node: Node | undefined): string | undefined {
  if (node === undefined || node.value === null) return undefined;
  return isList(node.value) || isMap(node.value) ? fingerprint(node) : String(node.value);
}

function networksOf(service: Node): string[] {
  const value = entryOf(service, 'networks')?.value ?? null;
  if (isMap(value)) return [...value.keys()];
  return isList(value) ? value.map((item) => String(item.value)) : ['default'];
}

function checkKeys(ofPart: Node, merged: Node): void {
  for (const { path, absent, isTolerated } of fixedKeys) {
    const [needed, given] = [valueAt(ofPart, path), valueAt(merged, path)];
    if ((textOf(given) ?? absent) === (textOf(needed) ?? absent)) continue;
    const problem =
      given === undefined
        ? `breaks the part, which needs its own ${path}`
        : 'breaks the part, which depends on this setting: remove the line';
    if (!isTolerated) throw errorAt(given ?? merged, problem);
    warnAt(given ?? merged, problem);
  }
  const missing = networksOf(ofPart).filter((name) => !networksOf(merged).includes(name));
  if (missing.length === 0) return;
  const place = entryOf(merged, 'networks') ?? merged;
  throw errorAt(place, `breaks the part: add ${missing.join(' and ')} to its networks`);
}

/** Refuses the habits from another image that would have no effect. */
function refuseUnsupported({ unsupported }: Part, merged: Node): void {
  const environment = entryOf(merged, 'environment');
  const mounts = entryOf(merged, 'volumes')?.value ?? null;
  const given: Readonly<Record<string, Iterable<readonly [string, Node]>>> = {
    environment: environment ? pairNodes(environment) : [],
    volumes: isList(mounts) ? mounts.map((item) => [volumeKey(item), item]) : [],
  };
  for (const [key, entries] of Object.entries(given)) {
    const table = valueAt(unsupported, key);
    for (const [name, node] of entries) {
      const advice = table && entryOf(table, name);
      if (advice) throw errorAt(node, `has no effect in the part: remove it. ${advice.value}`);
    }
  }
}

/** `project` is the result of merging all files. */
export function checkPartOverrides(part: Part, project: Node): void {
  const services = entryOf(part.content, 'services')?.value ?? null;
  for (const [key, service] of isMap(services) ? services : []) {
    const merged = entryOf(entryOf(project, 'services') ?? project, key);
    if (merged === undefined) continue;
    const image = entryOf(merged, 'image');
    if (image !== undefined && textOf(image) !== textOf(entryOf(service, 'image'))) {
      const advice = 'if this service is your own, rename it';
      warnAt(image, `replaces the image of a part's service: ${advice}`);
      continue;
    }
    checkKeys(service, merged);
    refuseUnsupported(part, merged);
  }
}
