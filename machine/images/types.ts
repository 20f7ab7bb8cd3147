/** The interfaces of a node's images and of registries. */
import type { RegistryAuth } from './registry-client/credentials.ts';
import type { Healthcheck, ImageConfig } from './registry-client/image-config.ts';
import type { ImageSource } from './registry-client/registry.ts';

type StoredBlob = { readonly digest: string; readonly size: number; readonly mediaType?: string };

/** The text of the image's /etc/passwd and /etc/group; empty for missing files. */
export interface UserDatabase {
  readonly passwd: string;
  readonly group: string;
}

/** An image on this node. */
export interface ImageInfo {
  /** The name in full form, e.g. `docker.io/library/busybox:latest`. */
  readonly name: string;
  /**
   * Digest of the index or manifest, as in `RepoDigests`. Empty for an imported image, because no
   * registry has that digest.
   */
  readonly digest: string;
  /** Like `digest`, but an imported image has one, too. Services are pinned to it. */
  readonly targetDigest?: string;
  readonly origin?: ImageOrigin;
  /** Digest of the image configuration: Docker's image id. */
  readonly configDigest: string;
  readonly sizeBytes: number;
  readonly createdAt: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly architecture: string;
  readonly os: string;
  readonly healthcheck: Healthcheck | undefined;
  /** Paths that get a new volume unless the request has a mount there. */
  readonly volumes: readonly string[];
  /** The complete configuration of the image. */
  readonly config: ImageConfig;
  /** The disk usage of each layer in `config.diffIds`; empty if it is not known. */
  readonly layerBytes: readonly number[];
  /** The configuration and the layer archives, which the node keeps besides the unpacked files. */
  readonly blobs?: readonly StoredBlob[];
  /** The manifest that names them. For an index, the one that this node uses. */
  readonly manifest?: StoredBlob;
}

/** An image in a registry. */
export interface RemoteImage {
  readonly mediaType: string;
  /** The digest of the index or manifest. */
  readonly digest: string;
  readonly sizeBytes: number;
  readonly platforms: readonly { readonly architecture: string; readonly os: string }[];
  /** Set if a rate limit has left only the digest to be had. */
  readonly warning?: string;
}

/** Registry requests that do not pull an image. */
export interface Registries {
  /**
   * Resolves a full name. `isOptional` is for callers that do not need the result: it uses a short
   * timeout. For `stack`, see `PullOptions`. Errors: not_found, unauthenticated, unavailable.
   */
  resolve(
    reference: string,
    auth: RegistryAuth | undefined,
    signal: AbortSignal,
    isOptional?: boolean,
    stack?: string,
  ): Promise<RemoteImage>;
  /** The paths that the image of a full name declares with `VOLUME`. Errors: those of `resolve`. */
  volumesOf?(
    reference: string,
    auth: RegistryAuth | undefined,
    signal: AbortSignal,
    stack?: string,
  ): Promise<readonly string[]>;
  /**
   * Checks credentials. Returns an identity token, which replaces the password in later logins, or
   * ''. Errors: unauthenticated, unavailable.
   */
  login(server: string, auth: RegistryAuth, signal: AbortSignal): Promise<string>;
}

/** Watches tags. */
export interface TagDigests {
  /**
   * The digest that the tag in a full name stands for now. `credentials` are encoded as in the spec
   * of a service. Errors: not_found, unauthenticated, unavailable, resource_exhausted.
   */
  digestOf(
    reference: string,
    credentials: string,
    signal: AbortSignal,
    stack?: string,
  ): Promise<string>;
  /** Whether a machine without any login can pull the image. Rejects if the registry does not say. */
  isPublic(reference: string, signal: AbortSignal): Promise<boolean>;
}

/**
 * `pull`: this node has pulled the image under this name. `registry`: a registry had its digest, as
 * for a copy from another node. `import`: no registry is known to have it. `takeover`: an import
 * that had this name in the node's Docker Engine. `deployment`: an import that the swarm owns.
 */
export type ImageOrigin = 'pull' | 'registry' | 'import' | 'takeover' | 'deployment';

export interface PullProgress {
  readonly id: string;
  readonly status: string;
  readonly current?: number;
  readonly total?: number;
}

export interface PullOptions {
  /** `os/architecture[/variant]`; by default the platform of this node. */
  readonly platform?: string;
  /**
   * For an image that is already on this node: the pull does nothing if the tag has not changed,
   * and uses a short timeout.
   */
  readonly isRefresh?: boolean;
  /**
   * For a service: its stack, or ''. It decides whether a credential helper may be asked. Only the
   * pulls of services pause after a rate limit. They and copies do not wait for the sync of layers.
   */
  readonly stack?: string;
  /** Replaces the registry. */
  readonly from?: { readonly source: ImageSource; readonly origin: ImageOrigin };
}

export interface Images {
  /** Set by the machine. A pull of such an image unpacks only verified bytes. */
  needsSignature?: (name: string) => boolean;
  /** Finds a local image by name, digest or id prefix. Never contacts a registry. */
  find(reference: string): Promise<ImageInfo | undefined>;
  list(): Promise<readonly ImageInfo[]>;
  /** The images that `find` and `list` have left out. `remove` takes their names. */
  damaged(): readonly DamagedImage[];
  /**
   * Pulls the image from its registry. Errors: not_found, unauthenticated, unavailable,
   * invalid_argument (malformed reference or platform).
   */
  pull(
    reference: string,
    auth: RegistryAuth | undefined,
    signal: AbortSignal,
    onProgress?: (progress: PullProgress) => void,
    options?: PullOptions,
  ): Promise<ImageInfo>;
  /**
   * Loads a tar of `docker save` or an OCI layout, plain or gzipped. Returns the loaded names. With
   * `platforms`, each image must be for one of them, or nothing is loaded (not_found).
   */
  importArchive(
    archive: AsyncIterable<Uint8Array>,
    signal: AbortSignal,
    platforms?: readonly string[],
  ): Promise<readonly string[]>;
  /**
   * Copies the content of the image's directory `path` into the empty directory `target`, with
   * owners, modes and attributes, also those of the directory itself. `target` must not be in use.
   * Symbolic links are copied as links and never followed out of the image. Returns false if the
   * image has no such directory. Errors: not_found (image), unavailable (disk full, timeout).
   */
  copyOut(reference: string, path: string, target: string, signal: AbortSignal): Promise<boolean>;
  /** Reads the image's passwd and group files. Errors: not_found. */
  users(reference: string): Promise<UserDatabase>;
  /**
   * Gives an image another name, in full form. An image that had the name stays without it. Errors:
   * not_found.
   */
  tag(reference: string, name: string, origin?: ImageOrigin): Promise<void>;
  /**
   * Removes a name or, for an id, all names. The image goes with its last name, unless `keepsImage`.
   * Errors: not_found.
   */
  remove(reference: string, keepsImage?: boolean): Promise<RemovedImage>;
}

/** An image whose manifest or configuration cannot be read. */
export interface DamagedImage {
  readonly name: string;
  readonly reason: string;
}

export interface RemovedImage {
  readonly untagged: readonly string[];
  readonly deleted: readonly string[];
}

export interface CommitRequest {
  /** The full name of the new image; empty for none. */
  readonly name: string;
  readonly author: string;
  readonly comment: string;
  /** For the history of the image. */
  readonly createdBy: string;
  /** The defaults for containers, in the form of the image's configuration. */
  readonly config: Readonly<Record<string, unknown>>;
}
