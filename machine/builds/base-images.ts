/** Finds the images that a build reads. The node pulls them, with its mirrors and certificates. */
import { isImageFor, type Platform, platformText } from '../images/registry-client/platform.ts';
import {
  familiarName,
  parseReference,
  referenceName,
} from '../images/registry-client/reference.ts';
import type { ImageInfo, Images, PullProgress } from '../images/types.ts';
import type { BuildRequest, Report } from './types.ts';

export async function findBaseImage(
  { reference, platform }: { readonly reference: string; readonly platform: Platform | undefined },
  request: Pick<BuildRequest, 'pulls' | 'client'>,
  deps: { readonly images: Pick<Images, 'find' | 'pull'>; readonly report: Report },
  signal: AbortSignal,
): Promise<ImageInfo> {
  const local = await deps.images.find(reference);
  if (local !== undefined) {
    const isId = local.configDigest.startsWith(`sha256:${reference.replace(/^sha256:/, '')}`);
    const fits = platform === undefined || isImageFor(local.config.platform, platform);
    if (isId || (fits && !request.pulls)) return local;
  }
  const parsed = parseReference(reference);
  const name = referenceName(parsed);
  const shown = new Map<string, string>();
  // A pull does not wait for the client, so only the few changes of status are reported.
  const show = ({ id, status }: PullProgress): void => {
    if (shown.get(id) !== status) void deps.report({ kind: 'pull', progress: { id, status } });
    shown.set(id, status);
  };
  show({ id: parsed.tag || parsed.digest, status: `Pulling from ${parsed.path}` });
  const auth = await request.client.login(parsed.domain, signal);
  const options = platform === undefined ? {} : { platform: platformText(platform) };
  const image = await deps.images.pull(name, auth, signal, show, options);
  const isSame = image.configDigest === local?.configDigest;
  const outcome = isSame ? 'Image is up to date' : 'Downloaded newer image';
  show({ id: '', status: `Status: ${outcome} for ${familiarName(name)}` });
  return image;
}
