/** Compares the objects of a state folder with those that the Engine's API lists. Pure. */
import type { Annotations, Meta, StoreSnapshot } from '#proto/gen/swarm';

const listedKinds = ['swarm', 'node', 'service', 'secret', 'config', 'network'] as const;
export type ListedKind = (typeof listedKinds)[number];

export interface Listed {
  readonly name: string;
  /** 0 for a network, whose version the API does not show. */
  readonly version: number;
}

/** By kind and id. */
export type Listing = Readonly<Record<ListedKind, ReadonlyMap<string, Listed>>>;

interface Stored {
  readonly id: string;
  readonly meta: Meta | undefined;
  readonly spec: { readonly annotations: Annotations | undefined } | undefined;
}

/** The networks `bridge` and `host`, which the API shows under the ids that they have on the node. */
const predefinedLabel = 'com.docker.swarm.predefined';

function listed(objects: readonly Stored[], hasVersions = true): Map<string, Listed> {
  return new Map(
    objects.map(({ id, meta, spec }) => {
      const version = hasVersions ? (meta?.version?.index ?? 0) : 0;
      return [id, { name: spec?.annotations?.name || id, version }];
    }),
  );
}

/** Leaves out what the API does not list. */
function listingOf(store: StoreSnapshot): Listing {
  const isListed = ({ spec }: Stored): boolean => !spec?.annotations?.labels[predefinedLabel];
  return {
    swarm: listed(store.clusters),
    node: listed(store.nodes),
    service: listed(store.services.filter(({ spec }) => spec?.task?.container !== undefined)),
    secret: listed(store.secrets.filter(({ internal }) => !internal)),
    config: listed(store.configs),
    network: listed(store.networks.filter(isListed), false),
  };
}

/** Whether an object can have been as `own` at some time from `before` to `after`. */
function fits(own?: Listed, before?: Listed, after?: Listed): boolean {
  if (own === undefined) return before === undefined || after === undefined;
  if (before === undefined && after === undefined) return false;
  const { version } = own;
  return version >= (before?.version ?? 0) && version <= (after?.version ?? version);
}

/**
 * Describes each object that contradicts the API. The folder was read between the listings `before`
 * and `after`, so a swarm that changes all the time still compares equal.
 */
export function differences(store: StoreSnapshot, before: Listing, after: Listing): string[] {
  const stored = listingOf(store);
  return listedKinds.flatMap((kind) => {
    // The API also lists the networks of the node, and keeps some that the swarm has removed.
    const ids = new Set([
      ...stored[kind].keys(),
      ...(kind === 'network' ? [] : after[kind].keys()),
    ]);
    return [...ids].flatMap((id) => {
      const own = stored[kind].get(id);
      const shown = after[kind].get(id);
      if (fits(own, before[kind].get(id), shown)) return [];
      if (own === undefined) return [`${kind} ${shown?.name} is missing in the folder`];
      if (shown === undefined) return [`${kind} ${own.name} is only in the folder`];
      return [`${kind} ${own.name} has version ${own.version} instead of ${shown.version}`];
    });
  });
}
