/**
 * Decides what becomes of each relative path that the services mount. A path to which a service can
 * write lies in a volume. Another one travels as an archive, unless it has no content. A path never
 * leaves a volume that exists, so adding or removing a mount moves no data.
 */
import { dirname, posix } from 'node:path';
import { type ArchiveEntry, hasFiles } from '#model/files/archive';
import type { BindMount } from '#services/shared/compose/specs/bind-mounts';
import { type KeyKind, keyOf, liesAt, liesIn, pathFrom, pathOfKey, upwardsFrom } from './names.ts';
import type { Archive, Home, Layout, PathKind, PathVolume, ProjectFiles } from './types.ts';

export interface LayoutInput {
  /** The directory of the project. */
  readonly directory: string;
  readonly mounts: readonly BindMount[];
  readonly files: Pick<ProjectFiles, 'kindOf' | 'read' | 'follow'>;
  /** The keys of the stack's volumes that a node has, or that a service mounts. */
  readonly volumeKeys: readonly string[];
  /** The keys of the archives that the running services have. */
  readonly archiveKeys: readonly string[];
  /** The paths to leave out of this folder, because no service sees them. */
  readonly hiddenIn?: (folder: string) => readonly string[];
}

interface Source {
  readonly source: string;
  readonly kind: PathKind;
  readonly mounts: readonly BindMount[];
}

const nothing = new Uint8Array();
const folderAt = (path: string): ArchiveEntry => ({
  path,
  kind: 'folder',
  mode: 0o755,
  data: nothing,
});

const isFile = ({ kind }: Source): boolean => kind === 'file' || kind === 'data-file';

/** Adds an entry, and the folders above it. Entries that are there stay. */
function addEntry(entries: Map<string, ArchiveEntry>, entry: ArchiveEntry): void {
  if (entries.has(entry.path)) return;
  entries.set(entry.path, entry);
  if (entry.path !== '') addEntry(entries, folderAt(posix.dirname(entry.path).replace(/^\.$/, '')));
}

/** A node finds a mount point behind a link by itself. */
function isBehindLink(entries: ReadonlyMap<string, ArchiveEntry>, path: string): boolean {
  return upwardsFrom(path).some((above) => entries.get(above)?.kind === 'link');
}

/** Whether the entries give a new volume nothing that it would not have anyway. */
function isBare([top, ...others]: readonly ArchiveEntry[]): boolean {
  const isWritableForAll = ((top?.mode ?? 0) & 0o002) !== 0;
  return others.length === 0 && !isWritableForAll && !top?.owner?.[0];
}

class Planner {
  readonly #input: LayoutInput;
  /** Each after those that it lies in. */
  readonly #sources: readonly Source[];
  readonly #volumes = new Map<Source, PathVolume>();
  readonly #archives = new Map<string, Archive>();
  readonly #unfit = new Map<string, string>();
  readonly #strayLinks = new Map<string, string>();
  /** The targets of the mounted links. */
  readonly #linked: string[] = [];

  constructor(input: LayoutInput) {
    this.#input = input;
    const mounted = Map.groupBy(input.mounts, ({ source }) => source);
    // A folder also shows the volumes inside it that no service mounts any more.
    const former = input.volumeKeys
      .flatMap((key) => pathOfKey(input.directory, key) ?? [])
      .filter((path) => input.mounts.some(({ source }) => liesIn(path, source)));
    this.#sources = [...new Set([...mounted.keys(), ...former])]
      .map((source) => ({ source, mounts: mounted.get(source) ?? [] }))
      .map((one) => ({ ...one, kind: input.files.kindOf(one.source) }))
      .filter(({ kind }) => kind !== 'foreign')
      .sort((a, b) => (a.source < b.source ? -1 : 1));
  }

  plan(): Layout {
    for (const one of this.#sources) this.#placeWritten(one);
    const written = new Set(this.#volumes.keys());
    // A folder leaves out the paths in it that have a volume, so those come first.
    for (const one of this.#sources.toReversed()) {
      if (!this.#volumes.has(one)) this.#placeReadOnly(one);
    }
    for (const members of Map.groupBy(this.#volumes, ([, { key }]) => key).values())
      this.#fillVolume(members);
    // Git ignores many keys and settings, so a second checkout may lack them.
    for (const one of this.#volumes.keys()) {
      const hasInner = this.#sources.some(({ source }) => liesIn(source, one.source));
      if (one.kind === 'missing' && !hasInner && this.#wasArchive(one))
        this.#unfit.set(one.source, 'is missing, but the running services have its files');
    }
    const paths = this.#sources.map((one) => ({
      ...one,
      home: this.#homeOf(one),
      hasWriter: written.has(one),
    }));
    return { paths, archives: this.#archives, unfit: this.#unfit, strayLinks: this.#strayLinks };
  }

  #key(kind: KeyKind, path: string): string {
    return keyOf(kind, this.#input.directory, path);
  }

  #wasArchive({ source }: Source): boolean {
    return this.#input.archiveKeys.includes(this.#key('ro', source));
  }

  #homeOf(one: Source): Home {
    const volume = this.#volumes.get(one);
    if (volume === undefined) return { kind: 'archive', key: this.#key('ro', one.source) };
    return { kind: 'volume', key: volume.key, subpath: pathFrom(volume.folder, one.source) };
  }

  #fileVolume({ source }: Source): PathVolume {
    return { key: this.#key('file', source), folder: dirname(source) };
  }

  #ownVolume(one: Source): PathVolume {
    if (isFile(one)) return this.#fileVolume(one);
    return { key: this.#key('path', one.source), folder: one.source };
  }

  /** The nearest volume that exists at the path or above it. */
  #existingVolume(one: Source): PathVolume | undefined {
    const folders = upwardsFrom(one.source).slice(isFile(one) ? 1 : 0);
    const candidates = [
      ...(one.kind === 'folder' ? [] : [this.#fileVolume(one)]),
      ...folders.map((folder) => ({ key: this.#key('path', folder), folder })),
    ];
    return candidates.find(({ key }) => this.#input.volumeKeys.includes(key));
  }

  /** Most files that are mounted without `ro` are configuration, which must not pin a service. */
  #isMountedWritable(one: Source): boolean {
    const isData =
      one.kind !== 'file' || this.#input.volumeKeys.includes(this.#fileVolume(one).key);
    return one.mounts.some(({ isReadOnly, saysWritable }) => (isData ? !isReadOnly : saysWritable));
  }

  /** Whether the service mounts the path, or a folder around it, read-only on top of `outer`. */
  #isCovered({ source }: Source, outer: BindMount): boolean {
    return this.#input.mounts.some(
      (cover) =>
        cover.service === outer.service &&
        cover.isReadOnly &&
        liesIn(cover.source, outer.source) &&
        (cover.source === source || liesIn(source, cover.source)) &&
        cover.target === posix.join(outer.target, pathFrom(outer.source, cover.source)),
    );
  }

  #placeWritten(one: Source): void {
    const writer = this.#sources.findLast(
      ({ source, mounts }) =>
        liesIn(one.source, source) &&
        mounts.some((mount) => !mount.isReadOnly && !this.#isCovered(one, mount)),
    );
    const inherited = writer && this.#volumes.get(writer);
    const isOwn = one.mounts.length === 0 || this.#isMountedWritable(one);
    const fresh = isOwn ? this.#ownVolume(one) : inherited;
    if (fresh === undefined) return;
    const existing = this.#existingVolume(one);
    // A file in a written folder stays in that folder, so that a program can replace it.
    // So does a link to another place in it, which both must show.
    const stays = isFile(one) || (writer !== undefined && this.#isLinkIn(writer, one));
    this.#volumes.set(one, existing ?? (stays ? (inherited ?? fresh) : fresh));
  }

  #isLinkIn(outer: Source, { source }: Source): boolean {
    return (this.#input.files.follow(outer.source, source) ?? source) !== source;
  }

  /** A node follows the links in the path of `inner`, but finds only what that volume has. */
  #checkLinks(outer: Source, inner: Source, others: readonly Source[]): void {
    const target = this.#input.files.follow(outer.source, inner.source);
    if (target === inner.source) return;
    if (target === undefined || others.some(({ source }) => liesAt(target, source)))
      this.#strayLinks.set(inner.source, outer.source);
    else this.#linked.push(target);
  }

  #placeReadOnly(one: Source): void {
    const { source, kind } = one;
    const key = this.#key('ro', source);
    const inner = this.#sources.filter((other) => liesIn(other.source, source));
    const entries = this.#read(
      one,
      inner.filter((other) => this.#volumes.has(other)),
    );
    const hasContent = entries !== undefined && (hasFiles(entries) || inner.length > 0);
    if (entries !== undefined && (hasContent || (this.#wasArchive(one) && kind !== 'missing'))) {
      this.#archives.set(key, { source, entries });
      return;
    }
    this.#volumes.set(one, this.#existingVolume(one) ?? this.#ownVolume(one));
  }

  #hiddenIn(folder: string): Source[] {
    return (this.#input.hiddenIn?.(folder) ?? [])
      .filter((path) => liesIn(path, folder))
      .filter((path) => !this.#linked.some((one) => liesAt(one, path) || liesIn(path, one)))
      .map((source) => ({ source, kind: this.#input.files.kindOf(source), mounts: [] }))
      .filter(({ kind }) => kind !== 'missing');
  }

  /** Puts an empty mount point in place of each of the `inner` paths. Undefined if the path is unfit. */
  #read({ source, kind }: Source, inner: readonly Source[]): ArchiveEntry[] | undefined {
    const others = [...inner, ...this.#hiddenIn(source)];
    const skipped = others.map((other) => other.source);
    const reading = kind === 'missing' ? undefined : this.#input.files.read(source, skipped);
    if (reading?.kind === 'unfit') {
      this.#unfit.set(source, reading.reason);
      return undefined;
    }
    const entries = new Map((reading?.entries ?? [folderAt('')]).map((one) => [one.path, one]));
    for (const other of others) {
      if (skipped.some((outer) => liesIn(other.source, outer))) continue;
      const point = folderAt(pathFrom(source, other.source));
      if (isBehindLink(entries, point.path)) continue;
      addEntry(entries, isFile(other) ? { ...point, kind: 'file', mode: 0o644 } : point);
    }
    return [...entries.values()];
  }

  /** The archive has only the paths that are mounted, which may be less than the volume's folder. */
  #fillVolume(members: readonly (readonly [Source, PathVolume])[]): void {
    const byPath = new Map<string, ArchiveEntry>();
    const outermost = members.filter(
      ([{ source }]) => !members.some(([other]) => liesIn(source, other.source)),
    );
    for (const [one, { key, folder }] of outermost) {
      if (one.kind === 'missing' && one.source !== folder) continue;
      const others = this.#sources.filter(
        (other) => liesIn(other.source, one.source) && this.#volumes.get(other)?.key !== key,
      );
      for (const [inner] of members.filter(([{ source }]) => liesIn(source, one.source)))
        this.#checkLinks(one, inner, others);
      const entries = this.#read(one, others);
      if (entries === undefined) return;
      const subpath = pathFrom(folder, one.source);
      for (const entry of entries)
        addEntry(byPath, { ...entry, path: [subpath, entry.path].filter(Boolean).join('/') });
    }
    const entries = [...byPath.values()];
    const [first] = outermost;
    if (first === undefined) return;
    const [{ source, kind }, { key }] = first;
    // To remove the last file of a folder is an edit, too.
    const isEmptied = kind === 'folder' && this.#input.archiveKeys.includes(key);
    if (isEmptied || !isBare(entries)) this.#archives.set(key, { source, entries });
  }
}

export function layOut(input: LayoutInput): Layout {
  return new Planner(input).plan();
}
