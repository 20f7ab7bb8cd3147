/** Warns of what the user's files change in a part, although the part's scripts depend on it. */
import { warnAt } from '../document/findings.ts';
import { entryOf, isList, isMap, type Node } from '../document/node.ts';
import { fingerprint } from './merge.ts';

/** The keys of a service that must stay, each with the value that means the same as its absence. */
const fixedKeys: Readonly<Record<string, string | undefined>> = {
  command: undefined,
  entrypoint: undefined,
  hostname: undefined,
  'deploy.mode': 'replicated',
  'deploy.replicas': '1',
  'deploy.update_config.parallelism': '1',
  'deploy.update_config.order': 'stop-first',
  'healthcheck.test': undefined,
  'healthcheck.disable': 'false',
};

function valueAt(service: Node, path: string): Node | undefined {
  const keys = path.split('.');
  return keys.reduce<Node | undefined>((node, key) => node && entryOf(node, key), service);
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

function checkService(ofPart: Node, merged: Node): void {
  const image = entryOf(merged, 'image');
  if (image !== undefined && textOf(image) !== textOf(entryOf(ofPart, 'image'))) {
    warnAt(image, "replaces the image of a part's service: if this service is your own, rename it");
    return;
  }
  for (const [path, absent] of Object.entries(fixedKeys)) {
    const [needed, given] = [valueAt(ofPart, path), valueAt(merged, path)];
    if ((textOf(given) ?? absent) === (textOf(needed) ?? absent)) continue;
    if (given === undefined) warnAt(merged, `breaks the part, which needs its own ${path}`);
    else warnAt(given, 'breaks the part, which depends on this setting: remove the line');
  }
  const attached = networksOf(merged);
  for (const name of networksOf(ofPart).filter((one) => !attached.includes(one))) {
    const place = entryOf(merged, 'networks') ?? merged;
    warnAt(place, `breaks the part, which needs the network ${name}: add it to the list`);
  }
}

/** `project` is the result of merging all files, and `part` the content of a part that they include. */
export function checkPartOverrides(part: Node, project: Node): void {
  const services = entryOf(part, 'services')?.value ?? null;
  for (const [key, service] of isMap(services) ? services : []) {
    const merged = entryOf(entryOf(project, 'services') ?? project, key);
    if (merged !== undefined) checkService(service, merged);
  }
}
