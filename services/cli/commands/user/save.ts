/** Writes a user's certificate to a file: as an exported context, or for browsers. */
import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { promisify } from 'node:util';
import { pack } from 'tar-stream';
import type { StoredContext } from '#services/shared/client/save-context';
import { saveFile } from '#services/shared/client/save-file';

/** Writes the archive that `context import` reads. */
export function exportContext({ meta, pems }: StoredContext, file: string): Promise<void> {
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
  { pems }: StoredContext,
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
