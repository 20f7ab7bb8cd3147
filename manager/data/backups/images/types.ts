/** How the leader moves images between the nodes and a backup target. */
import type { Repository } from '#lib/restic/types';
import type { Client } from '#lib/rpc/types';
import type { AgentService, ImageLocation } from '#proto/gen/shoal';
import type { SavedImage } from '#proto/gen/swarm';

/** An image on a node. */
export interface ImageOnNode {
  /** A full name with the digest. */
  readonly reference: string;
  readonly holder: Pick<Client<typeof AgentService>, 'readImage'>;
}

export interface ImageBlob {
  readonly digest: string;
  readonly size: number;
}

/** The part that knows the format of images, and the leader's own disk. It verifies each blob. */
export interface ImageFiles {
  /** All blobs of the image that the node has. */
  blobsOf(image: ImageOnNode, signal: AbortSignal): Promise<ImageBlob[]>;
  /** Makes a snapshot of these blobs, and returns its id. */
  upload(
    repository: Repository,
    image: ImageOnNode,
    blobs: readonly ImageBlob[],
    signal: AbortSignal,
  ): Promise<string>;
  /** Gives the leader's node the image; with `tag`, also under that name. */
  restore(
    repository: Repository,
    image: SavedImage,
    tag: string | undefined,
    signal: AbortSignal,
  ): Promise<void>;
}

export interface ImageAccess {
  readonly files: ImageFiles;
  /** Finds a node that has the tag or the digest. */
  locate(reference: string): Promise<ImageLocation>;
  holderOf(nodeId: string): ImageOnNode['holder'];
  /** See `TagDigests`. Absent where no registry can be asked. */
  readonly isPublic?: ((reference: string, signal: AbortSignal) => Promise<boolean>) | undefined;
}
