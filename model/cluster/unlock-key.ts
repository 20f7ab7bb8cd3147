/**
 * Unlock keys, which open the disk of a locked manager after a restart. Users see one as
 * `SWMKEY-1-<base64>` and keep it in a safe place. No message contains any part of a key.
 */
import { ShoalError } from '#lib/errors';
import type { Random } from '#lib/random';
import { type Cluster, EncryptionKey } from '#proto/gen/swarm';

/** The subsystem under which the cluster object stores the unlock key. */
export const managerSubsystem = 'swarm-manager';
export const unlockKeyBytes = 32;
const prefix = 'SWMKEY-1-';
/** 32 bytes in base64 without padding. */
const base64 = /^[A-Za-z0-9+/]{43}$/;

export function newUnlockKey(random: Random): EncryptionKey {
  return EncryptionKey.create({
    subsystem: managerSubsystem,
    key: random.bytes(unlockKeyBytes),
  });
}

/** Undefined if managers are not locked. */
export function unlockKeyOf({ unlockKeys }: Cluster): Uint8Array | undefined {
  return unlockKeys.find(({ subsystem }) => subsystem === managerSubsystem)?.key;
}

export function renderUnlockKey(key: Uint8Array): string {
  return prefix + Buffer.from(key).toString('base64').replaceAll('=', '');
}

/** Finds the key in a text such as the whole output of `swarm unlock-key`. */
export function unlockKeyIn(text: string): string | undefined {
  return /SWMKEY-\S*/.exec(text)?.[0];
}

/** Throws `invalid_argument` with the reason. */
export function parseUnlockKey(text: string): Uint8Array {
  if (!text.startsWith(prefix)) throw invalid(`it does not begin with ${prefix}`);
  const body = text.slice(prefix.length);
  if (!base64.test(body)) throw invalid('it is truncated or has characters that no key has');
  const key = Buffer.from(body, 'base64');
  // The last character has unused bits: accept only one spelling of a key.
  if (renderUnlockKey(key) !== text) throw invalid('its last character is wrong');
  return new Uint8Array(key);
}

function invalid(why: string): ShoalError {
  return new ShoalError(
    'invalid_argument',
    `not a valid unlock key: ${why}; \`docker swarm unlock-key\` on an unlocked manager prints it`,
  );
}
