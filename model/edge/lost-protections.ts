/** Compares the protections of routes in two sets of labels. */

import {
  formatIpBlock,
  type IpBlock,
  ipBlockCovers,
  ipBlockSize,
  parseIpOrBlock,
} from '#lib/ip/ip-block';
import { readStored } from '../settings/read.ts';
import { type Labels, settings } from '../settings/table.ts';
import { parsePath } from '../settings/types/route.ts';
import { entriesOf } from '../settings/values.ts';

export interface LostProtection {
  readonly label: string;
  /** A whole clause, such as "/admin is no longer denied". */
  readonly text: string;
}

/** Older managers store any label, so an entry may be invalid. */
function pathsIn(label: string): string[] {
  return entriesOf(label).flatMap((entry) => {
    try {
      return parsePath(entry).toLowerCase();
    } catch {
      return [];
    }
  });
}

function openedPaths(before: string, after: string): string[] {
  const denied = pathsIn(after);
  return [...new Set(pathsIn(before))]
    .filter((path) => !denied.some((outer) => `${path}/`.startsWith(`${outer}/`)))
    .map((path) => `${path} is no longer denied`);
}

/** Leaves out the blocks that lie inside another, so the result has no overlaps. */
function blocksIn(label: string): IpBlock[] {
  return entriesOf(label)
    .flatMap((entry) => parseIpOrBlock(entry) ?? [])
    .sort((a, b) => a.prefix - b.prefix)
    .filter((block, at, all) => all.findIndex((one) => ipBlockCovers(one, block)) === at);
}

function admittedBlocks(before: string, after: string): string[] {
  const admitted = blocksIn(before);
  const isNew = (block: IpBlock): boolean => {
    const parts = admitted.filter((one) => ipBlockCovers(one, block) || ipBlockCovers(block, one));
    return parts.reduce((sum, part) => sum + ipBlockSize(part), 0n) < ipBlockSize(block);
  };
  return blocksIn(after)
    .filter(isNew)
    .map((block) => `${formatIpBlock(block)} is now admitted`);
}

/** What a new value of each protection opens. */
const openings: Readonly<Record<string, (before: string, after: string) => string[]>> = {
  [settings.routeAllow.name]: admittedBlocks,
  [settings.routeDenyPaths.name]: openedPaths,
  [settings.routeUsers.name]: () => [],
  [settings.routeAuth.name]: () => [],
  [settings.routeLimit.name]: () => [],
};

export function isProtectionLabel(name: string): boolean {
  return Object.hasOwn(openings, name);
}

export function lostProtections(before: Labels, after: Labels): LostProtection[] {
  return Object.entries(openings).flatMap(([label, opened]) => {
    const [old, next] = [before[label], after[label]];
    if (old === undefined || old === next) return [];
    const texts = next === undefined ? [`${label} is removed`] : opened(old, next);
    return texts.map((text) => ({ label, text }));
  });
}

function joined(before: string, now: string): string {
  return [...new Set(entriesOf(`${before},${now}`))].join(',');
}

/** The addresses that both lists admit. A list cannot be empty, so without any the new one stays. */
function commonBlocks(before: string, now: string): string {
  if (admittedBlocks(before, now).length === 0) return now;
  if (admittedBlocks(now, before).length === 0) return before;
  const within = (inner: string, outer: readonly IpBlock[]): IpBlock[] =>
    blocksIn(inner).filter((block) => outer.some((one) => ipBlockCovers(one, block)));
  const common = [...within(before, blocksIn(now)), ...within(now, blocksIn(before))];
  return [...new Set(common.map(formatIpBlock))].join(',') || now;
}

function perMinute(limit: string): number {
  const { requests = 0, isPerMinute } =
    readStored({ [settings.routeLimit.name]: limit }, settings.routeLimit) ?? {};
  return requests * (isPerMinute ? 1 : 60);
}

/** The value that protects as much as both of two values. */
const strictest: Readonly<Record<string, (before: string, now: string) => string>> = {
  [settings.routeAllow.name]: commonBlocks,
  [settings.routeDenyPaths.name]: joined,
  [settings.routeAuthHeaders.name]: joined,
  [settings.routeLimit.name]: (before, now) => (perMinute(before) < perMinute(now) ? before : now),
};

/** `restored` with the protections that `current` has added or narrowed. */
export function keptProtections(current: Labels | undefined, restored: Labels | undefined): Labels {
  const labels = { ...restored };
  for (const name of [...Object.keys(openings), settings.routeAuthHeaders.name]) {
    const [now, before] = [current?.[name], labels[name]];
    if (now === undefined || now === before) continue;
    labels[name] = (before && strictest[name]?.(before, now)) || now;
  }
  return labels;
}
