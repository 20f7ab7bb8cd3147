/** Writes a user's certificate: as a context of Docker's client, as its export, and for browsers. */
import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { promisify } from 'node:util';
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

/** Runs a program in a private folder with the files of the context, and saves its output. */
async function convert(
  context: UserContext,
  file: string,
  command: string,
  password = '',
): Promise<void> {
  const cwd = await mkdtemp(join(tmpdir(), 'shoal-user-'));
  try {
    await writeContext(
      { metaFile: join(cwd, 'meta.json'), tlsFolder: join(cwd, 'tls/docker') },
      context,
    );
    await writeFile(join(cwd, 'password'), password);
    const [program = '', ...args] = command.split(' ');
    const { stdout } = await promisify(execFile)(program, args, { cwd, encoding: 'buffer' });
    await saveFile(file, Readable.from([stdout]));
  } finally {
    await rm(cwd, { recursive: true, force: true });
  }
}

/** The archive that `docker context import` reads. */
export function exportContext(context: UserContext, file: string): Promise<void> {
  return convert(context, file, 'tar -cf - meta.json tls');
}

export function exportPkcs12(context: UserContext, file: string, password: string): Promise<void> {
  const command =
    'openssl pkcs12 -export -in tls/docker/cert.pem -inkey tls/docker/key.pem ' +
    '-certfile tls/docker/ca.pem -passout file:password';
  return convert(context, file, command, password);
}

export async function requireOpenssl(): Promise<void> {
  try {
    await promisify(execFile)('openssl', ['version']);
  } catch (cause) {
    throw new Error('--p12 needs the program openssl: install it', { cause });
  }
}
