/** Finds the node that a user names. */
import type { NodeJson } from '#services/shared/api-types/cluster';
import type { InfoJson } from '#services/shared/api-types/node';
import { path } from '#services/shared/client/api';
import type { Client } from '#services/shared/client/client';
import type { Context } from '../../context.ts';

/** Replaces `self` by the id of this node, because the API does not know the name. */
export async function resolveNode(client: Client, name: string): Promise<string> {
  if (name !== 'self') return name;
  const { NodeID } = (await client.get<InfoJson>('/info')).Swarm;
  if (NodeID === '')
    throw new Error('this node is not part of a swarm: "self" has no meaning here');
  return NodeID;
}

export async function findNode(context: Context, name: string): Promise<NodeJson> {
  const client = context.client();
  return client.get<NodeJson>(path`/nodes/${await resolveNode(client, name)}`);
}
