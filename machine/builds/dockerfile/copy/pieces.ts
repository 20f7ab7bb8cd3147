/** Finds or makes the files of a COPY or ADD, as pieces that buildah can copy without any choice. */
import { stat } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { explain, isShoalError } from '#lib/errors';
import { atPath, fromBytes, toBytes } from '#lib/files/walk';
import { maskPassword } from '../../../images/registry-client/transport/proxy.ts';
import { BuildContext } from '../../context/context.ts';
import type { StepDeps } from '../chain.ts';
import { refusal } from '../errors.ts';
import { isOddPath } from '../literal.ts';
import { type Root, type Slot, shelfName } from '../shelf.ts';
import { applyMode } from './modes.ts';
import type { Copy, CopySource } from './options.ts';
import { copyFile, copyTree, isArchive } from './prepare.ts';
import { download, type RemoteSource } from './remote.ts';
import { findMatches, findPath, hasWildcard, type Match, notFound, selectionOf } from './select.ts';

export interface Piece {
  /** An image or the shelf. For an archive, the directory on the node that has it. */
  readonly from: string;
  readonly path: string;
  /** `unknown` for a path in an image that was not looked at. */
  readonly kind: 'file' | 'directory' | 'archive' | 'unknown';
  readonly mode: number | undefined;
}

type PathSource = Extract<CopySource, { kind: 'path' }>;

/** Files that the daemon can read, and where buildah finds the same. */
interface View {
  readonly files: BuildContext;
  readonly from: string;
  readonly prefix: string;
}

const plainCopy: Omit<Copy, 'from'> = {
  ...{ kind: 'copy', sources: [], destination: '', owner: '', mode: undefined },
  ...{ excludes: [], isLinked: false, unpacks: false },
};

function withView<T>(root: Root, { host }: StepDeps, work: (view: View) => Promise<T>): Promise<T> {
  if (root.kind === 'files') return work({ ...root, from: shelfName });
  return host.withFiles(root.id, (files) => work({ files, from: root.id, prefix: '/' }));
}

function octalOf({ mode }: Copy): number | undefined {
  return typeof mode === 'number' ? mode : undefined;
}

function changesTrees(copy: Copy, kept: string): boolean {
  return kept !== '' || copy.excludes.length > 0 || typeof copy.mode === 'object';
}

async function directoryPiece(
  { files, from, prefix }: View,
  match: Match,
  kept: string,
  copy: Copy,
  { shelf, host }: StepDeps,
): Promise<Piece> {
  const path = fromBytes(match.path);
  const common = { kind: 'directory', mode: octalOf(copy) } as const;
  if (!changesTrees(copy, kept) && !isOddPath(path)) {
    return { ...common, from, path: posix.join(prefix, path) };
  }
  const slot = await shelf.slotFor(from);
  const rules = selectionOf(kept, copy.excludes);
  const mode = typeof copy.mode === 'object' ? copy.mode : undefined;
  await copyTree({ files, match, rules, mode }, slot.path, host.signal);
  return { ...common, from: shelfName, path: slot.prefix };
}

async function filePiece(view: View, match: Match, copy: Copy, deps: StepDeps): Promise<Piece> {
  const { files, from, prefix } = view;
  const path = fromBytes(match.path);
  const name = fromBytes(match.name);
  const mode = copy.mode === undefined ? undefined : applyMode(copy.mode, match.stats.mode, false);
  const hasFlags = copy.owner !== '' || mode !== undefined;
  const isRenamed = posix.basename(path) !== name;
  const unpacks = copy.unpacks && (await isArchive(files, match, hasFlags || isRenamed));
  if (!isOddPath(path) && (unpacks || !isRenamed)) {
    if (unpacks) return { kind: 'archive', from: files.path, path, mode: undefined };
    return { kind: 'file', from, path: posix.join(prefix, path), mode };
  }
  // buildah finds no file with wildcards in its name, but copies the directory that has it.
  const slot = await deps.shelf.slotFor(from);
  const isWrapped = !unpacks && isOddPath(name) && copy.destination.endsWith('/');
  const given = isWrapped || !isOddPath(name) ? name : 'file';
  await copyFile({ files, match, name: given }, slot.path, deps.host.signal);
  if (unpacks) return { kind: 'archive', from: slot.path, path: `/${given}`, mode: undefined };
  const copied = isWrapped ? slot.prefix : posix.join(slot.prefix, given);
  return { kind: 'file', from: shelfName, path: copied, mode };
}

async function piecesIn(
  view: View,
  { path, kept }: PathSource,
  copy: Copy,
  deps: StepDeps,
): Promise<readonly Piece[]> {
  const whole = posix.join(path, kept);
  if (kept !== '' && !hasWildcard(whole)) {
    const exists = await atPath(view.files.path, toBytes(whole), false, () => true);
    if (exists === undefined) throw notFound(whole, copy.from);
  }
  const pieces: Piece[] = [];
  for (const match of await findMatches(view.files, path, copy.from)) {
    const piece = match.stats.isDirectory()
      ? directoryPiece(view, match, kept, copy, deps)
      : filePiece(view, match, copy, deps);
    pieces.push(await piece);
  }
  return pieces;
}

async function fetchInto(source: RemoteSource, path: string, { host }: StepDeps): Promise<void> {
  try {
    if (source.kind === 'url') return await download(source, path, host);
    const commit = await host.clone(source, path);
    if (!commit.startsWith(source.checksum)) {
      throw refusal(`its commit is ${commit}, not ${source.checksum}`);
    }
  } catch (error) {
    host.signal.throwIfAborted();
    const reason = isShoalError(error) ? error.message : explain(error);
    throw refusal(`cannot use ${maskPassword(source.url)}: ${reason}`);
  }
}

async function remotePieces(
  source: RemoteSource,
  copy: Copy,
  deps: StepDeps,
): Promise<readonly Piece[]> {
  const slot = await deps.shelf.slot();
  const name = source.kind === 'url' ? source.name : 'repository';
  await fetchInto(source, join(slot.path, name), deps);
  if (source.kind === 'url')
    return [await ownFilePiece(slot, name, { ...copy, unpacks: source.unpacks }, deps)];
  const files = new BuildContext(join(slot.path, name));
  const view = { files, from: shelfName, prefix: posix.join(slot.prefix, name) };
  const path = posix.resolve('/', source.directory);
  const options = { ...copy, from: 'the repository', unpacks: false };
  return piecesIn(view, { kind: 'path', path, kept: '' }, options, deps);
}

/** For a file that the build has written to the shelf. */
async function ownFilePiece(
  { path, prefix }: Slot,
  name: string,
  copy: Copy,
  deps: StepDeps,
): Promise<Piece> {
  const match = {
    path: toBytes(`/${name}`),
    name: toBytes(name),
    stats: await stat(join(path, name)),
  };
  return filePiece({ files: new BuildContext(path), from: shelfName, prefix }, match, copy, deps);
}

async function pathPieces(
  root: Root,
  sources: readonly PathSource[],
  copy: Copy,
  deps: StepDeps,
): Promise<readonly Piece[]> {
  const isPlain = ({ path, kept }: PathSource): boolean =>
    !isOddPath(path) && !changesTrees(copy, kept);
  // Looking into an image takes several calls of buildah.
  const isDecided = sources.length === 1 || copy.destination.endsWith('/');
  if (root.kind === 'image' && isDecided && sources.every(isPlain)) {
    return sources.map(({ path }) => ({
      kind: 'unknown',
      from: root.id,
      path,
      mode: octalOf(copy),
    }));
  }
  return withView(root, deps, async (view) => {
    const pieces: (readonly Piece[])[] = [];
    for (const source of sources) pieces.push(await piecesIn(view, source, copy, deps));
    return pieces.flat();
  });
}

/** The file or directory at a path, which is not a pattern. Errors: invalid_argument. */
export async function wholePiece(
  { from, source }: { readonly from: string; readonly source: string },
  deps: StepDeps,
): Promise<Piece> {
  const root = await deps.rootOf(from);
  if (root.kind === 'image' && !isOddPath(source)) {
    return { kind: 'unknown', from: root.id, path: source, mode: undefined };
  }
  const copy: Copy = { ...plainCopy, from };
  return withView(root, deps, async (view) => {
    const match = await findPath(view.files, toBytes(source), from);
    if (match.stats.isDirectory()) return directoryPiece(view, match, '', copy, deps);
    return filePiece(view, { ...match, name: posix.basename(match.path) }, copy, deps);
  });
}

/** Errors: invalid_argument. */
export async function piecesOf(copy: Copy, deps: StepDeps): Promise<readonly Piece[]> {
  const pieces: (readonly Piece[])[] = [];
  let paths: PathSource[] = [];
  for (const [index, source] of copy.sources.entries()) {
    if (source.kind === 'path') {
      paths.push(source);
      if (copy.sources[index + 1]?.kind === 'path') continue;
      pieces.push(await pathPieces(await deps.rootOf(copy.from), paths, copy, deps));
      paths = [];
    } else if (source.kind === 'text') {
      const slot = await deps.shelf.addFile(source.name, source.text, 0o644);
      pieces.push([await ownFilePiece(slot, source.name, { ...copy, unpacks: false }, deps)]);
    } else {
      pieces.push(await remotePieces(source, copy, deps));
    }
  }
  return pieces.flat();
}
