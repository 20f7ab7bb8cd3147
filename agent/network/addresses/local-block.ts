/**
 * Chooses the address block for standalone containers: the first of Docker's default blocks that
 * does not overlap with a route of the node.
 */
import { ShoalError } from '#lib/errors';
import { blockAround, type IpBlock, ipBlocksOverlap, parseIpBlock } from '#lib/ip/ip-block';
import type { RunCommand } from '../command.ts';
import { hostLink } from '../names.ts';
import { observeNamespace } from '../observe.ts';
import type { ObservedRoute } from '../types.ts';

const candidates: readonly string[] = [
  ...Array.from({ length: 15 }, (_, index) => `172.${17 + index}.0.0/16`),
  ...Array.from({ length: 16 }, (_, index) => `192.168.${16 * index}.0/20`),
];

/** No private address block is wider, so a wider route is a default route in disguise. */
const routePrefixMin = 8;

export interface BlockRequest {
  /** The block that was chosen before. */
  readonly saved?: string | undefined;
  /** Addresses that this node must reach: our route must not hide them. */
  readonly needed: readonly string[];
}

/**
 * Chooses a block. `saved` is kept while it is free, and also when no other block is free, because
 * containers have its addresses. Throws `unavailable` when there is none.
 */
export async function chooseLocalBlock(run: RunCommand, desired: BlockRequest): Promise<string> {
  const observed = await observeNamespace(run, undefined);
  return freeBlock(observed?.routes ?? [], desired);
}

/** Docker's default blocks, after the saved one, as far as they are free. */
export function freeBlocks(
  routes: readonly ObservedRoute[],
  { saved, needed }: BlockRequest,
): string[] {
  const others = routes.filter(({ device }) => device !== hostLink);
  const reserved = needed.flatMap(blockOf);
  const taken = others.flatMap(({ destination }) => blockOf(destination)).filter(isPrivate);
  const isFree = (text: string): boolean => {
    const block = parseIpBlock(text);
    return (
      block !== undefined && ![...taken, ...reserved].some((each) => ipBlocksOverlap(each, block))
    );
  };
  return [...(saved === undefined ? [] : [saved]), ...candidates].filter(isFree);
}

export function freeBlock(routes: readonly ObservedRoute[], request: BlockRequest): string {
  const { saved = '' } = request;
  const found = freeBlocks(routes, request)[0] ?? (parseIpBlock(saved) && saved);
  if (found !== undefined) return found;
  throw new ShoalError(
    'unavailable',
    `no addresses are left for containers on this node: its routes cover all of ${candidates[0]} to ` +
      `${candidates.at(-1)}; free one of these blocks`,
  );
}

/** False for routes by which a VPN takes all traffic, such as 128.0.0.0/1. */
function isPrivate({ family, prefix }: IpBlock): boolean {
  return family === 6 || prefix >= routePrefixMin;
}

/** Empty for `default` and for an address with an interface: neither overlaps with our blocks. */
export function blockOf(text: string): IpBlock[] {
  const block = blockAround(text.includes('/') ? text : `${text}/32`);
  return block === undefined ? [] : [block];
}
