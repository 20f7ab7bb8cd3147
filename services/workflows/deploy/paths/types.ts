/** What carrying the paths of a project reads, and what it makes of them. */
import type { ArchiveEntry, Owner } from '#model/files/archive';
import type { BindMount } from '#services/shared/compose/specs/bind-mounts';

/**
 * A `data-file` is empty or a database, so a program is meant to write to it. A `foreign` path is not
 * the project's, and stays a bind mount.
 */
export type PathKind = 'missing' | 'folder' | 'file' | 'data-file' | 'foreign';

export type Reading =
  | { readonly kind: 'read'; readonly entries: readonly ArchiveEntry[] }
  /** `reason` completes a sentence whose subject is the path. */
  | { readonly kind: 'unfit'; readonly reason: string };

/** The files of the project on the client. Paths are absolute. */
export interface ProjectFiles {
  kindOf(path: string): PathKind;
  /** Reads a file or folder that exists, without the paths in `skipped`. */
  read(path: string, skipped: readonly string[]): Reading;
  /**
   * Where a path in `folder` leads, without links. Undefined if a link in the path is absolute, leads out
   * of the folder or has no end.
   */
  follow(folder: string, path: string): string | undefined;
  /** That of the project's directory. Undefined on Windows and in the checkout of a push. */
  owner(): Owner | undefined;
  /** For a path that is unfit. Undefined if it is missing or cannot be read. */
  fingerprint(path: string): string | undefined;
}

/** A volume that stands for a path of the project. */
export interface PathVolume {
  /** Its key under `volumes`, which names it and its archive. */
  readonly key: string;
  /** The folder that the volume's own directory stands for. */
  readonly folder: string;
}

/** Where the containers find a path. */
export type Home =
  | { readonly kind: 'archive'; readonly key: string }
  | { readonly kind: 'volume'; readonly key: string; readonly subpath: string };

export interface CarriedPath {
  readonly source: string;
  readonly kind: PathKind;
  readonly mounts: readonly BindMount[];
  readonly home: Home;
  /** Whether a service can write to it, also through a folder around it. */
  readonly hasWriter: boolean;
}

export interface Archive {
  /** The path whose content it has. */
  readonly source: string;
  readonly entries: readonly ArchiveEntry[];
}

export interface Layout {
  /** Each after the paths that it lies in. */
  readonly paths: readonly CarriedPath[];
  /** By the key of their home. A volume has none if the project has nothing for it. */
  readonly archives: ReadonlyMap<string, Archive>;
  /** Paths that cannot travel, with the reason. Only a volume that has data can do without them. */
  readonly unfit: ReadonlyMap<string, string>;
  /** Paths with a link that leads out of their volume, with the folder for which that stands. */
  readonly strayLinks: ReadonlyMap<string, string>;
}
