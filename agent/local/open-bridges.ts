/** Connects the node's bridge networks to its disk and its kernel. */
import { join } from 'node:path';
import { must } from '#lib/assert';
import { RecordFiles } from '#lib/records/record-files';
import { Bridges, type BridgesDeps } from '../bridge/bridges.ts';
import type { BridgeNetwork } from '../bridge/types.ts';
import { BridgeSandboxes, type SandboxesOptions } from '../network/bridge/sandboxes.ts';
import { NetworkExecutor } from '../network/executor.ts';
import { observeNamespace } from '../network/observe.ts';
import {
  ensureLocalBlock,
  nameservers,
  type SavedBlockDeps,
  savedLocalBlock,
} from './saved-block.ts';

/** Loads the networks of an earlier run and starts to restore them. */
export async function openBridges(
  options: SandboxesOptions & { readonly dataRoot: string },
  deps: SavedBlockDeps & Pick<BridgesDeps, 'clock' | 'random' | 'isUp'>,
): Promise<Bridges> {
  const { dataRoot } = options;
  const { runCommand: run, log } = deps;
  const format = { kind: 'network', version: 1 };
  const records = await RecordFiles.open<BridgeNetwork>(join(dataRoot, 'bridges'), format, log);
  const executor = new NetworkExecutor(options, { ...deps, run });
  const bridges = new Bridges({
    ...deps,
    records,
    sandboxes: new BridgeSandboxes(options, { run, executor, networks: () => records.all() }),
    readNode: async () => ({
      host: must(await observeNamespace(run, undefined), "the node's own namespace exists"),
      localBlock: (await savedLocalBlock(dataRoot)) ?? (await ensureLocalBlock(dataRoot, deps)),
      needed: nameservers(deps),
    }),
  });
  bridges.start();
  return bridges;
}
