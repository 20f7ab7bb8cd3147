/** Asks the swarm which files a drain would leave on its node. */
import type { Finding } from '#model/base/finding';
import type { DrainJson } from '#services/shared/api-types/volume-operations';
import { type Api, path, unlessUnsupported } from '#services/shared/client/api';

/** What the drain does with the node's volumes; `plain` is that of `node update`. */
export type DrainKind = 'move' | 'keep' | 'plain';

/** A Docker Swarm cannot tell, and then there are none. */
export async function leftFiles(
  client: Api,
  node: string,
  volumes: DrainKind,
): Promise<readonly Finding[]> {
  const preview = await unlessUnsupported(
    client.get<DrainJson>(path`/shoal/v1/nodes/${node}/drain`, { preview: '1', volumes }),
  );
  return preview?.Findings ?? [];
}
