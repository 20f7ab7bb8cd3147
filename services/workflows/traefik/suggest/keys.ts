/** Traefik's configuration as flat keys in lower case, from labels, arguments or YAML. */
import { parseAllDocuments } from 'yaml';

export type Keys = ReadonlyMap<string, string>;

/** A key with two values gets a further key, which no reader knows and so none passes over. */
export function keysOf(pairs: Iterable<readonly [string, string]>): Keys {
  const keys = new Map<string, string>();
  for (const [name, value] of pairs) {
    const key = name.toLowerCase();
    keys.set((keys.get(key) ?? value) === value ? key : `${key} (twice)`, value);
  }
  return keys;
}

/** The keys below `prefix`, without it. */
export function below(keys: Keys, prefix: string): Keys {
  const inner = [...keys].filter(([key]) => key.startsWith(`${prefix}.`));
  return new Map(inner.map(([key, value]) => [key.slice(prefix.length + 1), value]));
}

/** The objects below `prefix`, by their names. */
export function named(keys: Keys, prefix: string): ReadonlyMap<string, Keys> {
  const objects = new Map<string, Map<string, string>>();
  for (const [key, value] of below(keys, prefix)) {
    const [name = '', ...rest] = key.split('.');
    objects.set(name, (objects.get(name) ?? new Map()).set(rest.join('.'), value));
  }
  return objects;
}

export function isTrue(text: string | undefined): boolean {
  return /^(true|t|1)$/i.test(text ?? '');
}

/** Whether a section is present, by a switch or by one of its keys. */
export function hasSection(keys: Keys, name: string): boolean {
  return keys.has(name) ? isTrue(keys.get(name) || 'true') : below(keys, name).size > 0;
}

/** The keys that `known` does not match. */
export function otherKeys(keys: Keys, known: RegExp): string[] {
  return [...keys.keys()].filter((key) => !known.test(key) || key.endsWith(' (twice)'));
}

function flat(key: string, value: unknown): [string, string][] {
  if (typeof value !== 'object' || value === null) return [[key, String(value ?? '')]];
  const entries = Object.entries(value);
  if (Array.isArray(value) && value.every((item) => typeof item === 'string')) {
    return [[key, value.join(',')]];
  }
  if (entries.length === 0) return [[key, '']];
  return entries.flatMap(([name, item]) => flat(key === '' ? name : `${key}.${name}`, item));
}

/** Errors quote nothing of the file, which may have hashes of passwords. */
export function keysOfYaml(text: string, file: string): Keys {
  const refuse = (why: string): never => {
    throw new Error(`cannot read ${file}: ${why}`);
  };
  if (text.includes('{{')) refuse('it has a template; give a copy with the values filled in');
  const pairs = parseAllDocuments(text, { merge: true }).flatMap((document) => {
    const data: unknown = document.errors.length === 0 ? (document.toJS() ?? {}) : undefined;
    if (typeof data === 'object' && !Array.isArray(data)) return flat('', data);
    const line = document.errors[0]?.linePos?.[0].line ?? 1;
    return refuse(`line ${line} is not YAML with Traefik's settings; convert a TOML file first`);
  });
  return keysOf(pairs);
}
