/**
 * Decides which records change when an image gets a name. A record is named by a tag, by
 * `repository@digest` or, if the image has no other record, by the image's id. Naming never loses
 * an image: one whose tag moves stays until it is removed or pruned. Pure.
 */

import { repositoryOf } from './match.ts';
import type { ImageInfo } from './types.ts';

export interface NamedRecord extends Pick<ImageInfo, 'name' | 'digest' | 'configDigest'> {
  readonly targetDigest: string;
}

/** The steps in their order. After a crash between them, an image has one record too many. */
export interface NamingPlan<T> {
  /** A new record for the image that has the name now. */
  readonly keep: T | undefined;
  /** False for a record by id if the image has a record already. */
  readonly writes: boolean;
  /** Whether to delete the record by id, because the image now has a name. */
  readonly dropsId: boolean;
}

/** Services are pinned to a manifest, so it stays even if the image has another one. */
function keptRecord<T extends NamedRecord>(
  old: T,
  records: readonly T[],
  newId: string,
): T | undefined {
  const { configDigest: id, targetDigest, digest } = old;
  const others = records.filter((record) => record !== old && record.configDigest === id);
  if (others.some((record) => record.targetDigest === targetDigest)) return undefined;
  const isNameless = digest === '' && others.length === 0 && id !== newId;
  return { ...old, name: isNameless ? id : `${repositoryOf(old.name)}@${targetDigest}` };
}

export function planNaming<T extends NamedRecord>(
  records: readonly T[],
  { name, configDigest: id, targetDigest }: Omit<NamedRecord, 'digest'>,
): NamingPlan<T> {
  if (name === id) {
    const writes = !records.some(({ configDigest }) => configDigest === id);
    return { keep: undefined, writes, dropsId: false };
  }
  const old = records.find(
    (record) => record.name === name && record.targetDigest !== targetDigest,
  );
  return {
    keep: old === undefined ? undefined : keptRecord(old, records, id),
    writes: true,
    dropsId: records.some((record) => record.name === id),
  };
}
