/**
 * Versions of secrets and configs. The data of an object never changes, so new data makes a new
 * object, which takes the name. The replaced one keeps its id and becomes `NAME.v1`, `NAME.v2`, ….
 */
import { sha256Hex } from '#lib/sha256';
import type { Annotations } from '#proto/gen/swarm';
import { dataNameLengthMax } from '../base/limits.ts';
import { carriedPathLabel } from '../files/carried.ts';
import { type Labels, settings } from '../settings/table.ts';
import { hasVariables } from './decrypted.ts';

interface Named {
  readonly spec?: { readonly annotations: Annotations | undefined } | undefined;
}

/** The name of the object before it was replaced; undefined if it was not. */
export function replacedName({ spec }: Named): string | undefined {
  return spec?.annotations?.labels[settings.versionOf.name];
}

/**
 * Whether a reference with this name fits the object. Services that have not been updated refer to a
 * replaced object by its old name.
 */
export function answersTo(object: Named, name: string): boolean {
  return object.spec?.annotations?.name === name || replacedName(object) === name;
}

/** Whether a deployment has made the secret from its files, so that it goes with the spec that uses it. */
export function isPartOfDeployment(labels: Labels | undefined): boolean {
  return labels?.[carriedPathLabel] !== undefined || hasVariables(labels);
}

const hashChars = 12;

/** Shortens a name that a secret or a config cannot have. */
export function dataName(name: string): string {
  if (name.length <= dataNameLengthMax) return name;
  return `${name.slice(0, dataNameLengthMax - hashChars - 1)}-${sha256Hex(name).slice(0, hashChars)}`;
}

/** Shortens names that would exceed the limit. */
export function versionName(name: string, version: number): string {
  const suffix = `.v${version}`;
  return `${name.slice(0, dataNameLengthMax - suffix.length)}${suffix}`;
}

/** Returns the number in a name made by `versionName`. */
export function versionNumber(name: string): number {
  return Number(/\.v([1-9]\d*)$/.exec(name)?.[1] ?? 0);
}
