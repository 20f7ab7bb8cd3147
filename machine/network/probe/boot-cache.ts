/**
 * Remembers until the next boot which network probes have passed, so that a restarted daemon does
 * not repeat them. Failed probes are repeated at each start: the missing program may have been
 * installed, or the machine was only busy.
 */
import { readFileSync, statSync } from 'node:fs';
import { release } from 'node:os';
import { join } from 'node:path';
import { writeDurable } from '#lib/disk/durable';
import { systemDisk } from '#lib/disk/system-disk';

/** The cache is invalid once one of these programs has changed. */
const programs = ['ip', 'nft', 'nsenter', 'conntrack', 'wg', 'wireguard-go'];
const folders = ['/usr/local/sbin', '/usr/local/bin', '/usr/sbin', '/usr/bin', '/sbin', '/bin'];

export interface ProbeCache {
  hasPassed(probe: string): boolean;
  passed(probe: string): void;
}

export class BootCache implements ProbeCache {
  readonly #path: string;
  readonly #stamp: string;
  readonly #passed: Set<string>;
  #isSaved = true;

  private constructor(path: string, stamp: string, passed: readonly string[]) {
    this.#path = path;
    this.#stamp = stamp;
    this.#passed = new Set(passed);
  }

  /** Reads the cache. `stamp` identifies boot and programs; a cache with another one is ignored. */
  static async open(directory: string, stamp = stampOfMachine()): Promise<BootCache> {
    const path = join(directory, 'network-probe.json');
    const content = await systemDisk.read(path);
    return new BootCache(path, stamp, parsePassed(content?.toString() ?? '', stamp));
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
    this.#isSaved = await writeDurable(systemDisk, this.#path, content).then(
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

function stampOfMachine(): string {
  const boot = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
  const times = programs.map((program) => {
    for (const folder of folders) {
      const found = statSync(join(folder, program), { throwIfNoEntry: false });
      if (found !== undefined) return `${program}:${found.mtimeMs}`;
    }
    return program;
  });
  return [boot, release(), ...times].join(' ');
}
