/** Files that are encrypted with age, and the programs with which a lab's daemons decrypt them. */
import { chmodSync, cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gitToolsPath } from '../../support/git-tools.ts';
import { mustRun } from './command.ts';
import type { Lab } from './lab.ts';

/** Puts age and sops on the PATH of daemons that start from now on. */
export function provideDecryption(lab: Lab): void {
  // The user of a deployment may not be able to read the cache.
  const folder = mkdtempSync(join(tmpdir(), 'shoal-programs-'));
  chmodSync(folder, 0o755);
  for (const name of ['age', 'sops']) cpSync(join(gitToolsPath, name), join(folder, name));
  lab.environment.PATH = `${process.env.PATH}:${folder}`;
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
}

/** Returns the text in age's armored form. Creates the key file if it does not exist. */
export function encrypt(keyFile: string, text: string): Promise<string> {
  const script = '[ -e "$0" ] || age-keygen -o "$0"; printf %s "$1" | age -e -a -i "$0"';
  const env = { PATH: `${gitToolsPath}:${process.env.PATH}` };
  return mustRun('sh', ['-ec', script, keyFile, text], { env });
}
