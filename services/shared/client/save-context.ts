/** Writes and removes the contexts of Docker's client. */
import { mkdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { ContextMeta, ContextPaths } from './contexts.ts';
import { saveFile } from './save-file.ts';

export interface StoredContext {
  readonly meta: ContextMeta;
  /** By the names `ca`, `cert` and `key`. */
  readonly pems: Readonly<Record<string, string>>;
}

/** Docker's rule. `default` stands for the default socket. */
export function isContextName(name: string): boolean {
  return /^[a-zA-Z0-9][a-zA-Z0-9_.+-]+$/.test(name) && name !== 'default';
}

/** Files that `pems` does not name stay. */
export async function writeContext(
  paths: ContextPaths,
  { meta, pems }: StoredContext,
): Promise<void> {
  for (const [name, pem] of Object.entries(pems)) {
    await mkdir(paths.tlsFolder, { recursive: true, mode: 0o700 });
    await saveFile(join(paths.tlsFolder, `${name}.pem`), pem);
  }
  // The context exists once this file does.
  await mkdir(dirname(paths.metaFile), { recursive: true, mode: 0o700 });
  await saveFile(paths.metaFile, JSON.stringify(meta));
}

export async function removeContext({ metaFile, tlsFolder }: ContextPaths): Promise<void> {
  for (const path of [metaFile, tlsFolder]) {
    await rm(dirname(path), { recursive: true, force: true });
  }
}
