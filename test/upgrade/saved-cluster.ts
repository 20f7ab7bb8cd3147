/**
 * The data directories of a released version, which every later version has to open, and what that
 * version itself read from them. See testdata/README.md.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { extract } from 'tar-stream';
import { must } from '#lib/assert';

const testdata = join(import.meta.dirname, 'testdata');
/** Segments of the log are large, and a disk in memory reads them faster. */
const raftFolder = 'swarm/raft/';

type Plain = Readonly<Record<string, unknown>>;

export type SavedStore = Readonly<Record<string, readonly Plain[]>>;

/** All as plain JSON, with bytes in base64. */
export interface SavedObjects {
  /** The objects of the managers' store by table, sorted by id. */
  readonly store: SavedStore;
  /** Those of the backup, if it was made earlier. */
  readonly backup?: SavedStore;
  readonly nodes: Readonly<Record<string, SavedNode>>;
}

export interface SavedNode {
  readonly state: Plain;
  readonly tasks: readonly Plain[];
  readonly tables: readonly Plain[];
  readonly standalone: readonly Plain[];
  readonly volumes: readonly Plain[];
  /** Since 0.2.0, like `dependencies`. */
  readonly bridges?: readonly Plain[];
  /** The secrets and configs of the node's tasks. */
  readonly dependencies?: Plain;
}

/** These flags of a node's description only told its version. The level has replaced them. */
function withoutRetiredFlags(name: string, value: unknown): unknown {
  if (name !== 'description' || typeof value !== 'object' || value === null) return value;
  const retired = ['imageMounts', 'copiesImages', 'hostAccess'];
  return Object.fromEntries(Object.entries(value).filter(([key]) => !retired.includes(key)));
}

export class SavedCluster {
  readonly folder = mkdtempSync(join(tmpdir(), 'shoal-saved-'));
  readonly objects: SavedObjects;
  readonly #files: ReadonlyMap<string, Buffer>;

  private constructor(files: ReadonlyMap<string, Buffer>, objects: SavedObjects) {
    this.#files = files;
    this.objects = objects;
    for (const [name, content] of files) {
      if (name.includes(raftFolder)) continue;
      const path = join(this.folder, name);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, content);
    }
  }

  /** Unpacks `NAME.tar.gz` into a temporary directory, without the Raft log. */
  static async open(name: string): Promise<SavedCluster> {
    const entries = extract();
    entries.end(gunzipSync(readFileSync(join(testdata, `${name}.tar.gz`))));
    const files = new Map<string, Buffer>();
    for await (const entry of entries) {
      const chunks: Buffer[] = [];
      for await (const chunk of entry) chunks.push(chunk as Buffer);
      if (entry.header.type === 'file') files.set(entry.header.name, Buffer.concat(chunks));
    }
    const text = gunzipSync(readFileSync(join(testdata, `${name}.json.gz`))).toString();
    return new SavedCluster(files, JSON.parse(text, withoutRetiredFlags));
  }

  file(name: string): Buffer {
    return must(this.#files.get(name), `${name} is in the archive`);
  }

  /** The Raft files of a node, with their paths in the temporary directory. */
  raftFiles(node: string): readonly (readonly [path: string, content: Buffer])[] {
    const prefix = join(node, raftFolder);
    return [...this.#files]
      .filter(([name]) => name.startsWith(prefix))
      .map(([name, content]) => [join(this.folder, name), content]);
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}
