/** Tells the leader which tags this node has, so that the swarm can remember them. */
import type { Clock } from '#lib/clock';
import type { Client } from '#lib/rpc/types';
import type { ImageContent } from '#machine/images/content/types';
import { isTagged } from '#machine/images/match';
import type { DamagedImage, ImageInfo } from '#machine/images/types';
import type { AgentService, NodeTag } from '#proto/gen/shoal';
import { imageCalls } from './image-calls.ts';

/** Of the tags that the leader has not asked for. It remembers far fewer. */
const newTagsMax = 1_000;

export interface TagSource {
  readonly content: ImageContent;
  readonly images: {
    list(): Promise<readonly Pick<ImageInfo, 'name' | 'configDigest' | 'origin'>[]>;
    damaged(): readonly DamagedImage[];
  };
}

export function tagCalls(
  { content, images }: TagSource,
  clock: Clock,
): Pick<Client<typeof AgentService>, 'listImageTags'> {
  const { findImage } = imageCalls(content, clock);
  return {
    listImageTags: async ({ names }) => {
      const asked = new Set(names);
      const tags: NodeTag[] = [];
      for (const { name, origin } of (await images.list()).filter(isTagged)) {
        const isLoaded = origin === 'import';
        if (!isLoaded && !asked.has(name)) continue;
        const image = await findImage({ reference: name, platform: '' });
        if (image.digest !== '') tags.push({ name, image, isLoaded });
      }
      const others = tags
        .filter(({ name }) => !asked.has(name))
        .sort((a, b) => (a.image?.ageMs ?? 0) - (b.image?.ageMs ?? 0));
      return {
        tags: [...tags.filter(({ name }) => asked.has(name)), ...others.slice(0, newTagsMax)],
        damagedNames: images.damaged().flatMap(({ name }) => (asked.has(name) ? name : [])),
      };
    },
  };
}
