/**
 * The address block of standalone containers, which the node chooses itself. It is kept until a
 * route of the node overlaps with it or the operator sets other addresses, so that addresses
 * and firewall rules stay valid.
 */
import { join } from 'node:path';
import type { Disk } from '#lib/disk/disk';
import { writeDurable } from '#lib/disk/durable';
import { explain, isShoalError } from '#lib/errors';
import { parseIpBlock } from '#lib/ip/ip-block';
import type { Logger } from '#lib/log';
import { builtInNetworkDefaults, type NetworkDefaultsDeps } from '../defaults.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { observeNode } from '../observe.ts';
import { parseResolvConf } from '../resolver/resolv-conf.ts';
import { fixedBlockConflict, freeBlock, isFromPools } from './local-block.ts';

export interface SavedBlockDeps extends NetworkDefaultsDeps {
  readonly disk: Disk;
  readonly kernel: Kernel;
  readonly log: Logger;
  /** The text of the node's own resolv.conf. */
  readResolvConf(): string;
  /** The subnets of the node's bridge networks. */
  bridgeSubnets?(): readonly string[];
  /** Addresses without a route that standalone containers must not get, such as the swarm's. */
  keptAddresses?(): readonly string[];
  /** Called with the reason why the operator's block is not used; empty if it is used. */
  onBlockConflict?(problem: string): void;
}

const pathIn = (dataRoot: string): string => join(dataRoot, 'local-block');

/** The block that the node chose last; undefined before its first container. */
export async function savedLocalBlock(dataRoot: string, disk: Disk): Promise<string | undefined> {
  return (await disk.read(pathIn(dataRoot)))?.toString().trim();
}

/**
 * `managers` are the addresses of the swarm's managers, as `host:port`, which must stay reachable.
 * Throws `unavailable` if this node uses every block already or its routes cannot be read.
 */
export async function ensureLocalBlock(
  dataRoot: string,
  deps: SavedBlockDeps,
  managers: readonly string[] = [],
): Promise<string> {
  const path = pathIn(dataRoot);
  const saved = await savedLocalBlock(dataRoot, deps.disk);
  const hosts = managers.map((address) => address.replace(/:\d+$/, ''));
  const needed = [...nameservers(deps), ...hosts, ...(deps.keptAddresses?.() ?? [])];
  const { addressing, dns } = deps.defaults ?? builtInNetworkDefaults;
  const { routes } = await observeNode(deps.kernel);
  const bridgeSubnets = deps.bridgeSubnets?.() ?? [];
  const request = { saved, needed, addressing, bridgeSubnets, nameservers: dns.nameservers };
  const block = freeBlock(routes, request);
  const conflict = fixedBlockConflict(routes, request);
  deps.onBlockConflict?.(
    conflict === undefined
      ? ''
      : `the network bridge has the subnet ${block} instead of ${addressing.bridge?.subnet}, which ` +
          `would hide ${conflict} from this node: choose another "bip"`,
  );
  if (block === saved) return block;
  // After a failure the next start chooses again, most likely the same block.
  await writeDurable(deps.disk, path, `${block}\n`).catch((error: unknown) => {
    deps.log.warn('the local address block was not saved', { path, err: explain(error) });
  });
  return block;
}

/** Like `ensureLocalBlock`, but returns undefined if there is no block. */
export async function loadLocalBlock(
  ...input: Parameters<typeof ensureLocalBlock>
): Promise<string | undefined> {
  try {
    return await ensureLocalBlock(...input);
  } catch (error) {
    if (!isShoalError(error)) throw error;
    const [, { log }] = input;
    log.error('there is no free address block for standalone containers', {
      reason: explain(error),
    });
    return undefined;
  }
}

/** Call at the start: replaces a saved block that the operator's settings no longer allow. */
export async function updateLocalBlock(dataRoot: string, deps: SavedBlockDeps): Promise<void> {
  const { addressing } = deps.defaults ?? builtInNetworkDefaults;
  const saved = parseIpBlock((await savedLocalBlock(dataRoot, deps.disk)) ?? '');
  const isOutdated = saved !== undefined && !isFromPools(saved, addressing);
  if (isOutdated || addressing.bridge !== undefined) await loadLocalBlock(dataRoot, deps);
}

/** Returns none if resolv.conf cannot be read. */
export function nameservers({ readResolvConf, log }: SavedBlockDeps): readonly string[] {
  try {
    return parseResolvConf(readResolvConf()).nameservers;
  } catch (error) {
    log.debug('the DNS servers of this node are unknown', { reason: explain(error) });
    return [];
  }
}
