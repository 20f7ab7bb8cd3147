/** The proxy's directory: the files that HAProxy loads, and the record of what its worker has. */
import { chmod, mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { unlessMissing } from '#lib/errors';
import { CertificateFiles } from './certificates.ts';
import { certificateDirectory, jailDirectory } from './config.ts';
import type { Layout } from './layout.ts';
import { withAllKinds } from './slots.ts';

const servedFile = 'served.json';
/** A daemon that finds another format reloads HAProxy. */
const servedFormat = 3;

/** What the current worker has. It is saved only while the worker and the files agree with it. */
export interface Served {
  readonly worker: number;
  readonly settingsDigest: string;
  readonly layout: Layout;
  /** The servers, as `SLOT/SERVER`, that are in maintenance and not yet deleted. */
  readonly retired: readonly string[];
}

export class ProxyFiles {
  readonly certificates: CertificateFiles;
  readonly #directory: string;
  readonly #written = new Map<string, string>();

  constructor(directory: string) {
    this.#directory = directory;
    this.certificates = new CertificateFiles(directory);
  }

  async create(): Promise<void> {
    await mkdir(join(this.#directory, certificateDirectory), { recursive: true, mode: 0o700 });
    await chmod(this.#directory, 0o700);
    const jail = join(this.#directory, jailDirectory);
    await mkdir(jail, { recursive: true });
    // Whatever the umask is, workers must reach the sockets in it.
    await chmod(jail, 0o711);
  }

  /** Writes the files that have changed. */
  async write(files: ReadonlyMap<string, string>): Promise<void> {
    for (const [name, text] of files) {
      if (this.#written.get(name) === text) continue;
      await this.#replace(name, text);
      this.#written.set(name, text);
    }
  }

  /** Undefined if there is no usable record. */
  async readServed(): Promise<Served | undefined> {
    const text = await unlessMissing(readFile(join(this.#directory, servedFile), 'utf8'));
    try {
      const saved = JSON.parse(text ?? '', (_, value) =>
        Array.isArray(value?.entries) ? new Map(value.entries) : value,
      ) as { readonly format?: number; readonly served?: Served } | null;
      if (saved?.format !== servedFormat || saved.served === undefined) return undefined;
      const { layout } = saved.served;
      return { ...saved.served, layout: { ...layout, slots: withAllKinds(layout.slots) } };
    } catch {
      return undefined;
    }
  }

  async saveServed(served: Served | undefined): Promise<void> {
    if (served === undefined) return rm(join(this.#directory, servedFile), { force: true });
    const text = JSON.stringify({ format: servedFormat, served }, (_, value) =>
      value instanceof Map ? { entries: [...value] } : value,
    );
    await this.#replace(servedFile, text);
  }

  async #replace(name: string, text: string): Promise<void> {
    const path = join(this.#directory, name);
    await writeFile(`${path}.new`, text, { mode: 0o600 });
    await rename(`${path}.new`, path);
  }
}
