/**
 * Reads the node's OCI runtimes. An item of `--add-runtime` is `NAME=PATH`, or `NAME=` and the
 * JSON of an entry of `runtimes` in the file. Pure.
 */
import { isShoalError } from '#lib/errors';
import { isObject } from '#lib/objects';
import type { ConfiguredRuntime, RuntimeSettings } from '#machine/runtime/oci-runtimes';
import { isNativeRuntime, plainRuntime } from '#model/service/runtimes';
import { runtimeName } from '#model/settings/types/container';
import { type OptionReader, unusable, withCode } from './option-reader.ts';

/** The node's description lists them all. */
const runtimesMax = 32;
const tooMany = `at most ${runtimesMax} runtimes are allowed`;
const example = '{"youki": {"path": "/usr/bin/youki", "runtimeArgs": ["--debug"]}}';

/**
 * Converts `runtimes` of the file to items, and says why it leaves an entry out. A bad entry must
 * not stop the daemon, because the node could then not be upgraded.
 */
export function runtimeItems(
  value: unknown,
  ignore: (key: string, reason: string) => void,
): string[] {
  if (!isObject(value)) ignore('runtimes', `it must be like ${example}`);
  const items: string[] = [];
  for (const [name, entry] of Object.entries(isObject(value) ? value : {})) {
    try {
      if (!isObject(entry)) throw unusable(`"runtimes" must be like ${example}`);
      if (items.length === runtimesMax) throw unusable(tooMany);
      const { shim } = runtimeOf(name, entry);
      for (const key of shim === undefined ? unknownKeys(entry) : []) {
        ignore(`runtimes.${name}.${key}`, 'a runtime takes only "path" and "runtimeArgs"');
      }
      items.push(`${name}=${JSON.stringify(entry)}`);
    } catch (error) {
      if (!isShoalError(error)) throw error;
      ignore(`runtimes.${name}`, error.message);
    }
  }
  return items;
}

/** Leaves out those without a value, such as the `"args": []` that NVIDIA's installer writes. */
function unknownKeys(entry: object): string[] {
  return Object.entries(entry)
    .filter(([key]) => !['path', 'runtimeargs'].includes(key.toLowerCase()))
    .flatMap(([key, value]) => (/^(\[]|{}|""|null)$/.test(JSON.stringify(value)) ? [] : key));
}

/** The reverse of `runtimeItems`, for one item. */
export function runtimeEntry(item: string): readonly [name: string, entry: object] {
  const [, name = item, rest = ''] = /^([^=]*)=(.*)$/s.exec(item) ?? [];
  return [name, rest.startsWith('{') ? withCode(() => JSON.parse(rest)) : { path: rest }];
}

const isText = (value: unknown): value is string =>
  typeof value === 'string' && !value.includes('\0');

function runtimeOf(name: string, entry: object): ConfiguredRuntime {
  if ([plainRuntime, ''].includes(name) || withCode(() => runtimeName.parse(name)) !== name) {
    throw unusable(`the name "${name}" is reserved: choose another one`);
  }
  // Go reads the names of fields in any case.
  const fields = new Map(Object.entries(entry).map(([key, value]) => [key.toLowerCase(), value]));
  const [path, args] = [fields.get('path'), fields.get('runtimeargs') ?? []];
  const shim = fields.get('runtimetype');
  if (shim && isText(shim)) return { name, path: '', args: [], shim };
  if (!isText(path) || !/^(\/.+|[^/]+)$/.test(path)) {
    throw unusable(`${name} needs a path: an absolute one, or the name of a program`);
  }
  if (Array.isArray(args) && args.every(isText)) return { name, path, args };
  throw unusable(`the runtimeArgs of ${name} must be a list of strings`);
}

export function readRuntimes(read: OptionReader): RuntimeSettings {
  const byName = new Map<string, ConfiguredRuntime>();
  read.each('add-runtime', (item) => {
    const runtime = runtimeOf(...runtimeEntry(item));
    if (byName.has(runtime.name)) throw unusable(`${runtime.name} is given twice`);
    if (byName.size === runtimesMax) throw unusable(tooMany);
    byName.set(runtime.name, runtime);
  });
  const defaultName = read.parse('default-runtime', (text) => {
    const name = withCode(() => runtimeName.parse(text));
    const shim = byName.get(name)?.shim;
    if (shim) throw unusable(`${name} needs the shim ${shim}, which is not supported`);
    if (isNativeRuntime(name) || byName.has(name)) return name;
    throw unusable(`${name} is neither runc nor crun: give it a valid entry in "runtimes"`);
  });
  return { configured: [...byName.values()], defaultName: defaultName ?? '' };
}
