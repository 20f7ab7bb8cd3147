/** Compares a stored service spec with a new one, so that deploying again updates only what differs. */
import { isDeepStrictEqual } from 'node:util';
import type { ServiceSpecJson } from '../json.ts';

/** Fields in which 0 differs from an absent value. */
const meaningfulZeros = new Set([
  ...['Replicas', 'Parallelism', 'TotalCompletions', 'MaxConcurrent', 'Mode'],
  ...['StopGracePeriod', 'RestartPolicy.Delay'],
]);
/** Maps with free keys, in which an empty text is a value. */
const freeMaps = new Set(['Labels', 'Options', 'Sysctls', 'DriverOpts']);

/** Values that the daemon fills in: they equal an absent field. */
const defaults: Readonly<Record<string, string>> = {
  Isolation: 'default',
  Runtime: 'container',
  Mode: 'vip',
  FailureAction: 'pause',
  Order: 'stop-first',
  Condition: 'any',
};

function isNothing(parent: string, key: string, value: unknown): boolean {
  if (Object.hasOwn(defaults, key) && defaults[key] === value) return true;
  if (value === undefined || value === null || value === false || value === '') return true;
  if (value === 0) return !meaningfulZeros.has(key) && !meaningfulZeros.has(`${parent}.${key}`);
  return typeof value === 'object' && Object.keys(value).length === 0;
}

export function essential(value: unknown, key = ''): unknown {
  if (Array.isArray(value)) return value.map((item) => essential(item));
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value)
    .map(([name, item]) => [name, essential(item, name)] as const)
    .filter(([name, item]) => freeMaps.has(key) || !isNothing(key, name, item));
  return Object.fromEntries(entries);
}

/** Returns the mode with its numbers. A replicated service without a number has one replica. */
export function modeOf({ Mode = {} }: ServiceSpecJson): unknown {
  const { Replicated, ReplicatedJob, Global, GlobalJob } = Mode;
  if (Global !== undefined) return 'global';
  if (GlobalJob !== undefined) return 'global-job';
  return ReplicatedJob ?? Replicated?.Replicas ?? 1;
}

export function isSameService(a: ServiceSpecJson, b: ServiceSpecJson): boolean {
  const rest = (spec: ServiceSpecJson): unknown => essential({ ...spec, Mode: undefined });
  return isDeepStrictEqual(rest(a), rest(b)) && isDeepStrictEqual(modeOf(a), modeOf(b));
}
