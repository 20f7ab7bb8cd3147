/** Turns a COPY, ADD or WORKDIR step into lines for buildah. */
import { mkdir } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { atPath, toBytes } from '#lib/files/walk';
import { type Chain, type StepDeps, scratch } from '../chain.ts';
import { refusal } from '../errors.ts';
import { type CopyLine, copyText } from '../literal.ts';
import type { NewDirectory } from '../plan.ts';
import { shelfName } from '../shelf.ts';
import type { Copy } from './options.ts';
import { type Piece, piecesOf } from './pieces.ts';

/** Old versions of buildah read lines of at most 64 KiB, and escapes make a path longer. */
const lineCharsMax = 8 * 1024;
/** That of the directories which buildah creates. */
const usualDirectoryMode = 0o755;

/** Returns the longest beginning of the path that is a directory in the stage so far. */
async function existingPart(path: string, { chain, host }: StepDeps): Promise<string> {
  const { image } = await chain.flush();
  if (image === scratch) return '/';
  return host.withFiles(image, async (files) => {
    let part = posix.resolve(path);
    while (!(await atPath(files.path, toBytes(`${part}/`), true, () => true)))
      part = posix.dirname(part);
    return part;
  });
}

/** Several sources need a directory. Errors: invalid_argument. */
async function destinationFor(
  pieces: readonly Piece[],
  { destination }: Copy,
  deps: StepDeps,
): Promise<string> {
  if (pieces.length === 1 || destination.endsWith('/')) return destination;
  const makesDirectory = pieces[0]?.kind !== 'file';
  if (makesDirectory || (await existingPart(destination, deps)) === destination) {
    return `${destination}/`;
  }
  throw refusal(`several files cannot become the one file ${destination}: end it with a slash`);
}

/** With an octal `--chmod`, the directories that a copy creates get that mode, too. */
async function addParents(first: Piece, copy: Copy, deps: StepDeps): Promise<void> {
  const { destination, mode, owner } = copy;
  if (typeof mode !== 'number' || mode === usualDirectoryMode || first.kind === 'archive') return;
  const isDirectory =
    destination.endsWith('/') ||
    first.kind === 'directory' ||
    (first.kind === 'unknown' &&
      (await deps.host.withFiles(first.from, (files) =>
        atPath(files.path, toBytes(`${first.path}/`), true, () => true),
      )));
  const directory = isDirectory ? posix.resolve(destination) : posix.dirname(destination);
  const existing = directory === '/' ? directory : await existingPart(directory, deps);
  if (existing === directory) return;
  const slot = await deps.shelf.slot();
  await mkdir(join(slot.path, posix.relative(existing, directory)), { recursive: true });
  const line = { from: shelfName, paths: [slot.prefix], destination: posix.join(existing, '/') };
  deps.chain.add({ text: copyText({ ...line, owner, mode }), step: deps.step, isHidden: true });
}

/** Joins neighbours that one line can copy. */
function groupsOf(pieces: readonly Piece[]): readonly (Piece & { paths: string[] })[] {
  const groups: (Piece & { paths: string[] })[] = [];
  let chars = 0;
  for (const piece of pieces) {
    const last = groups.at(-1);
    chars += piece.path.length;
    const isAlike = last?.from === piece.from && last.mode === piece.mode;
    if (isAlike && piece.kind !== 'archive' && chars < lineCharsMax) {
      last.paths.push(piece.path);
    } else {
      groups.push({ ...piece, paths: [piece.path] });
      chars = piece.path.length;
    }
  }
  return groups;
}

async function addPieces(pieces: readonly Piece[], copy: Copy, deps: StepDeps): Promise<void> {
  const { chain, step } = deps;
  const [first] = pieces;
  if (first === undefined) return;
  const destination = await destinationFor(pieces, copy, deps);
  await addParents(first, { ...copy, destination }, deps);
  const { owner } = copy;
  const generation = await chain.copyGeneration(step);
  const groups = groupsOf(pieces);
  for (const [index, group] of groups.entries()) {
    let line: CopyLine = { ...group, destination, owner, generation };
    if (group.kind === 'archive') {
      await chain.require({ context: group.from });
      line = { ...line, from: undefined };
    }
    // buildah would keep the owners that the archive names.
    if (group.kind === 'archive' && owner !== '') {
      const text = copyText({ ...line, destination: '/', owner: '' });
      line = { ...line, from: chain.addHelper({ text, step }), paths: ['/'] };
    }
    const origin = copy.from || 'the build context';
    const mayBeFile = group.kind !== 'directory' && !destination.endsWith('/');
    // In BuildKit, too, an archive replaces whatever is in its way.
    const review = group.kind === 'archive' ? {} : { copy: { ...line, mayBeFile } };
    chain.add({
      text: copyText(line),
      step,
      origin,
      isHidden: index < groups.length - 1,
      ...review,
    });
  }
}

/** Errors: invalid_argument. */
export async function addCopy(copy: Copy, deps: StepDeps): Promise<void> {
  const { chain, step, host, progress } = deps;
  // A download takes time, so it waits for its turn and shows as this step.
  if (copy.sources.some(({ kind }) => kind === 'url' || kind === 'git')) {
    await chain.flush();
    for (const event of progress.upTo(step)) await host.report(event);
  }
  const pieces = await piecesOf(copy, deps);
  const fill = (target: Chain): Promise<void> =>
    addPieces(pieces, copy, { ...deps, chain: target });
  return copy.isLinked ? chain.link(fill) : fill(chain);
}

/** Copying an empty directory creates what is missing of a path, and leaves the rest as it is. */
export async function addDirectory({ path, owner }: NewDirectory, deps: StepDeps): Promise<void> {
  const { prefix } = await deps.shelf.slot(['empty']);
  const line = { from: shelfName, paths: [prefix], destination: posix.join(path, '/') };
  deps.chain.add({ text: copyText({ ...line, owner, mode: undefined }), step: deps.step });
}
