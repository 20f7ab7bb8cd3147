/** Adds ids to the secrets and configs of a service, which users name and the daemon finds by id. */

import type { DataJson } from '#services/api-types/cluster';
import type { ServiceSpecJson } from '#services/api-types/specs';
import type { Client } from '#services/client/client';
import type { ReferenceKind } from '../../../parse/reference.ts';
import { dataReferences, withDataIds } from '../secret/references.ts';

/** Returns the ids of the objects with these names. Throws for an unknown name. */
async function findIds(
  client: Client,
  kind: ReferenceKind,
  names: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  if (names.length === 0) return new Map();
  // The filter matches longer names, too.
  const filters = names.map((name) => `name=${name}`);
  const found = await client.list<DataJson>(`/${kind}s`, filters);
  const ids = new Map(found.map(({ ID, Spec }) => [Spec.Name, ID]));
  const unknown = names.find((name) => !ids.has(name));
  if (unknown !== undefined) throw new Error(`${kind} not found: ${unknown}`);
  return ids;
}

/** Keeps references that have an id: the object may have been replaced under the same name. */
export async function withReferenceIds(
  client: Client,
  spec: ServiceSpecJson,
): Promise<ServiceSpecJson> {
  const missing = dataReferences(spec).filter(({ id }) => id === '');
  const namesOf = (kind: ReferenceKind): string[] =>
    missing.filter((reference) => reference.kind === kind).map(({ name }) => name);
  const ids = {
    secret: await findIds(client, 'secret', namesOf('secret')),
    config: await findIds(client, 'config', namesOf('config')),
  };
  return withDataIds(spec, ({ kind, id, name }) => id || (ids[kind].get(name) ?? ''));
}
