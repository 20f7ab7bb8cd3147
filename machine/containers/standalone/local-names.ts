/** The names that a standalone container knows without the managers: bridge networks and links. */
import type { NetworkTable } from '#proto/gen/shoal';
import type { Bridges } from '../../network/bridge/bridges.ts';
import { tableOf } from '../../network/bridge/endpoints.ts';
import type { LocalNames } from '../../network/resolver/types.ts';
import { defaultBridgeName, type Link, type StandaloneRecord } from './types.ts';

export interface LocalNamesDeps {
  readonly bridges: Pick<Bridges, 'networksOf'>;
  records(): readonly StandaloneRecord[];
  /** A container's address on the gateway network. */
  addressOf(id: string): string | undefined;
}

const defaultBridge = {
  id: defaultBridgeName,
  name: defaultBridgeName,
  isInternal: false,
  pools: [],
  endpoints: [],
};

export function localNamesOf({ id, place }: StandaloneRecord, deps: LocalNamesDeps): LocalNames {
  const tables = deps.bridges.networksOf(id).map(tableOf);
  if (place.isOnBridge) tables.push(linkedTable(id, place.defaultEndpoint?.links ?? [], deps));
  const links = [...(place.bridges ?? []), ...place.networks].flatMap((each) => each.links ?? []);
  return {
    tables,
    links: links.map(({ alias, name }) => ({
      alias: alias.toLowerCase(),
      name: name.toLowerCase(),
    })),
  };
}

/** On the predefined network, a container knows only the containers that it links to. */
function linkedTable(id: string, links: readonly Link[], deps: LocalNamesDeps): NetworkTable {
  if (links.length === 0) return tableOf(defaultBridge);
  const endpoints = links.map(({ name, alias }) => {
    const linked = deps.records().find((each) => each.name === name && each.place.isOnBridge);
    const address = linked && deps.addressOf(linked.id);
    return {
      containerId: linked?.id ?? name,
      containerName: name,
      aliases: linked === undefined ? [alias] : [alias, linked.place.hostname],
      addresses: address === undefined ? [] : [address],
    };
  });
  return tableOf({ ...defaultBridge, id: `links-${id}`, endpoints });
}
