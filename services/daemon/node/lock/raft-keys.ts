/**
 * The keys that seal the Raft log and snapshots on this disk, which contain the cluster's root key
 * and registry passwords. The key file is readable by root only and sealed while the node is
 * locked, so a copy of the log alone is useless. A key that was on disk in clear is replaced once
 * the node is locked.
 */

import type { Disk } from '#lib/disk/disk';
import { ShoalError } from '#lib/errors';
import { type Fields, tryParseJson } from '#lib/objects';
import type { Random } from '#lib/random';
import { type CipherKey, createCipher, type KeyRing } from '#manager/state/raft/cipher';
import { isSealed, type Secrets } from './sealing.ts';
import { writeStateFile } from './write.ts';

const name = 'raft.key';
const keyBytes = 32;
const firstKeyId = 1;

export interface RaftKeysDeps {
  readonly disk: Disk;
  readonly random: Random;
  readonly secrets: Secrets;
}

interface Keys {
  readonly current: CipherKey;
  /** Needed until no data on disk is sealed with them. */
  readonly older: readonly CipherKey[];
}

export class RaftKeys {
  readonly cipher: KeyRing;
  readonly #path: string;
  readonly #deps: RaftKeysDeps;
  #keys: Keys;
  #isSealed: boolean;

  private constructor(path: string, deps: RaftKeysDeps, keys: Keys, isOnDiskSealed: boolean) {
    this.#path = path;
    this.#deps = deps;
    this.#keys = keys;
    this.#isSealed = isOnDiskSealed;
    this.cipher = createCipher(keys.current, keys.older, deps.random);
  }

  /** Reads the keys, or creates the first one. */
  static async open(path: string, deps: RaftKeysDeps): Promise<RaftKeys> {
    const content = (await deps.disk.read(path))?.toString();
    if (content !== undefined) {
      const keys = parseKeys(deps.secrets.open(name, content), path);
      return new RaftKeys(path, deps, keys, isSealed(content));
    }
    const current = { id: firstKeyId, key: deps.random.bytes(keyBytes) };
    const keys = new RaftKeys(path, deps, { current, older: [] }, false);
    await keys.#write({ current, older: [] });
    return keys;
  }

  /** Whether data on disk may still need an older key. */
  get hasOlder(): boolean {
    return this.#keys.older.length > 0;
  }

  /**
   * Rewrites the key file if it should now be sealed, or in clear, and is not. Sealing also creates
   * a new key, because the present one was exposed.
   */
  async reseal(): Promise<void> {
    const { secrets, random } = this.#deps;
    if (this.#isSealed === secrets.areSealed) return;
    if (!secrets.areSealed) {
      await this.#write(this.#keys);
      return;
    }
    const { current, older } = this.#keys;
    const next = { id: current.id + 1, key: random.bytes(keyBytes) };
    await this.#write({ current: next, older: [current, ...older] });
    this.cipher.use(next);
  }

  /** Deletes the older keys. Call this when no data on disk needs them. */
  async forgetOlder(): Promise<void> {
    await this.#write({ current: this.#keys.current, older: [] });
  }

  async #write(keys: Keys): Promise<void> {
    const { disk, secrets } = this.#deps;
    const willBeSealed = secrets.areSealed;
    await writeStateFile(disk, this.#path, secrets.seal(name, renderKeys(keys)));
    this.#keys = keys;
    this.#isSealed = willBeSealed;
  }
}

function renderKey({ id, key }: CipherKey): { id: number; key: string } {
  return { id, key: Buffer.from(key).toString('base64') };
}

function renderKeys({ current, older }: Keys): string {
  const rest = older.length === 0 ? {} : { older: older.map(renderKey) };
  return `${JSON.stringify({ ...renderKey(current), ...rest })}\n`;
}

function parseKey(json: { id?: unknown; key?: unknown }): CipherKey | undefined {
  const key = Buffer.from(String(json.key), 'base64');
  if (!Number.isSafeInteger(json.id) || key.length !== keyBytes) return undefined;
  return { id: json.id as number, key: new Uint8Array(key) };
}

function parseKeys(text: string, path: string): Keys {
  const json = tryParseJson(text) as Fields | undefined;
  if (json !== undefined) {
    const current = parseKey(json);
    const older = (Array.isArray(json.older) ? json.older : []).map(parseKey);
    if (current !== undefined && older.every((key) => key !== undefined)) return { current, older };
  }
  const message = `${path} is damaged: the Raft log cannot be read without it; restore it from a backup`;
  throw new ShoalError('data_loss', message);
}
