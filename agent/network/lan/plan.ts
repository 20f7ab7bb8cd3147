/** Collects the comparisons of a container's LAN links, with their faults by network. Pure. */
import { shortId } from '../names.ts';
import type { ObservedState } from '../sandbox/observe.ts';
import { comparePart } from '../sandbox/part.ts';
import type { NetworkStep } from '../types.ts';
import { type LanContainer, type LanLink, lanPart } from './desired.ts';

export interface LanPlan {
  readonly steps: readonly NetworkStep[];
  /** Links that have to be created. The caller checks their parents first. */
  readonly newLinks: readonly LanLink[];
  /** By network id; without networks that have no difference. */
  readonly differences: ReadonlyMap<string, readonly string[]>;
}

export function planLans(container: LanContainer, observed: ObservedState): LanPlan {
  const steps: NetworkStep[] = [];
  const differences = new Map<string, string[]>();
  for (const link of container.links) {
    const found = comparePart(lanPart(container, link, observed.hasIpv6), observed);
    steps.push(...found.steps);
    const texts = found.faults.map(
      (text) => `container ${shortId(container.containerId)}: ${text}`,
    );
    if (texts.length > 0) differences.set(link.networkId, texts);
  }
  const newLinks = container.links.filter(({ device }) => !observed.links.has(device));
  return { steps, newLinks, differences };
}

/** Deletes the links before the namespace, because the kernel destroys a namespace only later. */
export function planRemoval(namespace: string, observed: ObservedState): NetworkStep[] {
  const lines = [...observed.links]
    .filter(([, { macvlan }]) => macvlan)
    .map(([device]) => `link delete ${device}`);
  return lines.length === 0 ? [] : [{ kind: 'ip', namespace, lines }];
}
