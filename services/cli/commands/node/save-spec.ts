/** Stores the spec of a node, whose version also changes with each of its reports. */
import { deepEqual } from '#proto/model/equal';
import { isRefusedAs } from '#proto/model/reasons/refusals';
import type { NodeJson } from '#services/api-types/cluster';
import { path } from '#services/client/api';
import type { Client } from '#services/client/client';

const attemptsMax = 5;

/** Tries again with the node's new version, unless someone has changed its spec since `read`. */
export async function saveSpec(
  client: Client,
  read: NodeJson,
  body: NodeJson['Spec'],
): Promise<void> {
  let node = read;
  for (let attempt = 1; ; attempt++) {
    try {
      const query = { version: String(node.Version.Index) };
      await client.post(path`/nodes/${node.ID}/update`, { query, body });
      return;
    } catch (error) {
      if (attempt === attemptsMax || !isRefusedAs(error, 'out-of-sequence')) throw error;
      node = await client.get<NodeJson>(path`/nodes/${node.ID}`);
      if (!deepEqual(node.Spec, read.Spec)) throw error;
    }
  }
}
