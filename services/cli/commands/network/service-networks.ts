/**
 * Replaces network names in the flags of `service create` and `update` by ids. Stored specs contain
 * ids: with a name, `--network-rm` would find nothing and `--network-add` would add a duplicate.
 */

import type { NetworkJson } from '#services/shared/api-types/node';
import { path } from '#services/shared/client/api';
import type { Client } from '#services/shared/client/client';
import { splitFields } from '#services/shared/parse/fields';
import { parseNetwork } from '#services/shared/parse/network';
import { networkIdOrName } from '#services/workflows/deploy/service/reference-ids';

async function networkId(client: Client, name: string): Promise<string> {
  const network = await client.get<NetworkJson>(path`/networks/${name}`, { scope: 'swarm' });
  return network.Id;
}

/** Returns the flag's value with the network's id in place of its name. */
async function withId(client: Client, text: string): Promise<string> {
  const id = await networkId(client, parseNetwork(text).Target);
  if (!text.includes('=')) return id;
  return splitFields(text)
    .map((field) => (/^\s*name\s*=/i.test(field) ? `name=${id}` : field))
    .map((field) => (field.includes(',') ? `"${field}"` : field))
    .join(',');
}

export interface NetworkFlags {
  readonly added: readonly string[];
  readonly removed: readonly string[];
}

/** Throws the daemon's error for an unknown network. */
export async function withNetworkIds(client: Client, flags: NetworkFlags): Promise<NetworkFlags> {
  return {
    added: await Promise.all(flags.added.map((text) => withId(client, text))),
    removed: await Promise.all(flags.removed.map((name) => networkIdOrName(client, name))),
  };
}
