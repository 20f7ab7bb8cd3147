/** Lets `docker rmi` on a manager take account of the tags that the swarm remembers. */
import { isTagged } from '#machine/images/match';
import type { ImageInfo } from '#machine/images/types';
import { fullImageName, rememberedTags } from '#model/images/remembered-tags';
import type { ImageTag } from '#proto/gen/swarm';
import type { Backend } from '../../backend.ts';
import { shortImageName } from '../../convert/image.ts';
import { HttpError } from '../../http/http-error.ts';
import { findImage } from './find-image.ts';

function tagsOfOtherNodes({ swarm }: Backend): readonly ImageTag[] {
  const { controlAvailable, nodeId } = swarm.membership();
  if (!controlAvailable) return [];
  return rememberedTags.all(swarm.localStore().view).filter((tag) => tag.nodeId !== nodeId);
}

/** For a tag that this node lacks. Returns its full name if the swarm has forgotten it. */
export async function forgetTag(
  backend: Backend,
  wanted: string,
  signal: AbortSignal,
): Promise<string | undefined> {
  const tag = tagsOfOtherNodes(backend).find(({ name }) => name === fullImageName(wanted));
  if (tag === undefined || (await findImage(backend, wanted)) !== undefined) return undefined;
  return (await backend.forgetTag(tag.name, signal)) ? tag.name : undefined;
}

/** Throws `HttpError` 409 for a copy that the leader would make again. `records` are all of it. */
export function refuseCopy(backend: Backend, wanted: string, records: readonly ImageInfo[]): void {
  if (records.some(isTagged)) return;
  const tag = tagsOfOtherNodes(backend).find(({ digest }) =>
    records.some(({ targetDigest }) => targetDigest === digest),
  );
  if (tag === undefined) return;
  const why = `the swarm keeps it as ${shortImageName(tag.name)}, so remove that tag`;
  throw new HttpError(409, `conflict: unable to delete ${wanted} (must be forced): ${why}`);
}
