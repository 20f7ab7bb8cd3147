/** The size of the question with which a node asks the leader for its unused images. */
import type { ImageNames } from '#proto/gen/shoal';

/** Ids, names and digests in one question. The leader matches this many within milliseconds. */
export const unusedQueryNamesMax = 1_000;

export function nameCountOf({ names, digests }: ImageNames): number {
  return 1 + names.length + digests.length;
}

/** Splits images into questions that the leader accepts. An image with too many names is left out. */
export function unusedQueries(images: readonly ImageNames[]): readonly (readonly ImageNames[])[] {
  const queries: ImageNames[][] = [];
  let room = 0;
  for (const image of images.filter((each) => nameCountOf(each) <= unusedQueryNamesMax)) {
    if (nameCountOf(image) > room) {
      queries.push([]);
      room = unusedQueryNamesMax;
    }
    queries.at(-1)?.push(image);
    room -= nameCountOf(image);
  }
  return queries;
}
