/** The rows of a table by bucket, to answer the digests of a node without a look at all rows. */

import {
  bucketOf,
  bucketsMax,
  digestBytes,
  keyOfRow,
  type TableRow,
  toggleRow,
} from '#model/network/table-digests';
import { NetworkTable, TablePatch } from '#proto/gen/shoal';
import { patchesKeptMax } from './limits.ts';

export class Buckets {
  readonly #digests = new Uint8Array(bucketsMax * digestBytes);
  readonly #rows = new Map<number, Set<TableRow>>();
  #size = 0;
  /** By the digests that they answer. Most nodes send the same ones, and share a patch's bytes. */
  readonly #patches = new Map<string, TablePatch | undefined>();
  #patchesVersion = 0;

  constructor(rows: Iterable<TableRow>) {
    for (const row of rows) this.toggle(row);
  }

  /** Adds a row, or removes it if this very object was added. */
  toggle(row: TableRow): void {
    toggleRow(this.#digests, row);
    const bucket = bucketOf(keyOfRow(row), bucketsMax);
    const rows = this.#rows.get(bucket) ?? new Set();
    this.#rows.set(bucket, rows);
    if (rows.delete(row)) {
      this.#size--;
      return;
    }
    rows.add(row);
    this.#size++;
  }

  /**
   * `head` is the current table without rows. Returns undefined if the digests are malformed, or if
   * the patch would have all rows.
   */
  patchFor(digests: Uint8Array, head: NetworkTable): TablePatch | undefined {
    const count = digests.length / digestBytes;
    if (!Number.isInteger(count) || bucketsMax % count !== 0) return undefined;
    if (this.#patchesVersion !== head.version) this.#patches.clear();
    this.#patchesVersion = head.version;
    const key = Buffer.from(digests).toString('latin1');
    if (this.#patches.has(key)) return this.#patches.get(key);
    const patch = this.#patch(this.#differing(digests), count, head);
    if (this.#patches.size < patchesKeptMax) this.#patches.set(key, patch);
    return patch;
  }

  #differing(digests: Uint8Array): number[] {
    const rest = Uint8Array.from(digests);
    this.#digests.forEach((byte, at) => {
      rest[at % rest.length] = (rest[at % rest.length] ?? 0) ^ byte;
    });
    const buckets = new Set<number>();
    rest.forEach((byte, at) => {
      if (byte !== 0) buckets.add(Math.floor(at / digestBytes));
    });
    return [...buckets];
  }

  #patch(buckets: number[], bucketCount: number, head: NetworkTable): TablePatch | undefined {
    const rows = new Set<TableRow>();
    for (const bucket of buckets) {
      for (let own = bucket; own < bucketsMax; own += bucketCount) {
        for (const row of this.#rows.get(own) ?? []) rows.add(row);
      }
    }
    if (rows.size === this.#size) return undefined;
    const all = [...rows];
    const table = NetworkTable.create({
      ...head,
      nodes: all.filter((row) => 'wireguardKey' in row),
      endpoints: all.filter((row) => 'taskId' in row),
      services: all.filter((row) => 'virtualIps' in row),
    });
    return TablePatch.create({ table, buckets, bucketCount });
  }
}
