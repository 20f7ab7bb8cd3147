/** The fields that all objects of the cluster share: id, version and times. */

import { rfc3339 } from '#model/base/time';
import type { Timestamp } from '#proto/gen/google';
import type { Meta } from '#proto/gen/swarm';

export function metaJson(meta: Meta | undefined) {
  return {
    Version: ifSet('Index', meta?.version?.index),
    CreatedAt: rfc3339(meta?.createdAt),
    UpdatedAt: rfc3339(meta?.updatedAt),
  };
}

/** The property, or nothing if the value is empty: Go's omitempty. */
export function ifSet<K extends string, V>(
  key: K,
  value: V | undefined,
): { readonly [P in K]?: V } {
  const empty = value === undefined || value === '' || value === 0 || value === false;
  return (empty ? {} : { [key]: value }) as { readonly [P in K]?: V };
}

export function timeIfSet<K extends string>(key: K, time: Timestamp | undefined) {
  return ifSet(key, time && rfc3339(time));
}
