/**
 * The lock of a node. The node key seals the node's secrets and is itself on disk only sealed with
 * the cluster's unlock key. After a restart the node stays locked until the operator enters the
 * unlock key. While it is unlocked, it follows the lock settings of the cluster.
 */
import { assert, must } from '#lib/assert';
import type { Disk } from '#lib/disk/disk';
import { removeDurable } from '#lib/disk/durable';
import { ShoalError } from '#lib/errors';
import type { Random } from '#lib/random';
import { sha256Hex } from '#lib/sha256';
import {
  type LockRecord,
  nodeKeyBytes,
  openNodeKey,
  parseLock,
  renderLock,
  sealNodeKey,
} from './lock-file.ts';
import { isSealed, openText, type Secrets, sealText } from './sealing.ts';
import { writeStateFile } from './write.ts';

/** The record of a node without a cluster: every version is newer. */
const emptyRecord: LockRecord = { version: -1, sealedKey: undefined, exposed: '' };

/** The lock settings in a cluster object. */
export interface LockSettings {
  /** Undefined if managers are not locked. */
  readonly unlockKey: Uint8Array | undefined;
  readonly version: number;
}

export class NodeLock implements Secrets {
  readonly #disk: Disk;
  readonly #path: string;
  readonly #random: Random;
  #record = emptyRecord;
  /** The key that seals secrets; undefined while the node is locked or its secrets are in clear. */
  #nodeKey: Uint8Array | undefined;
  #unlockKey: Uint8Array | undefined;
  /**
   * Version of the cluster object that turned the lock off, while sealed secrets remain on disk.
   */
  #unsealingSince: number | undefined;

  constructor(disk: Disk, path: string, random: Random) {
    this.#disk = disk;
    this.#path = path;
    this.#random = random;
  }

  /** Loads the record on disk. Throws `data_loss` if it is damaged. */
  async read(): Promise<void> {
    const content = await this.#disk.read(this.#path);
    this.#reset(content === undefined ? emptyRecord : parseLock(content.toString(), this.#path));
  }

  /** Whether secrets are sealed and the unlock key has not been entered. */
  get isLocked(): boolean {
    return this.#record.sealedKey !== undefined && this.#nodeKey === undefined;
  }

  get areSealed(): boolean {
    return this.#record.sealedKey !== undefined && this.#unsealingSince === undefined;
  }

  /**
   * Digest of a certificate whose private key was on disk in clear before the node was locked; else
   * empty.
   */
  get exposed(): string {
    return this.#record.exposed;
  }

  /** Throws `unauthenticated` for a wrong key. Does not write to disk. */
  unlock(unlockKey: Uint8Array): void {
    assert(this.isLocked, 'a locked node is unlocked');
    const nodeKey = openNodeKey(this.#record, unlockKey, this.#random);
    if (nodeKey === undefined) {
      const message =
        'swarm could not be unlocked: invalid key provided; after a rotation, a manager that ' +
        'was off meanwhile still asks for the former key';
      throw new ShoalError('unauthenticated', message);
    }
    this.#nodeKey = nodeKey;
    this.#unlockKey = unlockKey;
  }

  seal(name: string, plain: string): string {
    if (!this.areSealed) return plain;
    return sealText(this.#mustKey(), name, plain, this.#random);
  }

  open(name: string, content: string): string {
    // A crash during sealing or unsealing leaves some secrets in clear.
    if (!isSealed(content)) return content;
    const plain = this.#nodeKey && openText(this.#nodeKey, name, content, this.#random);
    if (plain !== undefined) return plain;
    const what = `the sealed ${name} does not open with this node's key`;
    const remedy = 'restore it from a backup of this node, or leave the swarm and join again';
    throw new ShoalError('data_loss', `${what}: ${remedy}`);
  }

  /**
   * Applies lock settings that are newer than the current ones. A new unlock key is in effect when
   * this resolves. If sealing was turned on or off, the caller must rewrite all secrets on disk,
   * and then call `finishUnsealing`. `certPem` is the certificate whose private key is on disk now.
   */
  async applySettings(
    { unlockKey, version }: LockSettings,
    certPem: string | undefined,
  ): Promise<void> {
    assert(!this.isLocked, 'only an unlocked node follows the cluster');
    if (version <= (this.#unsealingSince ?? this.#record.version)) return;
    if (unlockKey === undefined) {
      if (this.areSealed) this.#unsealingSince = version;
      return;
    }
    if (this.areSealed && Buffer.compare(unlockKey, this.#unlockKey ?? new Uint8Array(0)) === 0) {
      return;
    }
    const wasSealed = this.areSealed;
    // If unsealing was interrupted, some secrets are still sealed with the present node key.
    const nodeKey = this.#nodeKey ?? this.#random.bytes(nodeKeyBytes);
    const newlyExposed = certPem === undefined ? '' : sha256Hex(certPem);
    await this.#write({
      version,
      sealedKey: sealNodeKey(nodeKey, unlockKey, version, this.#random),
      exposed: wasSealed ? this.#record.exposed : newlyExposed,
    });
    this.#nodeKey = nodeKey;
    this.#unlockKey = unlockKey;
    this.#unsealingSince = undefined;
  }

  /** Call this when all secrets on disk have been rewritten. */
  async finishUnsealing(): Promise<void> {
    if (this.#unsealingSince === undefined) return;
    await this.#write({ version: this.#unsealingSince, sealedKey: undefined, exposed: '' });
    this.#reset(this.#record);
  }

  /** Call this when the exposed certificate is no longer in use. */
  async identityReplaced(): Promise<void> {
    await this.#write({ ...this.#record, exposed: '' });
  }

  /** Writes secrets in clear from now on, because this node is no longer a manager. */
  disable(): void {
    if (this.areSealed) this.#unsealingSince = this.#record.version;
  }

  /** Removes the lock and its file. */
  async remove(): Promise<void> {
    if ((await this.#disk.read(this.#path)) !== undefined)
      await removeDurable(this.#disk, this.#path);
    this.#reset(emptyRecord);
  }

  #reset(record: LockRecord): void {
    this.#record = record;
    this.#nodeKey = undefined;
    this.#unlockKey = undefined;
    this.#unsealingSince = undefined;
  }

  async #write(record: LockRecord): Promise<void> {
    await writeStateFile(this.#disk, this.#path, renderLock(record));
    this.#record = record;
  }

  #mustKey(): Uint8Array {
    return must(this.#nodeKey, 'a locked node writes no secrets');
  }
}
