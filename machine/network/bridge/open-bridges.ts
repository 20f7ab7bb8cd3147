/** Connects the node's bridge networks to its disk and its kernel. */

import { join } from 'node:path';
import { RecordFiles, type RecordFormat } from '#lib/disk/record-files';
import { reportDamage } from '../../conditions/damaged-file.ts';
import type { NodeConditions } from '../../conditions/node-conditions.ts';
import {
  ensureLocalBlock,
  nameservers,
  type SavedBlockDeps,
  savedLocalBlock,
} from '../addresses/saved-block.ts';
import { builtInNetworkDefaults } from '../defaults.ts';
import { NetworkExecutor } from '../executor.ts';
import type { NamespaceOptions } from '../names.ts';
import { observeNode } from '../observe.ts';
import { Bridges, type BridgesDeps } from './bridges.ts';
import { BridgeSandboxes } from './sandboxes.ts';
import type { BridgeNetwork } from './types.ts';

const format: RecordFormat<BridgeNetwork> = {
  kind: 'network',
  version: 1,
  isComplete: ({ name, pools, endpoints, labels, options }) =>
    typeof name === 'string' &&
    [pools, endpoints].every(Array.isArray) &&
    [labels, options].every((map) => map instanceof Object),
};

const damagedAdvice =
  'running containers stay on its network, but others cannot join it; restore the file, or ' +
  'remove it and create the network again, and restart shoald';

/** Loads the networks of an earlier run. */
export async function openBridges(
  options: NamespaceOptions & { readonly dataRoot: string },
  deps: SavedBlockDeps &
    Pick<BridgesDeps, 'clock' | 'random' | 'isUp'> & {
      readonly conditions?: Pick<NodeConditions, 'set'>;
    },
): Promise<Bridges> {
  const { dataRoot } = options;
  const { disk, kernel } = deps;
  const records = await RecordFiles.open<BridgeNetwork>(join(dataRoot, 'bridges'), format, deps);
  for (const each of records.damaged.values()) reportDamage(deps.conditions, each, damagedAdvice);
  const { addressing, dns } = deps.defaults ?? builtInNetworkDefaults;
  const executor = new NetworkExecutor({ kernel });
  return new Bridges({
    ...deps,
    records,
    sandboxes: new BridgeSandboxes(options, {
      kernel,
      executor,
      networks: () => records.all(),
      unreadable: () => [...records.damaged.keys()],
    }),
    readNode: async () => ({
      host: await observeNode(kernel),
      localBlock:
        (await savedLocalBlock(dataRoot, disk)) ?? (await ensureLocalBlock(dataRoot, deps)),
      needed: [...nameservers(deps), ...dns.nameservers, ...(deps.keptAddresses?.() ?? [])],
      addressing,
    }),
  });
}
