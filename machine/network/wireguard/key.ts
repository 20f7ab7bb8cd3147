/**
 * Creates and stores the node's key for encrypted networks. The private key never leaves the node;
 * managers and other nodes get the public key. If the file is removed, the next start creates a new
 * key.
 */
import { createPrivateKey, createPublicKey, type KeyObject } from 'node:crypto';
import { join } from 'node:path';
import { assert } from '#lib/assert';
import type { Disk } from '#lib/disk/disk';
import { writeDurable } from '#lib/disk/durable';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import { isWireguardKey } from '#model/network/wireguard';

/** The bytes before the 32 bytes of a private X25519 key in its DER form (RFC 8410). */
const derPrefix = Buffer.from('302e020100300506032b656e04220420', 'hex');

/** The private key is not a public property, so that no log or error can print it by accident. */
export class WireguardKey {
  readonly publicKey: string;
  readonly #privateKey: string;

  private constructor(bytes: Uint8Array) {
    const der = Buffer.concat([derPrefix, bytes]);
    const key = createPrivateKey({ key: der, format: 'der', type: 'pkcs8' });
    this.#privateKey = halfOf(key, 'd');
    this.publicKey = halfOf(createPublicKey(key), 'x');
  }

  /** Any 32 bytes are a key: X25519 sets the fixed bits when it uses them (RFC 7748). */
  static generate(random: Random): WireguardKey {
    return new WireguardKey(random.bytes(32));
  }

  /** Parses the text that `reveal` returns; undefined when it is not a key. */
  static parse(text: string): WireguardKey | undefined {
    return isWireguardKey(text) ? new WireguardKey(Buffer.from(text, 'base64')) : undefined;
  }

  /** The private key, to configure WireGuard and to save it. */
  reveal(): string {
    return this.#privateKey;
  }
}

export interface KeyDeps {
  readonly disk: Disk;
  readonly log: Logger;
  readonly random: Random;
}

export function keyPath(dataRoot: string): string {
  return join(dataRoot, 'network', 'wireguard.key');
}

/** Loads the saved key, or creates a new one if there is none or it is damaged. */
export async function loadKey(path: string, { disk, log, random }: KeyDeps): Promise<WireguardKey> {
  const text = (await disk.read(path))?.toString().trim();
  const known = text === undefined ? undefined : WireguardKey.parse(text);
  if (known !== undefined) return known;
  if (text !== undefined) {
    log.warn('the key for encrypted networks is damaged; creating a new one', { path });
  }
  const made = WireguardKey.generate(random);
  await writeDurable(disk, path, `${made.reveal()}\n`).catch((error: unknown) => {
    log.warn('the key for encrypted networks was not saved; the next start creates another', {
      err: explain(error),
    });
  });
  log.info('created a key for encrypted networks', { publicKey: made.publicKey });
  return made;
}

/** WireGuard uses base64 for keys, JSON Web Keys use base64url. */
function halfOf(key: KeyObject, half: 'd' | 'x'): string {
  const text = key.export({ format: 'jwk' })[half];
  assert(text !== undefined, 'an X25519 key has both halves');
  return Buffer.from(text, 'base64url').toString('base64');
}
