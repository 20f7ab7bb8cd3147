/** Decides which options of a Docker Engine are added to those of shoald. Pure. */
import { isDeepStrictEqual } from 'node:util';
import { definedFields } from '#lib/objects';
import { builtInDefaults } from '#machine/containers/defaults';
import type { LeftOption } from '#services/daemon/api/backend';
import { keyOf, type Value } from './daemon-json.ts';
import type { OptionName, Values } from './options.ts';

const logOptions: readonly OptionName[] = ['log-driver', 'log-opt'];
const singleOptions: readonly OptionName[] = [
  ...(['label', 'node-generic-resource', 'insecure-registry', 'registry-mirror'] as const),
  ...(['http-proxy', 'https-proxy', 'no-proxy', 'dns', 'dns-search', 'dns-opt'] as const),
  ...(['default-ulimit', 'default-shm-size', 'default-ipc-mode', 'default-cgroupns-mode'] as const),
  ...(['default-stop-timeout', 'init', 'no-new-privileges', 'seccomp-profile'] as const),
  ...(['host-gateway-ip', 'default-address-pool', 'default-network-opt'] as const),
  ...(['mtu', 'ip', 'icc', 'ip-forward-no-drop'] as const),
  // The default is valid only once its runtime has been added.
  ...(['add-runtime', 'default-runtime'] as const),
];

/** The options that two daemons on one machine can have alike. */
export const adoptableOptions: readonly OptionName[] = [...logOptions, ...singleOptions];

const firstWord = (item: string): string => item.split('=', 1).join();

/** Lists that add up, and what makes two of their items the same option. */
const identities: Readonly<Partial<Record<OptionName, (item: string) => string>>> = {
  label: firstWord,
  'log-opt': firstWord,
  'add-runtime': firstWord,
  'default-ulimit': firstWord,
  'default-network-opt': (item) => item.split('=', 2).join(),
  'insecure-registry': (item) => item,
  'registry-mirror': (item) => item,
};

export interface OwnOptions {
  readonly file: Values;
  /** Set on the command line or in the environment, so the file must not have them. */
  readonly fixed: Values;
  /** Why the daemon would not start with these values. */
  problemsOf(values: Values): readonly string[];
}

export interface Adoption {
  /** The options to write to the file. */
  readonly changes: Values;
  readonly left: readonly LeftOption[];
}

const itemsOf = (value: Value | undefined): readonly string[] =>
  typeof value === 'object' ? value : [];

/** Returns the operator's value with what Docker's adds to it, and whether the two contradict. */
function combine(
  name: OptionName,
  own: Value | undefined,
  wanted: Value,
): { readonly value: Value; readonly hasConflict: boolean } {
  const identityOf = identities[name];
  if (own === undefined) return { value: wanted, hasConflict: false };
  if (identityOf === undefined) return { value: own, hasConflict: !isDeepStrictEqual(own, wanted) };
  const taken = new Set(itemsOf(own).map(identityOf));
  const value = [
    ...itemsOf(own),
    ...itemsOf(wanted).filter((item) => !taken.has(identityOf(item))),
  ];
  return { value, hasConflict: itemsOf(wanted).some((item) => !value.includes(item)) };
}

function adoptOption(name: OptionName, wanted: Value | undefined, own: OwnOptions): Adoption {
  if (wanted === undefined) return { changes: {}, left: [] };
  const key = keyOf(name);
  const current = own.fixed[name] ?? own.file[name];
  const { value, hasConflict } = combine(name, current, wanted);
  const isNew = !isDeepStrictEqual(value, current);
  if (name in own.fixed) {
    const reason = 'shoald has another value on its command line or in its environment';
    return { changes: {}, left: isNew || hasConflict ? [{ key, reason }] : [] };
  }
  const reason = 'the config file of shoald has another value';
  return { changes: isNew ? { [name]: value } : {}, left: hasConflict ? [{ key, reason }] : [] };
}

/** A driver and its options are only valid together. */
function adoptLog(wanted: Values, own: OwnOptions): Adoption {
  const usual = builtInDefaults.log.name;
  const driver = wanted['log-driver'] ?? usual;
  const current = { ...own.file, ...own.fixed };
  const isUnset = logOptions.every((name) => current[name] === undefined);
  if (driver === usual && wanted['log-opt'] === undefined) return { changes: {}, left: [] };
  if (!isUnset && (current['log-driver'] ?? usual) !== driver) {
    return { changes: {}, left: [{ key: 'log-driver', reason: 'shoald has another log driver' }] };
  }
  const { changes, left } = adoptOption('log-opt', wanted['log-opt'], own);
  const named = definedFields({ 'log-driver': isUnset ? wanted['log-driver'] : undefined });
  return { changes: { ...named, ...changes }, left };
}

/** Keeps all that the operator has set, and leaves out what would keep the daemon from starting. */
export function adopt(wanted: Values, own: OwnOptions): Adoption {
  const changes: Values = {};
  const left: LeftOption[] = [];
  const isValid = (name: OptionName, values: Values): boolean => {
    const [reason] = own.problemsOf(values);
    if (reason !== undefined) left.push({ key: keyOf(name), reason });
    return reason === undefined;
  };
  const add = (name: OptionName, next: Adoption): void => {
    left.push(...next.left);
    const all = { ...own.fixed, ...own.file, ...changes, ...next.changes };
    if (Object.keys(next.changes).length > 0 && isValid(name, all)) {
      Object.assign(changes, next.changes);
    }
  };
  add('log-driver', adoptLog(wanted, own));
  for (const name of singleOptions) {
    const value = wanted[name];
    if (typeof value !== 'object') add(name, adoptOption(name, value, own));
    else {
      const usable = value.filter((item) => isValid(name, { [name]: [item] }));
      if (usable.length > 0) add(name, adoptOption(name, usable, own));
    }
  }
  return { changes, left };
}
