/**
 * Remembers what Docker last said about each object. Only what has changed in Docker since then is
 * brought in, so a change or a removal in Shoal stays.
 */
import { createHash } from 'node:crypto';
import { isObject } from '#lib/objects';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { vniOption } from '#model/network/network';
import { StoredKind } from '#model/stored/stored-kind';
import {
  type Cluster,
  type Config,
  type Network,
  type Node,
  type Secret,
  TakeoverOrigin,
} from '#proto/gen/swarm';

/** The key is the id of Docker's object. These are random, so they are unique across the tables. */
export const origins = new StoredKind('shoal.takeover-origin', TakeoverOrigin);

/** Empty for an object that does not come from Docker. */
export function originOf(view: ReadTx, objectId: string): TakeoverOrigin {
  return origins.get(view, objectId) ?? TakeoverOrigin.create();
}

/** Removes an origin that is empty. */
export function putOrigin(tx: WriteTx, objectId: string, origin: Partial<TakeoverOrigin>): void {
  const whole = TakeoverOrigin.create(origin);
  origins.put(tx, objectId, TakeoverOrigin.encode(whole).length === 0 ? undefined : whole);
}

/** Docker stores maps in any order. */
function digestOf(value: unknown): string {
  const text = JSON.stringify(value, (_key, part: unknown) =>
    isObject(part) ? Object.entries(part).sort(([a], [b]) => (a < b ? -1 : 1)) : part,
  );
  return createHash('sha256').update(text).digest('base64url');
}

/** Only the labels of a secret or config can change. */
export function dataOrigin({ spec }: Secret | Config): TakeoverOrigin {
  return TakeoverOrigin.create({ digest: digestOf(spec?.annotations?.labels ?? {}) });
}

/** Leaves the VNI out, because Shoal may have given the network another one. */
export function networkOrigin({ spec, ipam }: Network): TakeoverOrigin {
  const options = { ...spec?.driverConfig?.options, [vniOption]: '' };
  const driverConfig = { ...spec?.driverConfig, options };
  return TakeoverOrigin.create({ digest: digestOf([{ ...spec, driverConfig }, ipam]) });
}

export function nodeOrigin({ spec }: Node): TakeoverOrigin {
  return TakeoverOrigin.create({ digest: digestOf(spec ?? {}), nodeSpec: spec });
}

export function clusterOrigin({ rootCa }: Cluster, dockerVersion: number): TakeoverOrigin {
  return TakeoverOrigin.create({ digest: digestOf(rootCa?.joinTokens ?? {}), dockerVersion });
}
