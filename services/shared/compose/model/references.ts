/** Reads `secrets` and `configs` of a service. */
import { posix } from 'node:path';
import { variableName } from '#model/settings/types/container';
import { entryOf, errorAt, isMap, type Node } from '../document/node.ts';
import { listByTarget, type Reader, shape, text } from '../document/readers.ts';
import { fileMode } from './quantities.ts';

const variable: Reader<string> = (node) => {
  if (variableName.test(text(node))) return text(node);
  throw errorAt(node, 'must be the name of a variable, such as DB_PASSWORD');
};

const fileKeys = { source: text, target: text, uid: text, gid: text, mode: fileMode };
const secretForm = shape({ ...fileKeys, env: variable });

export type Reference = ReturnType<typeof secretForm>;

function referenceIn(longForm: Reader<Reference>): Reader<Reference> {
  return (node) => {
    if (!isMap(node.value)) return { source: text(node) };
    const long = longForm(node);
    if (long.source === undefined) throw errorAt(node, 'has no source');
    return long;
  };
}

export const reference: Reader<Reference> = referenceIn(shape(fileKeys));

/** Where a target starts that is not absolute. */
const directories = { secrets: '/run/secrets', configs: '/' } as const;

export type ReferenceKind = keyof typeof directories;

export function referenceSource(item: Node): string {
  return String((isMap(item.value) ? entryOf(item, 'source') : item)?.value ?? '');
}

/** Returns the whole path of the file in the container. */
export function referenceKey(kind: ReferenceKind): (item: Node) => string {
  return (item) => {
    const target = String(entryOf(item, 'target')?.value ?? '');
    return posix.resolve(directories[kind], target || referenceSource(item));
  };
}

export function references(kind: ReferenceKind): Reader<Reference[]> {
  return listByTarget(referenceKey(kind), kind === 'secrets' ? referenceIn(secretForm) : reference);
}
