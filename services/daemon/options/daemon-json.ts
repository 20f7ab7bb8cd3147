/** Converts the text of a daemon.json to the values of options, and judges its other keys. Pure. */

import { isShoalError, type ShoalError } from '#lib/errors';
import { type Fields, isObject } from '#lib/objects';
import { jsonProblem } from '#lib/text/json-problem';
import { nearestWord } from '#lib/text/nearest-word';
import { parsePairs } from '#lib/text/units';
import { parseUlimit } from '#services/shared/parse/ulimit';
import { helperRuleTexts, parseHelperRule } from './credential-helpers.ts';
import { type GivenOptions, unusable } from './option-reader.ts';
import { isOptionName, type OptionName, options, type Values } from './options.ts';
import { otherKeys } from './other-keys.ts';
import { runtimeEntry, runtimeItems } from './runtimes.ts';

export interface ConfigFile extends Required<GivenOptions> {
  /** Why each ignored key does not matter, by key. */
  readonly ignored: Readonly<Record<string, string>>;
}

export type Value = NonNullable<Values[OptionName]>;
type Ignore = (key: string, reason: string) => void;
type Convert = (value: unknown, ignore: Ignore) => Value;
type Entry = readonly [key: string, value: unknown];

/** Options whose key in the file is their plural. */
const plurals: ReadonlyMap<string, OptionName> = new Map([
  ['hosts', 'host'],
  ['labels', 'label'],
  ['tls-sans', 'tls-san'],
  ['insecure-registries', 'insecure-registry'],
  ['registry-mirrors', 'registry-mirror'],
  ['registry-credential-helpers', 'registry-credential-helper'],
  ['node-generic-resources', 'node-generic-resource'],
  ['runtimes', 'add-runtime'],
  ['log-opts', 'log-opt'],
  ['default-ulimits', 'default-ulimit'],
  ['dns-opts', 'dns-opt'],
  ['host-gateway-ips', 'host-gateway-ip'],
  ['default-address-pools', 'default-address-pool'],
  ['default-network-opts', 'default-network-opt'],
]);
const commandLineOnly: readonly string[] = ['config-file', 'validate', 'help', 'version'];
const proxyKeys: readonly string[] = ['http-proxy', 'https-proxy', 'no-proxy'];

/** All keys in their usual spelling. */
export const knownKeys: readonly string[] = [
  ...plurals.keys(),
  ...Object.keys(options).filter(
    (name) => ![...plurals.values(), ...commandLineOnly, ...proxyKeys].includes(name),
  ),
  'proxies',
  ...Object.keys(otherKeys),
];

const isScalar = (value: unknown): boolean =>
  ['string', 'number', 'boolean'].includes(typeof value);

function number(value: unknown): string {
  if (typeof value === 'number') return String(value);
  throw unusable('must be a number');
}

function texts(value: unknown): readonly string[] {
  if (Array.isArray(value) && value.every((item) => typeof item === 'string')) return value;
  throw unusable('must be a list of strings');
}

function entriesOf(value: unknown, example: string): Entry[] {
  if (isObject(value)) return Object.entries(value);
  throw unusable(`must be like ${example}`);
}

/** Converts an object to `key=value` texts. */
function pairs(value: unknown, example: string): string[] {
  const entries = entriesOf(value, example);
  if (entries.every(([, item]) => isScalar(item))) return entries.map((entry) => entry.join('='));
  throw unusable(`must be like ${example}`);
}

/** Reads an object whose field names may have any case, as Go reads it. */
function fields(value: unknown, names: readonly string[], example: string): Map<string, unknown> {
  const entries = entriesOf(value, example).map(([key, item]): Entry => [key.toLowerCase(), item]);
  if (entries.every(([key, item]) => names.includes(key) && isScalar(item)))
    return new Map(entries);
  throw unusable(`must be like ${example}`);
}

function ulimits(value: unknown): string[] {
  const example = '{"nofile": {"Name": "nofile", "Soft": 1024, "Hard": 4096}}';
  return entriesOf(value, example).map(([key, item]) => {
    const limit = fields(item, ['name', 'soft', 'hard'], example);
    return `${limit.get('name') || key}=${limit.get('soft') ?? 0}:${limit.get('hard') ?? 0}`;
  });
}

function pools(value: unknown): string[] {
  const example = '[{"base": "10.10.0.0/16", "size": 24}]';
  if (!Array.isArray(value)) throw unusable(`must be like ${example}`);
  return value.map((item) =>
    [...fields(item, ['base', 'size'], example)].map((field) => field.join('=')).join(','),
  );
}

function networkOptions(value: unknown): string[] {
  const example = '{"bridge": {"com.docker.network.driver.mtu": "1400"}}';
  return entriesOf(value, example).flatMap(([driver, item]) =>
    pairs(item, example).map((pair) => `${driver}=${pair}`),
  );
}

/** Options whose form in the file differs from their form on the command line. */
const converters: Readonly<Partial<Record<OptionName, Convert>>> = {
  'shutdown-timeout': number,
  'prune-threshold': number,
  'nats-replicas': number,
  'default-stop-timeout': number,
  mtu: number,
  'default-shm-size': (value) => (typeof value === 'string' ? value : number(value)),
  'host-gateway-ip': (value) => (typeof value === 'string' ? [value] : texts(value)),
  'log-opt': (value) => pairs(value, '{"max-size": "10m", "max-file": "3"}'),
  'registry-credential-helper': helperRuleTexts,
  'add-runtime': runtimeItems,
  'default-ulimit': ulimits,
  'default-address-pool': pools,
  'default-network-opt': networkOptions,
};

function optionValue(name: OptionName, value: unknown, ignore: Ignore): Value {
  const convert = converters[name];
  if (convert !== undefined) return convert(value, ignore);
  const option: { type: string; multiple?: boolean } = options[name];
  if (option.multiple === true) return texts(value);
  if (typeof value === option.type) return value as Value;
  throw unusable(`must be ${option.type === 'boolean' ? 'true or false' : 'a string'}`);
}

/** As for dockerd, an empty value means that the key is not set. */
function isEmpty(value: unknown): boolean {
  return value === '' || (typeof value === 'object' && Object.keys(value ?? {}).length === 0);
}

function unknownKey(key: string): ShoalError {
  if (proxyKeys.includes(key)) return unusable('belongs in "proxies"');
  const nearest = nearestWord(key, knownKeys);
  return unusable(`unknown option: ${nearest ? `did you mean "${nearest}"?` : 'remove it'}`);
}

/** Throws `invalid_argument` unless the text is a JSON object or empty. */
export function parseObject(text: string, path: string): Fields {
  let json: unknown;
  try {
    json = JSON.parse(text.trim() === '' ? '{}' : text);
  } catch (cause) {
    // The cause stays out of the error: it quotes the file, which may hold a proxy's password.
    const problem = jsonProblem(cause as SyntaxError).replace(
      / at position (\d+).*/,
      (_, position) => ` on line ${text.slice(0, Number(position)).split('\n').length}`,
    );
    const rule = 'JSON has no comments, and no comma after the last item';
    throw unusable(`config file ${path} is not JSON: ${problem} (${rule})`);
  }
  if (isObject(json)) return json;
  throw unusable(`config file ${path} must hold a JSON object`);
}

/** The options that one key sets. Proxies are in an object of their own. */
function optionsOf(
  key: string,
  value: unknown,
  ignore: Ignore,
): readonly (readonly [OptionName, Value])[] {
  if (key === 'proxies') {
    const inner = Object.entries(isObject(value) ? value : { '': '' });
    const given = inner.filter(([, item]) => item !== null);
    return given.map(([name, item]) => {
      if (isOptionName(name) && proxyKeys.includes(name))
        return [name, optionValue(name, item, ignore)];
      throw unusable(`must be an object with ${proxyKeys.join(', ')}`);
    });
  }
  const name = plurals.get(key) ?? key;
  if (!isOptionName(name) || [...commandLineOnly, ...proxyKeys].includes(name)) {
    throw unknownKey(key);
  }
  return isEmpty(value) ? [] : [[name, optionValue(name, value, ignore)]];
}

/** Throws `invalid_argument` unless the text is a JSON object or empty. Other problems are returned. */
export function parseConfigFile(text: string, path: string): ConfigFile {
  return configOf(parseObject(text, path), path);
}

export function configOf(json: Fields, path: string): ConfigFile {
  const values: Values = {};
  const keys: Partial<Record<OptionName, string>> = {};
  const ignored: Record<string, string> = {};
  const ignore: Ignore = (key, reason) => {
    ignored[key] = reason;
  };
  const problems: string[] = [];
  for (const [key, value] of Object.entries(json)) {
    const rule = Object.hasOwn(otherKeys, key) ? otherKeys[key] : undefined;
    if (isEmpty(value) && knownKeys.includes(key)) continue;
    try {
      const verdict = rule?.(value);
      if (verdict?.kind === 'refused') throw unusable(verdict.reason);
      if (verdict !== undefined) ignore(key, verdict.reason);
      for (const [name, converted] of verdict === undefined ? optionsOf(key, value, ignore) : []) {
        if (name in values) throw unusable(`is also set as "${keys[name]}": keep one of them`);
        values[name] = converted;
        keys[name] = key === 'proxies' ? name : key;
      }
    } catch (error) {
      if (!isShoalError(error)) throw error;
      problems.push(`${JSON.stringify(key)}: ${error.message}`);
    }
  }
  return { values, keys, ignored, problems, path };
}

/** The usual key of an option in the file. */
export function keyOf(name: OptionName): string {
  return [...plurals].find(([, option]) => option === name)?.[0] ?? name;
}

/** The reverse of `converters`, for valid values. */
function fileValueOf(name: OptionName, value: Value): unknown {
  if (typeof value !== 'object') return converters[name] === number ? Number(value) : value;
  if (name === 'log-opt') return parsePairs(value);
  if (name === 'add-runtime') return Object.fromEntries(value.map(runtimeEntry));
  if (name === 'registry-credential-helper') return value.map(parseHelperRule);
  if (name === 'default-ulimit') {
    return Object.fromEntries(value.map(parseUlimit).map((limit) => [limit.Name, limit]));
  }
  if (name === 'default-address-pool') {
    const all = value.map((pool) => parsePairs(pool.toLowerCase().split(',')));
    return all.map(({ base, size }) => ({ base, size: Number(size) }));
  }
  if (name !== 'default-network-opt') return value;
  const drivers = new Map<string, object>();
  for (const item of value) {
    const [driver = '', ...pair] = item.split('=');
    drivers.set(driver, { ...drivers.get(driver), ...parsePairs([pair.join('=')]) });
  }
  return Object.fromEntries(drivers);
}

/** Returns the content of a file with these options set. An option keeps the key that it has. */
export function withOptions(json: Fields, values: Values): Fields {
  const { keys } = configOf(json, '');
  const result: Record<string, unknown> = { ...json };
  for (const [name, value] of Object.entries(values)) {
    if (!isOptionName(name)) continue;
    if (!proxyKeys.includes(name)) result[keys[name] ?? keyOf(name)] = fileValueOf(name, value);
    else result.proxies = { ...(isObject(result.proxies) && result.proxies), [name]: value };
  }
  return result;
}

/**
 * Merges both sources. An option in both is a problem, as for dockerd. Only sockets add up, because
 * the systemd unit always names its own.
 */
export function mergeOptions(commandLine: Values, file: ConfigFile): GivenOptions {
  const conflicts = Object.keys(file.values)
    .filter(isOptionName)
    .filter((name) => name !== 'host' && name in commandLine)
    .map((name) => `"${file.keys[name]}": is also set by --${name}: keep one of them`);
  const host = [...new Set([commandLine.host ?? [], file.values.host ?? []].flat().map(String))];
  return {
    ...file,
    values: { ...commandLine, ...file.values, host },
    problems: [...file.problems, ...conflicts],
  };
}
