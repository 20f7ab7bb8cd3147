/** The images of a node as a registry sees them: manifests and blobs, addressed by digest. */
import type { Platform } from '../registry-client/platform.ts';

export interface StoredImage {
  /** Of the index or manifest. Imported images have one, too. */
  readonly digest: string;
  readonly platform: Platform;
  /** Whether the image was built, loaded or committed, so that no registry is known to have it. */
  readonly isImported: boolean;
  /** Whether a takeover has copied the name from Docker, and nothing has set it since. */
  readonly isTakenOver?: boolean;
  /** The paths that the image declares with `VOLUME`. */
  readonly volumes?: readonly string[];
  /** The size of its archives and its unpacked layers. */
  readonly diskBytes?: number;
  /** When the image got this name on this node, in milliseconds since 1970. */
  readonly namedAtMs: number;
}

export interface ImageContent {
  /** Finds an image by name, `name@digest` or id. */
  find(reference: string): Promise<StoredImage | undefined>;
  /** The full names of all images. */
  names(): Promise<readonly string[]>;
  /** Undefined if the node does not have the blob. */
  size(digest: string): Promise<number | undefined>;
  /** Yields the blob from `offset` on. Errors: not_found. */
  read(digest: string, offset: number, signal: AbortSignal): AsyncIterable<Uint8Array>;
  /** Reads an index, manifest or configuration. Errors: not_found, data_loss if it is too large. */
  readDocument(digest: string): Promise<Uint8Array>;
  /** Keeps a blob until `addImage` uses it, or for an hour. */
  hold(digest: string): Promise<void>;
  /** Stores and holds a blob. `digest` returns its digest once `body` has ended. */
  write(body: AsyncIterable<Uint8Array>, digest: () => string, signal: AbortSignal): Promise<void>;
  /**
   * Unpacks a stored manifest or index and makes it an image. An empty name makes an image without
   * one. Errors: not_found if a part is missing, data_loss if it is not an image for this node.
   */
  addImage(name: string, digest: string, signal: AbortSignal): Promise<void>;
}
