/**
 * Readers turn nodes into checked values. A reader refuses what does not fit, with the place in the
 * file.
 */

import { own } from '#lib/objects';
import { ignore } from './findings.ts';
import { errorAt, isList, isMap, type Node, noMapping, parsedAt } from './node.ts';
import { readEach, refusedKey, unknownKey } from './wrong-keys.ts';

export type Reader<T> = (node: Node) => T;

export const text: Reader<string> = (node) => {
  if (node.value === null) return '';
  if (typeof node.value === 'string') return node.value;
  throw errorAt(node, 'must be a text');
};

const switches: ReadonlyMap<string, boolean> = new Map([
  ...['true', 'yes', 'on', 'y'].map((word) => [word, true] as const),
  ...['false', 'no', 'off', 'n'].map((word) => [word, false] as const),
]);

export const flag: Reader<boolean> = (node) => {
  const value = switches.get(text(node).toLowerCase());
  if (value === undefined) throw errorAt(node, `must be true or false, not "${text(node)}"`);
  return value;
};

const wholeNumber = /^([+-]?)(\d+|0o[0-7]+|0x[\da-f]+|0b[01]+)$/i;

/** A number of YAML. Without quotes, a zero in front means octal, as in `mode: 0440`. */
export const integer: Reader<number> = (node) => {
  const given = text(node);
  const [, sign, digits = ''] = wholeNumber.exec(given.replace(/(?<=\d)_/g, '')) ?? [];
  const isOctal = node.isQuoted !== true && /^0[0-7]+$/.test(digits);
  const value = isOctal ? Number.parseInt(digits, 8) : Number(digits);
  if (sign === undefined || !Number.isSafeInteger(value)) {
    throw errorAt(node, `must be a whole number, not "${given}"`);
  }
  return sign === '-' ? 0 - value : value;
};

export const count: Reader<number> = (node) => {
  const value = integer(node);
  if (value < 0) throw errorAt(node, `must not be negative: ${value}`);
  return value;
};

/** Reads a text with a parser that throws for wrong ones. */
export function parsed<T>(parse: (text: string) => T): Reader<T> {
  return (node) => {
    const given = text(node);
    return parsedAt(node, () => parse(given));
  };
}

/** Accepts the words in any letter case. */
export function oneOf<T extends string>(...words: readonly T[]): Reader<T> {
  return (node) => {
    const given = text(node);
    const word = words.find((candidate) => candidate === given.toLowerCase());
    if (word !== undefined) return word;
    throw errorAt(node, `must be ${words.join(' or ')}, not "${given}"`);
  };
}

export function list<T>(item: Reader<T>): Reader<T[]> {
  return (node) => {
    if (node.value === null) return [];
    if (isList(node.value)) return readEach(node.value, item);
    throw errorAt(node, 'must be a list');
  };
}

/** Leaves out each item whose target a later one has, too, with a warning. */
export function lastByTarget(items: readonly Node[], targetOf: (item: Node) => string): Node[] {
  const byTarget = new Map<string, Node>();
  for (const item of items) {
    const earlier = byTarget.get(targetOf(item));
    if (earlier !== undefined) ignore(earlier, 'a later entry has the same target');
    byTarget.set(targetOf(item), item);
  }
  return [...byTarget.values()];
}

export function listByTarget<T>(targetOf: (item: Node) => string, read: Reader<T>): Reader<T[]> {
  return (node) => readEach(lastByTarget(list((item) => item)(node), targetOf), read);
}

export const texts = list(text);

export const textOrTexts: Reader<string[]> = (node) =>
  typeof node.value === 'string' ? [node.value] : texts(node);

/** A mapping with free keys. */
export function table<T>(item: Reader<T>): Reader<Record<string, T>> {
  return (node) => {
    if (node.value === null) return {};
    if (!isMap(node.value)) throw noMapping(node);
    return Object.fromEntries(readEach(node.value, ([key, value]) => [key, item(value)]));
  };
}

/** Reads a mapping, or a list of `KEY=VALUE`. A key without a value has a node with null. */
export function pairNodes(node: Node): ReadonlyMap<string, Node> {
  if (node.value === null) return new Map();
  if (isMap(node.value)) return node.value;
  if (!isList(node.value)) throw noMapping(node);
  return new Map(
    node.value.map((item): [string, Node] => {
      const given = text(item);
      const at = given.indexOf('=');
      if (at === -1) return [given, { ...item, value: null }];
      return [given.slice(0, at), { ...item, value: given.slice(at + 1) }];
    }),
  );
}

/** A mapping, or a list of `KEY=VALUE`. `bare` is the value of a key without one. */
export function pairs<T>(bare: T): Reader<Record<string, string | T>> {
  return (node) =>
    Object.fromEntries(
      [...pairNodes(node)].map(([key, item]) => [key, item.value === null ? bare : text(item)]),
    );
}

type Fields = Readonly<Record<string, Reader<unknown>>>;
export type Shape<F extends Fields> = { [K in keyof F]?: ReturnType<F[K]> };

export interface ShapeOptions {
  /** Keys that the file may have, but that do nothing in a swarm; named in a warning. */
  readonly ignored?: readonly string[];
  /** Keys that cannot be ignored without harm, each with what to do instead. */
  readonly refused?: Readonly<Record<string, string>>;
}

/** A mapping with known keys. Keys without a value count as absent, `x-` keys are skipped. */
export function shape<F extends Fields>(fields: F, options: ShapeOptions = {}): Reader<Shape<F>> {
  const { ignored = [], refused = {} } = options;
  const readField = (key: string, node: Node): unknown => {
    const read = own(fields, key);
    if (read !== undefined) return node.value === null ? undefined : read(node);
    if (key.startsWith('x-')) return undefined;
    if (ignored.includes(key)) {
      node.source.ignored.add(key);
      return undefined;
    }
    const advice = own(refused, key);
    if (advice !== undefined) throw refusedKey(node, advice);
    throw unknownKey(node, key, [...Object.keys(fields), ...ignored]);
  };
  return (node) => {
    if (node.value === null) return {};
    if (!isMap(node.value)) throw noMapping(node);
    const entries = readEach(node.value, ([key, value]) => [key, readField(key, value)]);
    return Object.fromEntries(entries.filter(([, value]) => value !== undefined)) as Shape<F>;
  };
}
