/** Writes a user's certificate: as a context of Docker's client, as its export, and for browsers. */
import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { promisify } from 'node:util';
import { pack } from 'tar-stream';
import type { ContextMeta, ContextPaths } from '../../connection/contexts.ts';
import { saveFile } from '../../save-file.ts';

export interface UserContext {
  readonly meta: ContextMeta;
  readonly pems: { readonly ca: string; readonly cert: string; readonly key: string };
}

export async function writeContext(
  paths: ContextPaths,
  { meta, pems }: UserContext,
): Promise<void> {
  await mkdir(paths.tlsFolder, { recursive: true, mode: 0o700 });
  for (const [name, pem] of Object.entries(pems)) {
    await saveFile(join(paths.tlsFolder, `${name}.pem`), Readable.from([pem]));
  }
  // The context exists once this file does.
  await mkdir(dirname(paths.metaFile), { recursive: true });
  await saveFile(paths.metaFile, Readable.from([JSON.stringify(meta)]));
}

/** Writes the archive that `context import` reads. */
export function exportContext({ meta, pems }: UserContext, file: string): Promise<void> {
  const tar = pack();
  tar.entry({ name: 'meta.json', mode: 0o600 }, JSON.stringify(meta));
  for (const name of ['tls', 'tls/docker']) tar.entry({ name, type: 'directory', mode: 0o700 }, '');
  for (const [name, pem] of Object.entries(pems)) {
    tar.entry({ name: `tls/docker/${name}.pem`, mode: 0o600 }, pem);
  }
  tar.finalize();
  return saveFile(file, tar as unknown as AsyncIterable<Uint8Array>);
}

/** Runs openssl in a private folder with the certificates. */
export async function exportPkcs12(
  { pems }: UserContext,
  file: string,
  password: string,
): Promise<void> {
  const cwd = await mkdtemp(join(tmpdir(), 'shoal-user-'));
  try {
    for (const [name, text] of Object.entries({ ...pems, password })) {
      await writeFile(join(cwd, name), text);
    }
    const args = 'pkcs12 -export -in cert -inkey key -certfile ca -passout file:password';
    const options = { cwd, encoding: 'buffer' } as const;
    const { stdout } = await promisify(execFile)('openssl', args.split(' '), options);
    await saveFile(file, Readable.from([stdout]));
  } finally {
    await rm(cwd, { recursive: true, force: true });
  }
}

export async function requireOpenssl(): Promise<void> {
  try {
    await promisify(execFile)('openssl', ['version']);
  } catch (cause) {
    throw new Error('--p12 needs the program openssl: install it', { cause });
  }
}
