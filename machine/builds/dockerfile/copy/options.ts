/** Works out what a COPY or ADD instruction copies, and how. */
import { posix } from 'node:path';
import { refusal } from '../errors.ts';
import { expand, expandDocument, type Scope } from '../expand.ts';
import { argumentList, flagSwitch, flagValue, flagValues } from '../flags.ts';
import { type Instruction, textOf } from '../split.ts';
import { type ModeChange, parseMode } from './modes.ts';
import { type RemoteSource, remoteSourceOf } from './remote.ts';

export type CopySource =
  /** An absolute path or pattern. With `--parents`, `kept` is the part below it that is kept. */
  | { readonly kind: 'path'; readonly path: string; readonly kept: string }
  | { readonly kind: 'text'; readonly name: string; readonly text: string }
  | RemoteSource;

export interface Copy {
  readonly kind: 'copy';
  /** A stage, image or named context; empty for the build context. */
  readonly from: string;
  readonly sources: readonly CopySource[];
  /** An absolute path. It ends with a slash if it is known to be a directory. */
  readonly destination: string;
  /** Empty for the default. */
  readonly owner: string;
  readonly mode: ModeChange | undefined;
  readonly excludes: readonly string[];
  /** Whether the files make a layer that does not depend on the earlier ones. */
  readonly isLinked: boolean;
  /** Whether archives among the paths are extracted. */
  readonly unpacks: boolean;
}

/** Each source may become a layer, and overlayfs stacks only some hundred. */
const sourceSteps = 10;

function pathSource(word: string, keepsParents: boolean): CopySource {
  if (!keepsParents) return { kind: 'path', path: posix.resolve('/', word), kept: '' };
  const pivot = word.indexOf('/./');
  const path = posix.resolve('/', word.slice(0, Math.max(0, pivot)));
  return { kind: 'path', path, kept: posix.resolve('/', word.slice(pivot + 1)).slice(1) };
}

function destinationOf(word: string, directory: string): string {
  const path = posix.resolve('/', directory, word);
  const isDirectory = /(^|\/)\.?$/.test(word) || path === posix.resolve('/', directory);
  return isDirectory ? posix.join(path, '/') : path;
}

/**
 * As in BuildKit, an empty name next to the colon means 0. Errors: invalid_argument unless buildah
 * takes the name literally.
 */
export function requireOwner(owner: string): string {
  if (/^[\w.@+:-]*$/.test(owner)) return owner.replace(/^:/, '0:').replace(/:$/, ':0');
  throw refusal(`invalid user ${owner}: want USER or USER:GROUP, as names or numbers`);
}

function sourcesOf(instruction: Instruction, words: readonly string[], scope: Scope): CopySource[] {
  const { keyword, documents } = instruction;
  const keepsParents = flagSwitch(instruction, 'parents') === true;
  const remote = {
    checksum: expand(flagValue(instruction, 'checksum'), scope),
    keepsGitDirectory: flagSwitch(instruction, 'keep-git-dir'),
    unpacks: flagSwitch(instruction, 'unpack') === true,
  };
  const files: CopySource[] = [];
  const texts: CopySource[] = [];
  for (const word of words) {
    scope.budget.chargeSteps(sourceSteps + (documents.length >> 2));
    const document = documents.findLast(({ opener }) => opener === word);
    if (document !== undefined) {
      scope.budget.chargeBytes(document.content.length);
      const text = document.isQuoted ? textOf(document) : expandDocument(textOf(document), scope);
      const name = posix.basename(posix.resolve('/', document.name)) || 'document';
      texts.push({ kind: 'text', name, text });
      continue;
    }
    const source = expand(word, scope);
    const found = remoteSourceOf(source, remote);
    if (found !== undefined && keyword === 'COPY') throw refusal('COPY takes no URL: use ADD');
    files.push(found ?? pathSource(source, keepsParents));
  }
  if (remote.checksum !== '' && (files.length !== 1 || files[0]?.kind === 'path')) {
    throw refusal('--checksum needs one source, which is a URL or a Git repository');
  }
  return [...files, ...texts];
}

/** `directory` is the working directory. Errors: invalid_argument. */
export function copyOf(instruction: Instruction, directory: string, scope: Scope): Copy {
  const { keyword, rest, documents } = instruction;
  const words = argumentList(rest, scope.budget);
  const last = words.at(-1) ?? '';
  if (words.length < 2 || documents.some(({ opener }) => opener === last)) {
    throw refusal(`want ${keyword} SOURCE… DESTINATION`);
  }
  scope.budget.chargeBytes(directory.length * words.length);
  const modeText = expand(flagValue(instruction, 'chmod'), scope);
  scope.budget.chargeSteps(modeText.length);
  const mode = modeText === '' ? undefined : parseMode(modeText);
  const owner = requireOwner(expand(flagValue(instruction, 'chown'), scope));
  // BuildKit ignores --link together with --chmod. A name needs /etc/passwd from the earlier layers.
  const mayLink = mode === undefined && /^[\d:]*$/.test(owner);
  return {
    kind: 'copy',
    from: flagValue(instruction, 'from'),
    sources: sourcesOf(instruction, words.slice(0, -1), scope),
    destination: destinationOf(expand(last, scope), directory),
    owner,
    mode,
    excludes: flagValues(instruction, 'exclude'),
    isLinked: flagSwitch(instruction, 'link') === true && mayLink,
    unpacks: flagSwitch(instruction, 'unpack') ?? keyword === 'ADD',
  };
}
