/**
 * The content of one file on the in-memory disk: the durable part, what readers see, and the
 * unsynced writes in between, each of which a power cut can keep, lose or tear.
 */
import type { Random } from '../../random.ts';
import type { FileStatus } from '../disk.ts';

/** A change that is not synced yet. */
type Pending =
  | { readonly kind: 'write'; readonly offset: number; readonly bytes: Uint8Array }
  | { readonly kind: 'truncate'; readonly sizeBytes: number };

/** Writes of zeros share these bytes. A log fills megabytes with zeros before it uses them. */
const zeros = new Uint8Array(1024 * 1024);

function copyOf(bytes: Uint8Array): Uint8Array {
  const shared = zeros.subarray(0, bytes.length);
  return Buffer.compare(bytes, shared) === 0 ? shared : Buffer.from(bytes);
}

/** A buffer that doubles its size when full. Zeros at the end take no memory until they are read. */
class Content {
  #buffer = new Uint8Array(0);
  sizeBytes = 0;

  write(offset: number, bytes: Uint8Array): void {
    const end = offset + bytes.length;
    if (bytes.buffer === zeros.buffer) this.#buffer.fill(0, offset, end);
    else this.#grown(end).set(bytes, offset);
    this.sizeBytes = Math.max(this.sizeBytes, end);
  }

  truncate(sizeBytes: number): void {
    this.#buffer.fill(0, sizeBytes);
    this.sizeBytes = sizeBytes;
  }

  view(): Uint8Array {
    return this.#grown(this.sizeBytes).subarray(0, this.sizeBytes);
  }

  read(offset: number, length: number): Uint8Array {
    const bytes = new Uint8Array(Math.max(0, Math.min(length, this.sizeBytes - offset)));
    bytes.set(this.#buffer.subarray(offset, offset + bytes.length));
    return bytes;
  }

  flip(offset: number, bit: number): void {
    const bytes = this.view();
    if (offset < bytes.length) bytes[offset] = (bytes[offset] ?? 0) ^ (1 << bit);
  }

  copy(): Content {
    const copy = new Content();
    copy.#buffer = this.#buffer.slice();
    copy.sizeBytes = this.sizeBytes;
    return copy;
  }

  #grown(sizeBytes: number): Uint8Array {
    if (sizeBytes <= this.#buffer.length) return this.#buffer;
    const grown = new Uint8Array(Math.max(sizeBytes, this.#buffer.length * 2));
    grown.set(this.#buffer);
    this.#buffer = grown;
    return grown;
  }
}

function applyTo(content: Content, change: Pending): void {
  if (change.kind === 'write') content.write(change.offset, change.bytes);
  else content.truncate(change.sizeBytes);
}

/** The status of a new file or directory. The disk has no clock, and its user is root. */
export function statusOf(permissions: number): FileStatus {
  return { uid: 0, gid: 0, permissions, modifiedMs: 0 };
}

export class MemoryInode {
  status: FileStatus;
  readonly #durable = new Content();
  #visible = new Content();
  /** The changes that `#durable` lacks, in order. */
  #pending: Pending[] = [];
  /**
   * Synced changes stay pending behind an unsynced one. As in the page cache, an older write never
   * lands on top of a newer one.
   */
  readonly #synced = new WeakSet<Pending>();

  constructor(permissions: number) {
    this.status = statusOf(permissions);
  }

  get sizeBytes(): number {
    return this.#visible.sizeBytes;
  }

  content(): Uint8Array {
    return this.#visible.view();
  }

  read(offset: number, length: number): Uint8Array {
    return this.#visible.read(offset, length);
  }

  /**
   * Writes bytes, which are visible at once. They become durable when the returned function is
   * called.
   */
  write(offset: number, bytes: Uint8Array): () => void {
    const change: Pending = { kind: 'write', offset, bytes: copyOf(bytes) };
    this.#visible.write(offset, change.bytes);
    this.#pending.push(change);
    return () => this.#confirm([change]);
  }

  writeDurable(offset: number, bytes: Uint8Array): void {
    this.write(offset, bytes)();
  }

  truncate(sizeBytes: number): void {
    this.#visible.truncate(sizeBytes);
    this.#pending.push({ kind: 'truncate', sizeBytes });
  }

  /**
   * Begins a sync. The returned function makes everything durable that was written before this
   * call.
   */
  beginSync(): () => void {
    const changes = [...this.#pending];
    return () => this.#confirm(changes);
  }

  flipBit(offset: number, bit: number): void {
    this.#durable.flip(offset, bit);
    this.#visible.flip(offset, bit);
  }

  powerCut(random: Random): void {
    for (const change of this.#pending) {
      const fate = this.#synced.has(change) ? 1 : random.integer(3);
      if (fate === 0) continue;
      if (fate === 1 || change.kind === 'truncate') applyTo(this.#durable, change);
      else
        this.#durable.write(
          change.offset,
          change.bytes.subarray(0, random.integer(change.bytes.length + 1)),
        );
    }
    this.#pending = [];
    this.#visible = this.#durable.copy();
  }

  #confirm(changes: readonly Pending[]): void {
    for (const change of changes) this.#synced.add(change);
    const unsynced = this.#pending.findIndex((change) => !this.#synced.has(change));
    const count = unsynced === -1 ? this.#pending.length : unsynced;
    for (const change of this.#pending.splice(0, count)) applyTo(this.#durable, change);
  }
}
