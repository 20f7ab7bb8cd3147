/** Decides which images of a node the swarm does not need. When in doubt, it needs an image. Pure. */
import { ShoalError, unlessInvalid } from '#lib/errors';
import { imageReferenceText, parseImageReference } from '#model/base/image-reference';
import { imagesOf } from '#model/images/signatures';
import { nameCountOf, unusedQueryNamesMax } from '#model/images/unused-query';
import type { ImageNames } from '#proto/gen/shoal';
import { type ImageTag, type Node, NodeRole, type Service } from '#proto/gen/swarm';

/** All that the services name, in the forms that `ImageNames` has. */
interface Named {
  /** Full names with a tag, digests, and prefixes of ids with `sha256:`. */
  readonly keys: Set<string>;
  /** For each template, a text that every name has which the template can produce. */
  readonly fragments: Set<string>;
}

const idPrefixPattern = /^(?:sha256:)?([0-9a-f]{4,64})$/;
const digestLength = 'sha256:'.length + 64;

function addReference({ keys, fragments }: Named, text: string): void {
  const [literal = '', template] = text.split('{{');
  if (template !== undefined) {
    fragments.add(literal.trim().split(/[/@]/).at(-1) ?? '');
    return;
  }
  const idPrefix = idPrefixPattern.exec(text)?.[1];
  if (idPrefix !== undefined) keys.add(`sha256:${idPrefix}`);
  const reference = unlessInvalid(() => parseImageReference(text));
  // An id is not a valid name.
  if (reference === undefined) return;
  const { digest, ...name } = reference;
  if (digest !== undefined) keys.add(digest);
  if (digest === undefined || name.tag !== undefined) {
    keys.add(imageReferenceText({ ...name, digest: undefined }));
  }
}

/** A node also finds an image by the beginning of its id or digest. */
function prefixesOf(digest: string): readonly string[] {
  return Array.from({ length: digestLength }, (_, index) => digest.slice(0, index + 1));
}

function isNamed({ id, names, digests }: ImageNames, { keys, fragments }: Named): boolean {
  // The digest in a name may be an alias, which no manifest on the node has.
  const aliases = names.flatMap((name) => name.split('@')[1] ?? []);
  const all = [...names, id, ...digests, ...aliases];
  if (all.some((key) => keys.has(key))) return true;
  if ([id, ...digests].some((digest) => prefixesOf(digest).some((key) => keys.has(key))))
    return true;
  return [...fragments].some((fragment) => all.some((key) => key.includes(fragment)));
}

export interface Remembered {
  readonly tags: readonly ImageTag[];
  /** The node that asks. */
  readonly node: Node | undefined;
}

/** A manager keeps the copies of remembered tags, but a prune may remove a tag of its own. */
function addRemembered({ keys }: Named, { tags, node }: Remembered, images: readonly ImageNames[]) {
  const ownNames = new Set(images.flatMap(({ names }) => names));
  for (const { name, digest, nodeId, isBase } of tags) {
    if (isBase) keys.add(name);
    // On its own node, a record may lag behind the tag.
    if (nodeId === node?.id) continue;
    if (keys.has(name) || (node?.role === NodeRole.MANAGER && !ownNames.has(name)))
      keys.add(digest);
  }
}

/**
 * Returns their ids. `kept` are further names or digests.
 * Errors: invalid_argument if there are too many names.
 */
export function unusedImages(
  services: readonly Service[],
  images: readonly ImageNames[],
  kept: readonly string[] = [],
  remembered: Remembered = { tags: [], node: undefined },
): readonly string[] {
  const count = images.reduce((sum, image) => sum + nameCountOf(image), 0);
  if (count > unusedQueryNamesMax) {
    const message = `a node may ask about ${unusedQueryNamesMax} names of images at once, not ${count}`;
    throw new ShoalError('invalid_argument', message);
  }
  const specs = services.flatMap((one) => [one.spec, one.previousSpec, one.earlierRevision?.spec]);
  const named: Named = { keys: new Set(), fragments: new Set() };
  const references = specs.flatMap((spec) => imagesOf(spec?.task));
  for (const text of new Set([...references, ...kept])) addReference(named, text);
  addRemembered(named, remembered, images);
  return images.filter((image) => !isNamed(image, named)).map(({ id }) => id);
}
