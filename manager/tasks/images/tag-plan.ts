/** Decides which tags the swarm remembers, and when a record speaks for its node. Pure. */

import { tagKeyOf } from '#model/images/remembered-tags';
import { tagTrustOf } from '#model/images/tag-trust';
import { ImageTag, type Node } from '#proto/gen/swarm';
import { findDeadlineMs } from './limits.ts';

/** Every manager stores each image. Tags that services or builds use do not count. */
export const unusedTagsMax = { ofRepository: 5, inAll: 50 } as const;
/** A node tells the age of a tag, so the delay of its answer shifts the time. */
const jitterMs = 2 * findDeadlineMs;

/** A tag that a trusted node has now. */
export interface SeenTag extends Omit<ImageTag, 'isBase'> {
  /** False if a pull, a takeover or a deployment has set it. */
  readonly isLoaded: boolean;
}

export interface Standing {
  /** The node of the record; undefined if it has left the swarm. */
  readonly node: Node | undefined;
  /** Whether that node is trusted, and has said what it has under the tag. */
  readonly hasAnswered: boolean;
  /** Whether a trusted node has the tag. */
  readonly isSeen: boolean;
  /** Whether a service names the tag without a digest. */
  readonly isNamed: boolean;
}

/** A record counts while its node cannot answer, and while a service has no other source. */
export function stillCounts({ node, hasAnswered, isSeen, isNamed }: Standing): boolean {
  if (node !== undefined && tagTrustOf(node) === 'ignored') return false;
  return !hasAnswered || (isNamed && !isSeen);
}

/** After a step of the clock, a record from the future must not outrank what a user loads now. */
export function namedAtMsOf({ namedAtMs }: ImageTag, nowMs: number): number {
  return namedAtMs > nowMs + jitterMs ? 0 : namedAtMs;
}

export interface TagFacts {
  readonly stored: readonly ImageTag[];
  readonly seen: readonly SeenTag[];
  /** The tags that services name without a digest. */
  readonly named: ReadonlySet<string>;
  /** The tags on which deployments have built since the last plan. */
  readonly bases: ReadonlySet<string>;
  readonly nowMs: number;
  nodeOf(id: string): Node | undefined;
  hasAnswered(tag: ImageTag): boolean;
}

const newestFirst = (a: Pick<ImageTag, 'namedAtMs'>, b: Pick<ImageTag, 'namedAtMs'>): number =>
  b.namedAtMs - a.namedAtMs;

/** The record for one name and architecture. */
function recordOf(
  stored: ImageTag | undefined,
  seen: readonly SeenTag[],
  facts: TagFacts,
): ImageTag | undefined {
  const [newest] = seen.toSorted(newestFirst);
  if (stored !== undefined) {
    const counts = stillCounts({
      node: facts.nodeOf(stored.nodeId),
      hasAnswered: facts.hasAnswered(stored),
      isSeen: newest !== undefined,
      isNamed: facts.named.has(stored.name),
    });
    if (counts && (newest?.namedAtMs ?? -1) < namedAtMsOf(stored, facts.nowMs)) return stored;
    const isUnchanged =
      newest?.digest === stored.digest &&
      Math.abs(newest.namedAtMs - stored.namedAtMs) <= jitterMs &&
      seen.some((one) => one.nodeId === stored.nodeId && one.digest === stored.digest);
    if (isUnchanged && newest.isLoaded) return stored;
  }
  if (newest?.isLoaded !== true) return undefined;
  const { isLoaded: _, ...fields } = newest;
  return ImageTag.create({ ...fields, isBase: stored?.isBase ?? false });
}

/** Returns all records that the store should have. */
export function planTags(facts: TagFacts): ImageTag[] {
  const stored = new Map(facts.stored.map((tag) => [tagKeyOf(tag), tag]));
  const seen = Map.groupBy(facts.seen, tagKeyOf);
  const all = [...new Set([...stored.keys(), ...seen.keys()])]
    .flatMap((key) => recordOf(stored.get(key), seen.get(key) ?? [], facts) ?? [])
    .map((tag) => (facts.bases.has(tag.name) ? { ...tag, isBase: true } : tag))
    .sort(newestFirst);
  const isUsed = ({ name, isBase }: ImageTag): boolean => isBase || facts.named.has(name);
  const repositories = Map.groupBy(
    all.filter((tag) => !isUsed(tag)),
    ({ name }) => name.slice(0, name.lastIndexOf(':')),
  );
  const unused = [...repositories.values()]
    .flatMap((tags) => tags.slice(0, unusedTagsMax.ofRepository))
    .sort(newestFirst);
  return [...all.filter(isUsed), ...unused.slice(0, unusedTagsMax.inAll)];
}
