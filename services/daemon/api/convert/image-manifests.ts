/** The manifest of an image, from which `docker images` takes its sizes and its platforms. */
import { mediaTypes } from '#machine/images/registry-client/manifest';
import type { ImageInfo } from '#machine/images/types';
import type { ContainerInfo } from '#machine/runtime/types';

/** The bytes of the documents and layer archives, which a pull or a push transfers. */
export function contentBytes({ manifest, blobs = [] }: ImageInfo): number {
  const distinct = new Map(blobs.map(({ digest, size }) => [digest, size]));
  return [...distinct.values()].reduce((sum, size) => sum + size, manifest?.size ?? 0);
}

/** A node keeps one platform of each image, so there is one entry. */
export function manifestsJson(info: ImageInfo, users: readonly ContainerInfo[]) {
  if (info.manifest === undefined) return [];
  const { digest, size } = info.manifest;
  const { os, architecture, variant } = info.config.platform;
  const platform = { architecture, os, ...(variant === '' ? {} : { variant }) };
  const isDocker = info.blobs?.[0]?.mediaType === mediaTypes.dockerConfig;
  const mediaType = isDocker ? mediaTypes.dockerManifest : mediaTypes.ociManifest;
  const Content = contentBytes(info);
  return [
    {
      ID: digest,
      Descriptor: { mediaType, digest, size, platform },
      Available: true,
      Size: { Content, Total: Content + info.sizeBytes },
      Kind: 'image',
      ImageData: {
        Platform: platform,
        Size: { Unpacked: info.sizeBytes },
        Containers: users.map(({ id }) => id),
      },
    },
  ];
}
