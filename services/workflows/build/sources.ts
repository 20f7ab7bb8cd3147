/** What `shoal build` sends: the secrets, and the context as a tar archive. */

import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { unlessMissing } from '#lib/errors';
import { isArchive, tarHeaderBytes } from '#lib/files/decompress';
import { ignoreFileName, keptPaths, parseIgnoreFile } from '#lib/files/dockerignore';
import { filesBelow, packPortably } from '#lib/files/pack-portably';
import { readTextFile } from '#lib/files/read-text';
import { codeOf } from '#lib/files/walk';
import { decodeText } from '#lib/text/text-file';
import { parsePairs } from '#lib/text/units';
import type { SenderContext } from './context.ts';

export interface BuildSource {
  readonly archive: AsyncIterable<Uint8Array> | readonly Uint8Array[];
  /** The path of the Dockerfile in the archive or the remote context. */
  readonly dockerfile?: string | undefined;
  /** The Dockerfile itself. */
  readonly instructions?: string;
  readonly remote?: string;
}

/** The text of the first file that exists. */
export async function readFirst(paths: readonly string[]): Promise<string | undefined> {
  for (const path of paths) {
    const text = await unlessMissing(readTextFile(path));
    if (text !== undefined) return text;
  }
  return undefined;
}

/** The first of `ignoreFiles` that exists replaces the .dockerignore of the directory. */
export async function packContext(
  path: string,
  ignoreFiles: readonly string[],
): Promise<AsyncIterable<Uint8Array>> {
  const patterns = await readFirst([...ignoreFiles, join(path, ignoreFileName)]);
  return packPortably(filesBelow(path, await keptPaths(path, parseIgnoreFile(patterns ?? ''))));
}

export async function requireDirectory(path: string): Promise<string> {
  if ((await stat(path).catch(() => undefined))?.isDirectory()) return path;
  throw new Error(`the build context ${path} is not a directory`);
}

export function isRemote(path: string): boolean {
  return /^((https?|git|ssh):\/\/|git@)/.test(path);
}

async function fromDirectory(
  context: SenderContext,
  path: string,
  file: string | undefined,
  text: string | undefined,
): Promise<BuildSource> {
  await requireDirectory(path);
  const files = file === undefined ? [join(path, 'Dockerfile'), join(path, 'dockerfile')] : [file];
  const given = file === '-' ? decodeText(await buffer(context.input()), 'the input') : text;
  const instructions = given ?? (await readFirst(files));
  if (instructions === undefined) {
    throw new Error(`${files[0]} does not exist: name the Dockerfile with --file`);
  }
  return { archive: await packContext(path, [`${files[0]}${ignoreFileName}`]), instructions };
}

/** The input is an archive, or a Dockerfile without a context. */
async function fromInput(input: Readable, dockerfile?: string): Promise<BuildSource> {
  let start = Buffer.alloc(0);
  for await (const chunk of input.iterator({ destroyOnReturn: false })) {
    start = Buffer.concat([start, Buffer.from(chunk)]);
    if (start.length >= tarHeaderBytes) break;
  }
  async function* whole(): AsyncGenerator<Uint8Array> {
    yield start;
    if (!input.readableEnded) yield* input;
  }
  if (isArchive(start)) return { archive: whole(), dockerfile };
  if (dockerfile !== undefined) throw new Error('the input is a Dockerfile: leave out --file');
  return { archive: [], instructions: decodeText(await buffer(whole()), 'the input') };
}

/** `instructions` is the text of a Dockerfile that replaces the one in the context. */
export async function buildSource(
  context: SenderContext,
  path: string,
  file: string | undefined,
  instructions?: string,
): Promise<BuildSource> {
  if (!isRemote(path) && path !== '-') return fromDirectory(context, path, file, instructions);
  if (file === '-') throw new Error('--file - needs a directory as the context');
  const given = instructions === undefined ? {} : { instructions };
  if (isRemote(path)) return { archive: [], remote: path, dockerfile: file, ...given };
  return fromInput(context.input(), file);
}

/** Reads `id=NAME[,src=FILE|,env=VARIABLE]`. Returns the id and the value in base64. */
export async function readSecret(context: SenderContext, text: string): Promise<[string, string]> {
  const { id, type = '', src, source = src, env, ...unknown } = parsePairs(text.split(','));
  if (!id || Object.keys(unknown).length > 0 || !['', 'file', 'env'].includes(type)) {
    throw new Error(`invalid --secret "${text}": want id=NAME,src=FILE or id=NAME,env=VARIABLE`);
  }
  const name = env ?? source ?? id;
  const value = context.variable(name);
  const isBare = type === '' && source === undefined;
  if (env !== undefined || type === 'env' || (isBare && value !== undefined)) {
    if (value === undefined) throw new Error(`secret ${id}: the variable ${name} is not set`);
    return [id, Buffer.from(value).toString('base64')];
  }
  try {
    return [id, await readFile(name, 'base64')];
  } catch (error) {
    throw new Error(`secret ${id}: cannot read ${name}: ${codeOf(error)}`);
  }
}
