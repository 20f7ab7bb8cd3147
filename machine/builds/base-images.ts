/**
 * Finds the images that a build reads: on this node, among the loaded images of its swarm, or in their
 * registry. The node pulls them, with its mirrors and certificates.
 */
import { isIdOf } from '../images/match.ts';
import { isImageFor, type Platform, platformText } from '../images/registry-client/platform.ts';
import {
  familiarName,
  parseReference,
  referenceName,
} from '../images/registry-client/reference.ts';
import type { ImageInfo, Images, PullProgress } from '../images/types.ts';
import type { BuildRequest, Report } from './types.ts';

export interface WantedBase {
  /** In full form. */
  readonly name: string;
  /** Whether this node has an image of that name. */
  readonly hasOwn: boolean;
  readonly signal: AbortSignal;
  onStatus(message: string): void;
}

export interface SwarmBases {
  /** Gives this node the loaded or built image that the name means in the swarm, if there is one. */
  find(wanted: WantedBase): Promise<ImageInfo | undefined>;
  /** Tells the swarm that its deployments build on the tag. */
  noteUse(name: string): void;
}

export interface BaseDeps {
  readonly images: Pick<Images, 'find' | 'pull'>;
  readonly swarm?: SwarmBases | undefined;
  readonly report: Report;
}

export async function findBaseImage(
  { reference, platform }: { readonly reference: string; readonly platform: Platform | undefined },
  request: Pick<BuildRequest, 'pulls' | 'client' | 'isForDeployment'>,
  deps: BaseDeps,
  signal: AbortSignal,
): Promise<ImageInfo> {
  const local = await deps.images.find(reference);
  if (local !== undefined && isIdOf(local, reference)) return local;
  const parsed = parseReference(reference);
  const name = referenceName(parsed);
  const shown = new Map<string, string>();
  // A pull does not wait for the client, so only the few changes of status are reported.
  const show = ({ id, status }: PullProgress): void => {
    if (shown.get(id) !== status) void deps.report({ kind: 'pull', progress: { id, status } });
    shown.set(id, status);
  };
  if (!request.pulls) {
    // A deployment must give the same result on each manager, and another may have a newer image.
    const mayBeOld = request.isForDeployment && local?.digest === '' && parsed.digest === '';
    const hasOwn = local !== undefined;
    const onStatus = (status: string): void => show({ id: '', status });
    const shared =
      !hasOwn || mayBeOld ? await deps.swarm?.find({ name, hasOwn, signal, onStatus }) : undefined;
    const found = [shared, local].find(
      (one) => one && (platform === undefined || isImageFor(one.config.platform, platform)),
    );
    if (found?.digest === '' && request.isForDeployment) deps.swarm?.noteUse(name);
    if (found !== undefined) return found;
  }
  show({ id: parsed.tag || parsed.digest, status: `Pulling from ${parsed.path}` });
  const auth = await request.client.login(parsed.domain, signal);
  const options = platform === undefined ? {} : { platform: platformText(platform) };
  const image = await deps.images.pull(name, auth, signal, show, options);
  const isSame = image.configDigest === local?.configDigest;
  const outcome = isSame ? 'Image is up to date' : 'Downloaded newer image';
  show({ id: '', status: `Status: ${outcome} for ${familiarName(name)}` });
  return image;
}
