/**
 * Remembers until the next boot which network probes have passed, so that a restarted daemon does
 * not repeat them. Failed probes are repeated at each start: the missing program may have been
 * installed, or the machine was only busy.
 */
import { join } from 'node:path';
import type { Disk } from '#lib/disk/disk';
import { writeDurable } from '#lib/disk/durable';
import { isObject, tryParseJson } from '#lib/objects';

export class BootCache {
  readonly #disk: Disk;
  readonly #path: string;
  readonly #stamp: string;
  /** Probes are only added. */
  readonly passed: Set<string>;
  #savedCount: number;

  private constructor(disk: Disk, path: string, stamp: string, passed: readonly string[]) {
    this.#disk = disk;
    this.#path = path;
    this.#stamp = stamp;
    this.passed = new Set(passed);
    this.#savedCount = this.passed.size;
  }

  /** Reads the cache. `stamp` identifies boot and programs; a cache with another one is ignored. */
  static async open(disk: Disk, directory: string, stamp: string): Promise<BootCache> {
    const path = join(directory, 'network-probe.json');
    const content = await disk.read(path);
    return new BootCache(disk, path, stamp, parsePassed(content?.toString() ?? '', stamp));
  }

  /** Never rejects: without the file, the next start repeats the probes. */
  async save(): Promise<void> {
    const passed = [...this.passed];
    if (passed.length === this.#savedCount) return;
    const content = JSON.stringify({ stamp: this.#stamp, passed });
    this.#savedCount = await writeDurable(this.#disk, this.#path, content).then(
      () => passed.length,
      () => this.#savedCount,
    );
  }
}

/** An unreadable file only costs a few probes. */
function parsePassed(text: string, stamp: string): readonly string[] {
  const content = tryParseJson(text);
  if (!isObject(content) || content.stamp !== stamp || !Array.isArray(content.passed)) return [];
  return content.passed.filter((probe) => typeof probe === 'string');
}
