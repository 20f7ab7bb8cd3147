/**
 * Remembers until the next boot which network probes have passed, so that a restarted daemon does
 * not repeat them. Failed probes are repeated at each start: the missing program may have been
 * installed, or the machine was only busy.
 */
import { join } from 'node:path';
import type { Disk } from '#lib/disk/disk';
import { writeDurable } from '#lib/disk/durable';

export interface ProbeCache {
  hasPassed(probe: string): boolean;
  passed(probe: string): void;
}

export class BootCache implements ProbeCache {
  readonly #disk: Disk;
  readonly #path: string;
  readonly #stamp: string;
  readonly #passed: Set<string>;
  #isSaved = true;

  private constructor(disk: Disk, path: string, stamp: string, passed: readonly string[]) {
    this.#disk = disk;
    this.#path = path;
    this.#stamp = stamp;
    this.#passed = new Set(passed);
  }

  /** Reads the cache. `stamp` identifies boot and programs; a cache with another one is ignored. */
  static async open(disk: Disk, directory: string, stamp: string): Promise<BootCache> {
    const path = join(directory, 'network-probe.json');
    const content = await disk.read(path);
    return new BootCache(disk, path, stamp, parsePassed(content?.toString() ?? '', stamp));
  }

  hasPassed(probe: string): boolean {
    return this.#passed.has(probe);
  }

  passed(probe: string): void {
    this.#passed.add(probe);
    this.#isSaved = false;
  }

  /** Never rejects: without the file, the next start repeats the probes. */
  async save(): Promise<void> {
    if (this.#isSaved) return;
    const content = JSON.stringify({ stamp: this.#stamp, passed: [...this.#passed] });
    this.#isSaved = await writeDurable(this.#disk, this.#path, content).then(
      () => true,
      () => false,
    );
  }
}

/** An unreadable file only costs a few probes. */
function parsePassed(text: string, stamp: string): readonly string[] {
  try {
    const content = JSON.parse(text) as { stamp?: unknown; passed?: unknown };
    if (content.stamp !== stamp || !Array.isArray(content.passed)) return [];
    return content.passed.filter((probe) => typeof probe === 'string');
  } catch {
    return [];
  }
}
