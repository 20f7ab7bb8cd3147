/** Finds the ids of a service's secrets, configs and networks, which users know by name. */

import type { DataJson } from '#services/shared/api-types/cluster';
import type { NetworkJson } from '#services/shared/api-types/node';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { type Api, path } from '#services/shared/client/api';
import type { ReferenceKind } from '#services/shared/parse/reference';
import { dataReferences, withDataIds } from './references.ts';

/** Returns the ids of the objects with these names. Throws for an unknown name. */
async function findIds(
  client: Api,
  kind: ReferenceKind,
  names: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  if (names.length === 0) return new Map();
  // The filter matches longer names, too.
  const filters = names.map((name) => `name=${name}`);
  const found = await client.listBriefly<DataJson>(`/${kind}s`, filters);
  const ids = new Map(found.map(({ ID, Spec }) => [Spec.Name, ID]));
  const unknown = names.find((name) => !ids.has(name));
  if (unknown !== undefined) throw new Error(`${kind} not found: ${unknown}`);
  return ids;
}

/** Keeps references that have an id: the object may have been replaced under the same name. */
export async function withReferenceIds(
  client: Api,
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

/** If there is no such network, the spec may still contain the name itself. */
export async function networkIdOrName(client: Api, name: string): Promise<string> {
  return (await client.find<NetworkJson>(path`/networks/${name}`, { scope: 'swarm' }))?.Id ?? name;
}
