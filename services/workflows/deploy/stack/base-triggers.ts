/** Reads the ONBUILD steps of an image on which the daemon has just built. */
import type { DistributionJson } from '#services/shared/api-types/node';
import { type Api, unlessRefused } from '#services/shared/client/api';
import { distributionPath } from '#services/shared/service-spec/pinned-image';

interface ImageJson {
  readonly Config: { readonly OnBuild?: readonly string[] | null };
}

/**
 * Undefined if the daemon does not have the image. The build has used the daemon's own tag, or a copy
 * of another node's, which has only a digest. The result has the steps of both.
 */
export async function triggersOf(client: Api, name: string): Promise<string[] | undefined> {
  const inspect = (reference: string): Promise<ImageJson | undefined> =>
    unlessRefused(client.get<ImageJson>(`/images/${encodeURI(reference)}/json`));
  const shared = name.includes('@')
    ? undefined
    : await unlessRefused(client.get<DistributionJson>(distributionPath(name), { from: 'nodes' }));
  const copy = shared && (await inspect(`${name}@${shared.Descriptor.digest}`));
  const images = [await inspect(name), copy].flatMap((image) => image ?? []);
  if (images.length === 0) return undefined;
  return [...new Set(images.flatMap(({ Config }) => Config.OnBuild ?? []))];
}
