/** Checks the names of standalone containers, and chooses one for a container without a name. */
import { ShoalError } from '#lib/errors';
import type { Random } from '#lib/random';
import { randomName } from '#lib/text/random-name';

const pattern = /^[a-zA-Z0-9][a-zA-Z0-9_.-]+$/;
/** Fits into a file name, a DNS name and a column of `docker ps`. */
const lengthMax = 128;

/** Throws `invalid_argument` with Docker's text. */
export function checkName(name: string): void {
  if (pattern.test(name) && name.length <= lengthMax) return;
  const wants = `only [a-zA-Z0-9][a-zA-Z0-9_.-] are allowed, at most ${lengthMax} of them`;
  throw new ShoalError('invalid_argument', `Invalid container name (${name}), ${wants}`);
}

export function makeName(isTaken: (name: string) => boolean, random: Random): string {
  const name = randomName(isTaken, random);
  if (name !== undefined) return name;
  throw new ShoalError('resource_exhausted', 'found no free name for the container: choose one');
}

/** Docker's text. `owner` is the container with that name; empty while it is being created. */
export function nameConflict(name: string, owner: string): ShoalError {
  const holder = owner === '' ? 'a container that is being created' : `container "${owner}"`;
  return new ShoalError(
    'already_exists',
    `Conflict. The container name "/${name}" is already in use by ${holder}. You have to remove (or ` +
      'rename) that container to be able to reuse that name.',
  );
}
