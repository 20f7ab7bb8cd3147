/** Decides which images need a spare copy, and which nodes may hold one. Pure. */
import { unlessInvalid } from '#lib/errors';
import { nodeMatches, parseConstraints } from '#model/base/constraint';
import { isWasm, platformMatches } from '#model/base/platform';
import { fullImageName, pinnedNameOf } from '#model/images/remembered-tags';
import { imagesOf } from '#model/images/signatures';
import { runsShoald } from '#model/levels/nodes';
import { checkOf, refusalOf } from '#model/node/conditions';
import { stableSpecOf } from '#model/release/release';
import { isDrained } from '#model/volumes/drain';
import type { NodeImage } from '#proto/gen/shoal';
import {
  type ImageTag,
  type Node,
  NodeRole,
  NodeStatusState,
  type Service,
} from '#proto/gen/swarm';

export const copiesMin = 2;

export interface ImageUse {
  /** With the spec that names the image, whose constraints say who may hold a copy. */
  readonly service: Service;
  readonly reference: string;
}

/** The images of all specs from which the service may start tasks, if their digests are known. */
export function imageUsesOf(stored: Service, tags: readonly ImageTag[] = []): readonly ImageUse[] {
  return [stored.spec, stored.earlierRevision?.spec, stableSpecOf(stored)].flatMap((spec) => {
    const service = { ...stored, spec };
    return pinnedImagesOf(service, tags).map((reference) => ({ service, reference }));
  });
}

/** Returns full names. A copy has no tag, so it serves a plain tag only if that is remembered. */
function pinnedImagesOf(
  { spec, runsInDocker }: Service,
  tags: readonly ImageTag[],
): readonly string[] {
  return (runsInDocker ? [] : imagesOf(spec?.task))
    .flatMap((text) => fullImageName(text) ?? [])
    .flatMap((name) =>
      name.includes('@') ? name : tags.filter((tag) => tag.name === name).map(pinnedNameOf),
    );
}

export function answersAboutImages(node: Node): boolean {
  return node.status?.state === NodeStatusState.READY && runsShoald(node);
}

/** An image from Docker counts as imported, and has the digest of its registry only as an alias. */
export function isInRegistry({ isImported, digest }: NodeImage, reference: string): boolean {
  const [, pinned = digest] = reference.split('@');
  return !isImported || digest !== pinned;
}

function mayRun(node: Node, services: readonly Service[]): boolean {
  return services.some(({ spec }) => {
    const constraints = spec?.task?.placement?.constraints ?? [];
    return unlessInvalid(() => nodeMatches(parseConstraints(constraints), node)) === true;
  });
}

/**
 * Whether a copy on the node counts. A drained node may be about to leave. Constraints may be meant
 * to keep the image from a worker, but every manager can read it anyway.
 */
export function isSuitable(node: Node, services: readonly Service[]): boolean {
  if (!answersAboutImages(node)) return false;
  if (isDrained(node)) return false;
  return node.role === NodeRole.MANAGER || mayRun(node, services);
}

/** Whether the node should have the images of remembered tags. Many managers are always drained. */
export function keepsRemembered(node: Node): boolean {
  const lacksRoom = node.description?.conditions.some(({ type }) => checkOf(type) === 'disk');
  return node.role === NodeRole.MANAGER && answersAboutImages(node) && !lacksRoom;
}

export interface Choice {
  readonly image: Pick<NodeImage, 'os' | 'architecture'>;
  readonly services: readonly Service[];
  /** The nodes that lack the image, and should have it. */
  readonly nodes: readonly Node[];
  /** How often a copy of this image to the node has failed. */
  failuresOf(node: Node): number;
  hasTask(node: Node): boolean;
  /** How many such images the node has. */
  loadOf(node: Node): number;
}

/** Prefers a node that needs the image anyway, then one that may need it. */
export function chooseTarget(choice: Choice): Node | undefined {
  const { image, services } = choice;
  const rankOf = (node: Node): readonly number[] => [
    choice.failuresOf(node),
    Number(!choice.hasTask(node)),
    Number(!mayRun(node, services)),
    choice.loadOf(node),
  ];
  const ranked = choice.nodes
    .filter((node) => refusalOf(node) === undefined)
    .filter((node) => isWasm(image) || platformMatches(image, node.description?.platform))
    .map((node) => ({ node, rank: rankOf(node) }));
  const order = (a: readonly number[], b: readonly number[]): number =>
    a.map((value, at) => value - (b[at] ?? 0)).find((difference) => difference !== 0) ?? 0;
  return ranked.sort((a, b) => order(a.rank, b.rank))[0]?.node;
}
