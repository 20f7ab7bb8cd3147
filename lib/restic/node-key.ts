/**
 * The key with which nodes open a repository. The user's password also seals the cluster's state,
 * with all secrets and the key of the root certificate, so no node may learn it.
 */
import { type ScryptOptions, scrypt } from 'node:crypto';
import { promisify } from 'node:util';
import { passwordOf } from './credentials.ts';
import { isRetry } from './failure.ts';
import type { Session } from './session.ts';
import type { Repository } from './types.ts';

/** A guess at the user's password must cost as much here as against the sealed state. */
const scryptCost = { N: 2 ** 16, r: 8, p: 1, maxmem: 256 * 1024 * 1024 } as const;
const passwordBytes = 32;

/** Every leader derives the same one, so it is not stored. Changing this adds a key to all. */
export async function nodePasswordOf(repository: Repository): Promise<Buffer> {
  const salt = `shoal node key ${repository.repositoryId}`;
  const derive = promisify<string, string, number, ScryptOptions, Buffer>(scrypt);
  const key = await derive(passwordOf(repository), salt, passwordBytes, scryptCost);
  return Buffer.from(key.toString('hex'));
}

/** `session` has the user's password. */
export async function addNodeKey(
  session: Session,
  clusterId: string,
  password: Uint8Array,
): Promise<void> {
  const file = await session.secretFile(password);
  const args = ['key', 'add', '--user', 'nodes', '--host', 'shoal', '--new-password-file', file];
  session.outputOf(await session.runLocking(clusterId, args));
}

/** Returns the id of the key that opens the session, or '' if restic cannot tell it now. */
export async function currentKeyOf(session: Session, clusterId: string): Promise<string> {
  // Versions before 0.16 take a lock in any case, which a recovery must not depend on.
  const args = ['key', 'list', '--json', '--no-lock'];
  const exit = await session.runMarked(clusterId, args, { isFatal: isRetry, isUrgent: true });
  const keys = exit.code === 0 && exit.stop === undefined ? session.jsonOf(exit) : [];
  const id: unknown = Array.isArray(keys) && keys.find((key) => key?.current === true)?.id;
  return typeof id === 'string' ? id : '';
}
