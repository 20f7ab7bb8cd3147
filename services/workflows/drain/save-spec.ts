/** Stores the spec of a node, whose version also changes with each of its reports. */
import { deepEqual } from '#model/base/equal';
import type { NodeJson } from '#services/shared/api-types/cluster';
import { path } from '#services/shared/client/api';
import type { Client } from '#services/shared/client/client';
import { retryingConflicts } from '#services/shared/client/conflicts';

/** Tries again with the node's new version, unless someone has changed its spec since `read`. */
export async function saveSpec(
  client: Client,
  read: NodeJson,
  body: NodeJson['Spec'],
): Promise<void> {
  let node = read;
  await retryingConflicts(
    () => {
      const query = { version: String(node.Version.Index) };
      return client.post(path`/nodes/${node.ID}/update`, { query, body });
    },
    async () => {
      node = await client.get<NodeJson>(path`/nodes/${node.ID}`);
      return deepEqual(node.Spec, read.Spec);
    },
  );
}
