/** Decrypts files with the programs sops and age. The plain text passes only through pipes. */

import { type SpawnSyncOptions, spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { devNull, homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { codeOf } from '#lib/files/walk';
import { decodeText, textFileBytesMax } from '#lib/text/text-file';
import type { FilesContext } from './context.ts';
import { hasOnlyAgeKeys, plainLineOf, type SopsFile } from './sops-file.ts';

type KeySource = Pick<FilesContext, 'checkout' | 'variable'>;

/** A hardware key may wait for a touch. */
const decryptMsMax = 60_000;
const sopsLacksKey = 128;
const sopsMacMismatch = 51;
const keysInConfig = join('sops', 'age', 'keys.txt');

export function keyFileOf({ variable }: KeySource, platform: string = process.platform): string {
  const home = variable('HOME') || homedir();
  const ofMac = join(home, 'Library', 'Application Support');
  const isThere = platform === 'darwin' && existsSync(join(ofMac, keysInConfig));
  const config = variable('XDG_CONFIG_HOME') || (isThere ? ofMac : join(home, '.config'));
  return variable('SOPS_AGE_KEY_FILE') || join(config, keysInConfig);
}

/** The user's keys are where sops looks for them. Empty if there are none. */
function ageKeysOf(source: KeySource): string {
  if (source.checkout !== undefined) return source.checkout.ageKey ?? '';
  const file = keyFileOf(source);
  const stored = existsSync(file) ? decodeText(readFileSync(file), file) : '';
  return `${source.variable('SOPS_AGE_KEY') ?? ''}\n${stored}`.trim();
}

function keyPlaceOf(source: KeySource): string {
  return source.checkout ? '--decrypt-secret' : `SOPS_AGE_KEY or ${keyFileOf(source)}`;
}

function noKeyFits(source: KeySource): Error {
  return new Error(`no key in ${keyPlaceOf(source)} fits: add the file's key there`);
}

/** Passes on no complaint of the program, which may quote plain text or its checksum. */
function run(
  source: KeySource,
  program: string,
  args: readonly string[],
  options: Pick<SpawnSyncOptions, 'env' | 'input'>,
  likelyCause: string,
): Buffer {
  const limits = { timeout: decryptMsMax, maxBuffer: textFileBytesMax };
  const { error, status, stdout } = spawnSync(program, args, {
    ...options,
    ...limits,
  });
  if (status === 0 && error === undefined) return stdout;
  if (program === 'sops' && status === sopsLacksKey) throw noKeyFits(source);
  const causes: Readonly<Record<string, string>> = {
    ENOENT: `install ${program} on ${source.checkout ? 'all managers' : 'this machine'}`,
    EACCES: `${program} may not be run: install it in a directory that all users can read`,
    ETIMEDOUT: `${program} has not ended in ${decryptMsMax / 1000} s`,
    ENOBUFS: `it has more than ${textFileBytesMax} bytes`,
  };
  const cause = status === sopsMacMismatch ? 'MAC mismatch' : likelyCause;
  // age has one exit code for a wrong key and a damaged file.
  const forKey = program === 'age' ? `, for a key in ${keyPlaceOf(source)}` : '';
  throw new Error(
    (error && causes[codeOf(error) ?? '']) ||
      `${program} refuses it (${cause}): encrypt it again${forKey}`,
  );
}

export function decryptAge(source: KeySource, path: string): Buffer {
  const input = ageKeysOf(source);
  if (input === '') throw noKeyFits(source);
  return run(
    source,
    'age',
    ['--decrypt', '--identity', '-', resolve(path)],
    { input },
    'no key fits, or it is damaged',
  );
}

export function decryptSops(source: KeySource, file: SopsFile): Buffer {
  if (source.checkout !== undefined && !hasOnlyAgeKeys(file)) {
    throw new Error(
      'it is damaged, or has other keys than those of age: encrypt it with age alone',
    );
  }
  const own = source.checkout ? { PATH: process.env.PATH, HOME: devNull } : process.env;
  const env = { ...own, SOPS_AGE_KEY: ageKeysOf(source) || undefined };
  const formats = ['--input-type', file.format, '--output-type', file.format];
  const line = plainLineOf(file);
  const cause =
    line === undefined
      ? 'it is damaged, or sops is older than 3.10'
      : `line ${line} is not encrypted`;
  const args = ['--config', devNull, 'decrypt', ...formats];
  return run(source, 'sops', args, { env, input: file.text }, cause);
}
