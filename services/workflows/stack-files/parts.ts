/** Finds the parts: Compose projects that are installed with Shoal, for stacks to include. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ShoalError } from '#lib/errors';

/** This file lies three folders deep, and so does a bundle, as in dist/services/cli/. */
export const partsDirectory = join(import.meta.dirname, '../../../parts');

const fileOf = (name: string): string => join(partsDirectory, name, 'compose.yml');

/** Returns the Compose file of a part. Throws `not_found`. */
export function findPart(name: string): string {
  if (!existsSync(partsDirectory)) {
    throw new ShoalError('not_found', `${partsDirectory} is missing: install Shoal again`);
  }
  const names = readdirSync(partsDirectory).filter((each) => existsSync(fileOf(each)));
  if (names.includes(name)) return fileOf(name);
  const known = names.map((each) => `shoal:${each}`).join(', ');
  throw new ShoalError(
    'not_found',
    `this version of Shoal has no part ${JSON.stringify(name)}: it has ${known}`,
  );
}
