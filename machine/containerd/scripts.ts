/** Installs the shell scripts that containerd runs in place of a runtime or a shim. */
import { existsSync } from 'node:fs';
import { mkdir, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Script } from '#lib/process/script';
import { sha256Hex } from '#lib/sha256';

/**
 * Returns the script's path, which depends on its text. No script is ever changed or removed,
 * because containerd runs it for as long as a container that began with it exists.
 */
export async function installScript(folder: string, text: Script): Promise<string> {
  const path = join(folder, `${sha256Hex(text).slice(0, 16)}.sh`);
  if (existsSync(path)) return path;
  await mkdir(folder, { recursive: true, mode: 0o700 });
  await writeFile(`${path}.new`, text, { mode: 0o700, flush: true });
  await rename(`${path}.new`, path);
  return path;
}
