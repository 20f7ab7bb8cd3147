/** The tags that the swarm remembers: those of the images that users have loaded on trusted nodes. */
import { unlessInvalid } from '#lib/errors';
import { ImageTag, type Service } from '#proto/gen/swarm';
import { imageReferenceText, parseImageReference } from '../base/image-reference.ts';
import { stableSpecOf } from '../release/release.ts';
import { type ResourceView, StoredKind } from '../stored/stored-kind.ts';
import { imagesOf } from './signatures.ts';

export const rememberedTags = new StoredKind('shoal.image-tag', ImageTag);

export function tagKeyOf({ name, architecture }: Pick<ImageTag, 'name' | 'architecture'>): string {
  return `${name}/${architecture}`;
}

/** `name` is in full form. */
export function tagsNamed(view: ResourceView, name: string): ImageTag[] {
  return rememberedTags.all(view).filter((tag) => tag.name === name);
}

export function pinnedNameOf({ name, digest }: ImageTag): string {
  return `${name}@${digest}`;
}

/** Undefined for a template, and for other text that is not a name. */
export function fullImageName(text: string): string | undefined {
  return unlessInvalid(() => imageReferenceText(parseImageReference(text)));
}

/** The full names that the service's tasks look up, because they have no digest. */
export function unpinnedTagsOf(service: Service): string[] {
  return [service.spec, service.earlierRevision?.spec, stableSpecOf(service)]
    .flatMap((spec) => imagesOf(spec?.task))
    .filter((text) => !text.includes('@'))
    .flatMap((text) => fullImageName(text) ?? []);
}
