/**
 * The identity of a node on disk, with Swarm's file names. A crash during a renewal leaves either
 * the old identity or the new one, never a mix. The private key is sealed if the node's secrets
 * are.
 */
import { join } from 'node:path';
import type { Disk } from '#lib/disk/disk';
import { removeDurable, writeDurable } from '#lib/disk/durable';
import { isSystemError } from '#lib/disk/problem';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import { isKeyOf } from '#lib/tls/verify';
import { inClear, isSealed, type Secrets } from '../lock/sealing.ts';
import { type Material, type MaterialPem, materialOf } from './material.ts';

/** The file that marks the identity as present. */
export const certificateName = 'swarm-node.crt';
/** Name under which the private key is sealed, in both of its files. */
const keyName = 'swarm-node.key';

export class IdentityFiles {
  readonly directory: string;
  readonly #disk: Disk;
  readonly #rootPath: string;
  readonly #certPath: string;
  readonly #keyPath: string;
  /** Holds the new key until the new certificate and the new key are both in place. */
  readonly #nextKeyPath: string;
  readonly #secrets: Secrets;
  /** Serializes writes: a renewal may overlap with sealing the key. */
  readonly #writes = new Limiter(1);

  /** `dataRoot` is the daemon's data directory. */
  constructor(disk: Disk, dataRoot: string, secrets: Secrets = inClear) {
    this.#disk = disk;
    this.#secrets = secrets;
    this.directory = join(dataRoot, 'swarm', 'certificates');
    this.#rootPath = join(this.directory, 'swarm-root-ca.crt');
    this.#certPath = join(this.directory, certificateName);
    this.#keyPath = join(this.directory, 'swarm-node.key');
    this.#nextKeyPath = join(this.directory, 'swarm-node.key.next');
  }

  /**
   * The saved identity; undefined if the node never joined a swarm. Throws `data_loss` if a file is
   * missing or does not match the others. An expired certificate loads normally.
   */
  async load(): Promise<Material | undefined> {
    const [rootCaPem, certPem, key, nextKey] = await Promise.all(
      [this.#rootPath, this.#certPath, this.#keyPath, this.#nextKeyPath].map((path) =>
        this.#readText(path),
      ),
    );
    if (certPem === undefined) return undefined;
    const keyPem = this.#opened(key);
    const nextKeyPem = this.#opened(nextKey);
    if (rootCaPem === undefined) throw missing(this.#rootPath);
    if (nextKeyPem !== undefined && isKeyOf(nextKeyPem, certPem)) {
      // A full or read-only disk must not stop the node. The next write or start moves the key.
      await this.#moveKey(nextKeyPem).catch((error: unknown) => {
        if (!isSystemError(error)) throw error;
      });
      return materialOf({ rootCaPem, certPem, keyPem: nextKeyPem }, this.directory);
    }
    if (keyPem === undefined) throw missing(this.#keyPath);
    return materialOf({ rootCaPem, certPem, keyPem }, this.directory);
  }

  /** Whether the node has an identity, even if its private key cannot be read. */
  async isThere(): Promise<boolean> {
    return (await this.#disk.read(this.#certPath)) !== undefined;
  }

  /** When the certificate was written. Undefined if the disk does not tell. */
  async savedAtMs(): Promise<number | undefined> {
    try {
      return (await this.#disk.stat(this.#certPath))?.modifiedMs;
    } catch (error) {
      if (!isSystemError(error)) throw error;
      return undefined;
    }
  }

  /** Replaces the saved identity. Rejects with `unavailable` if a file cannot be written. */
  save(pem: MaterialPem): Promise<void> {
    return this.#write(async () => {
      await this.#finishFailed();
      await writeDurable(this.#disk, this.#rootPath, pem.rootCaPem);
      await writeDurable(this.#disk, this.#nextKeyPath, this.#sealed(pem.keyPem));
      await writeDurable(this.#disk, this.#certPath, pem.certPem);
      await this.#moveKey(pem.keyPem);
    });
  }

  /** Rewrites the private key if it should now be sealed, or in clear, and is not. */
  reseal(): Promise<void> {
    return this.#write(async () => {
      await this.#finishFailed();
      const key = await this.#readText(this.#keyPath);
      if (key === undefined || isSealed(key) === this.#secrets.areSealed) return;
      // Left by a renewal that failed before it wrote the certificate.
      await removeDurable(this.#disk, this.#nextKeyPath);
      await writeDurable(this.#disk, this.#keyPath, this.#sealed(this.#secrets.open(keyName, key)));
    });
  }

  /** Removes the identity when the node leaves its cluster. */
  async remove(): Promise<void> {
    for (const path of [this.#certPath, this.#keyPath, this.#nextKeyPath, this.#rootPath]) {
      if ((await this.#disk.read(path)) !== undefined) await removeDurable(this.#disk, path);
    }
  }

  #sealed(keyPem: string): string {
    return this.#secrets.seal(keyName, keyPem);
  }

  #opened(content: string | undefined): string | undefined {
    return content === undefined ? undefined : this.#secrets.open(keyName, content);
  }

  /** Serializes writes. Rejects with `unavailable` if a file cannot be written. */
  #write(body: () => Promise<void>): Promise<void> {
    return this.#writes.run(async () => {
      try {
        await body();
      } catch (cause) {
        if (isShoalError(cause)) throw cause;
        const why = explain(cause);
        throw new ShoalError('unavailable', `cannot write ${this.directory}: ${why}`, { cause });
      }
    });
  }

  /**
   * Finishes a renewal that failed after it wrote the certificate: the `.next` file then holds the
   * only copy of the matching key.
   */
  async #finishFailed(): Promise<void> {
    const [certPem, next] = await Promise.all(
      [this.#certPath, this.#nextKeyPath].map((path) => this.#readText(path)),
    );
    const keyPem = this.#opened(next);
    if (certPem === undefined || keyPem === undefined || !isKeyOf(keyPem, certPem)) return;
    await this.#moveKey(keyPem);
  }

  async #moveKey(keyPem: string): Promise<void> {
    await writeDurable(this.#disk, this.#keyPath, this.#sealed(keyPem));
    await removeDurable(this.#disk, this.#nextKeyPath);
  }

  async #readText(path: string): Promise<string | undefined> {
    return (await this.#disk.read(path))?.toString();
  }
}

function missing(path: string): ShoalError {
  const what = `${path} is missing while other parts of the node's identity are there`;
  return new ShoalError('data_loss', `${what}; leave the swarm with --force and join again`);
}
