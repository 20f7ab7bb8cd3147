/** Reads the files of a stack: Compose files, variables, secrets and configs. */
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { messageOf, ShoalError } from '#lib/errors';
import type { Context } from '../../../context.ts';
import { confine } from './confine.ts';
import { decryptAge, decryptSops } from './decrypt.ts';
import { sopsFileOf } from './sops-file.ts';

export type FileReader = (path: string) => Buffer;

/** The reader throws a `ShoalError` for a file that it refuses, and otherwise the system's error. */
export function fileReader(
  context: Pick<Context, 'checkout' | 'variable' | 'note'>,
  decrypts: boolean,
): FileReader {
  const { checkout } = context;
  const known = new Map<string, Buffer>();

  function plainTextOf(path: string, bytes: Buffer): Buffer {
    const sops = sopsFileOf(path, bytes);
    if (sops === undefined && !path.endsWith('.age')) return bytes;
    const name = checkout ? relative(checkout.directory, path) : path;
    if (!decrypts && checkout === undefined) {
      context.note(
        `warning: ${name} is encrypted, and is used as it is: add --decrypt to decrypt it\n`,
      );
      return bytes;
    }
    try {
      if (!decrypts) throw new Error('run "shoal stack follow" with --decrypt-secret');
      return sops ? decryptSops(context, sops) : decryptAge(context, path);
    } catch (error) {
      throw new ShoalError('invalid_argument', `${name} cannot be decrypted: ${messageOf(error)}`);
    }
  }

  return (path) => {
    if (checkout !== undefined) confine(checkout, path);
    const bytes = known.get(path) ?? plainTextOf(path, readFileSync(path));
    known.set(path, bytes);
    return bytes;
  };
}
