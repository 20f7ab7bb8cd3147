/**
 * Decides which records change when an image gets a name. A record is named by a tag, by
 * `repository@digest` or, if the image has no other record, by the image's id. Naming never loses
 * an image: one whose tag moves stays until it is removed or pruned. Pure.
 */
import type { ImageInfo } from '../types.ts';
import { repositoryOf } from './match.ts';

export type NamedRecord = Pick<ImageInfo, 'name' | 'digest' | 'configDigest'>;

/** The steps in their order. After a crash between them, an image has one record too many. */
export interface NamingPlan<T> {
  /** A new record for the image that has the name now. */
  readonly keep: T | undefined;
  /** False for a record by id if the image has a record already. */
  readonly writes: boolean;
  /** Whether to delete the record by id, because the image now has a name. */
  readonly dropsId: boolean;
}

function keptRecord<T extends NamedRecord>(old: T, records: readonly T[]): T | undefined {
  const others = records.filter(
    (record) => record !== old && record.configDigest === old.configDigest,
  );
  if (old.digest === '') return others.length > 0 ? undefined : { ...old, name: old.configDigest };
  // Services find their image by its digest.
  if (others.some(({ digest }) => digest === old.digest)) return undefined;
  return { ...old, name: `${repositoryOf(old.name)}@${old.digest}` };
}

export function planNaming<T extends NamedRecord>(
  records: readonly T[],
  name: string,
  id: string,
): NamingPlan<T> {
  if (name === id) {
    const writes = !records.some(({ configDigest }) => configDigest === id);
    return { keep: undefined, writes, dropsId: false };
  }
  const old = records.find((record) => record.name === name && record.configDigest !== id);
  return {
    keep: old === undefined ? undefined : keptRecord(old, records),
    writes: true,
    dropsId: records.some((record) => record.name === id),
  };
}
