/** Reads settings from labels. */
import { explain, isShoalError, type ShoalError } from '#lib/errors';
import type { ServiceSpec } from '#proto/gen/swarm';
import { invalid } from '../base/validate.ts';
import type { Carrier, Labels, Setting } from './table.ts';
import { entriesOf } from './values.ts';

export function labelsPath(object?: string): string {
  if (object === 'mount') return 'VolumeOptions.Labels';
  return object === 'container' ? 'TaskTemplate.ContainerSpec.Labels' : 'Labels';
}

/** An `invalid_argument` error with the path of the label. */
export function invalidLabel(name: string, reason: string, carrier?: Carrier): ShoalError {
  return invalid(`${labelsPath(carrier)}.${name}`, reason);
}

/** Adds the path of the label to the errors of `parse`. */
export function parseLabel<T>(name: string, parse: () => T, carrier?: Carrier): T {
  try {
    return parse();
  } catch (error) {
    throw invalidLabel(name, explain(error), carrier);
  }
}

type Value<S extends Setting> =
  ReturnType<S['type']['parse']> | (S extends { initial: string } ? never : undefined);

/** Returns the value of a setting, or its default. Throws `invalid_argument` with the label. */
export function read<S extends Setting>(
  labels: Labels | undefined,
  { name, type, initial, needs, on }: S,
  carrier: Carrier = on[0],
): Value<S> {
  const given = labels?.[name];
  if (given !== undefined && needs !== undefined) {
    const [other = '', wanted] = needs.split('=');
    if (labels?.[other] === undefined || (wanted !== undefined && labels[other] !== wanted)) {
      throw invalidLabel(name, `it has no effect without the label ${needs}`, carrier);
    }
  }
  const text = given ?? initial;
  const parse = (): unknown => (text === undefined ? undefined : type.parse(text));
  return parseLabel(name, parse, carrier) as Value<S>;
}

/**
 * Like `read`, but accepts any text, because older managers store any label. A list loses its
 * invalid entries, and another invalid value counts as `ifInvalid` or the default.
 */
export function readStored<S extends Setting>(
  labels: Labels | undefined,
  { name, type, initial, ifInvalid = initial }: S,
): Value<S> {
  const parse = (text: string | undefined): unknown => {
    try {
      return text === undefined ? undefined : type.parse(text);
    } catch {
      return ifInvalid === undefined ? undefined : type.parse(ifInvalid);
    }
  };
  const text = labels?.[name] ?? initial;
  if (type.separator === undefined) return parse(text) as Value<S>;
  return entriesOf(text, type.separator).flatMap((entry) => parse(entry) ?? []) as Value<S>;
}

/**
 * Adapts a parser to stored objects, which are immutable: it runs once for each. Older managers
 * store any label, so settings may be invalid. They then count as absent: their feature is off.
 */
export function forStored<K extends object, T>(
  parse: (object: K) => T | undefined,
): (object: K | undefined) => T | undefined {
  const cache = new WeakMap<K, T | undefined>();
  return (object) => {
    if (object === undefined) return undefined;
    try {
      if (!cache.has(object)) cache.set(object, parse(object));
    } catch (error) {
      if (!isShoalError(error)) throw error;
      cache.set(object, undefined);
    }
    return cache.get(object);
  };
}

/**
 * Like `forStored`, for a feature that is off without the label of `setting`. Most services lack
 * that label. They get no entry in the cache, which the garbage collector would have to visit.
 */
export function forStoredWith<T>(
  { name }: Setting,
  parse: (spec: ServiceSpec) => T | undefined,
): (spec: ServiceSpec | undefined) => T | undefined {
  const stored = forStored(parse);
  return (spec) => (spec?.annotations?.labels[name] === undefined ? undefined : stored(spec));
}
