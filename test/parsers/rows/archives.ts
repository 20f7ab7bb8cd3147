/** Image archives: reading their files, and planning the import from their JSON files. */
import { pack } from 'tar-stream';
import { type ArchiveFiles, planArchive, type StoredFile } from '#machine/images/archive-plan';
import type { BlobWrite, OpenSource } from '#machine/images/content-store';
import { nodePlatform } from '#machine/images/registry-client/platform';
import { sha256Digest } from '#machine/images/registry-client/registry';
import { readArchive } from '#machine/images/transfer/archive-read';
import type { Parse, ParserRow } from '../row.ts';

const platform = nodePlatform('x64');

type Fields = Readonly<Record<string, unknown>>;

function stored(content: Fields | readonly Fields[] | string): StoredFile {
  const bytes = Buffer.from(typeof content === 'string' ? content : JSON.stringify(content));
  return { digest: sha256Digest(bytes), size: bytes.length, compression: 'none', bytes };
}

const described = ({ digest, size }: StoredFile) => ({ mediaType: '', digest, size });
const pathOf = ({ digest }: StoredFile): string => `blobs/${digest.replace(':', '/')}`;
const indexOf = (entries: readonly StoredFile[]): StoredFile =>
  stored({ manifests: entries.map(described) });

const config = stored({ rootfs: {} });
const layer = stored('layer');
const manifest = stored({ config: described(config), layers: [described(layer)] });

function planLayout(root: StoredFile, blobs: readonly StoredFile[]): Parse {
  const files = new Map([['index.json', root]]);
  for (const blob of [config, layer, manifest, ...blobs]) files.set(pathOf(blob), blob);
  const archive: ArchiveFiles = { files, links: new Map() };
  return () => planArchive(archive, platform);
}

function planWideIndex(size: number): Parse {
  const inner = indexOf(Array.from({ length: size }, () => manifest));
  return planLayout(indexOf(Array.from({ length: size }, () => inner)), [inner]);
}

function planNestedIndex(size: number): Parse {
  const chain = [manifest];
  for (let depth = 0; depth < size; depth++) chain.push(indexOf(chain.slice(-1)));
  return planLayout(indexOf(chain.slice(-1)), chain);
}

function planDockerArchive(size: number): Parse {
  const entries = Array.from({ length: size }, (_, index) => ({
    Config: 'config.json',
    RepoTags: [`web:${index}`],
    Layers: Array.from({ length: 1 + (index % 100) }, () => 'layer.tar'),
  }));
  const files = new Map([
    ['manifest.json', stored(entries)],
    ['config.json', config],
    ['layer.tar', layer],
  ]);
  return () => planArchive({ files, links: new Map() }, platform);
}

/** Accepts all writes, like containerd's content store. */
const content = {
  files: { dropIfDamaged: async () => false },
  write: async (_write: BlobWrite, open: OpenSource) => {
    for await (const _piece of (await open(0)).body);
    return false;
  },
};

interface Entry {
  readonly name: string;
  readonly text?: string;
  readonly link?: string;
}

async function read(entries: readonly Entry[]): Promise<Parse> {
  const tar = pack();
  for (const { name, text = '', link } of entries) {
    if (link === undefined) tar.entry({ name }, text);
    else tar.entry({ name, type: 'symlink', linkname: link });
  }
  tar.finalize();
  const pieces: Uint8Array[] = [];
  for await (const piece of tar) pieces.push(piece as Uint8Array);
  const limits = { entriesMax: 4_000, documentsBytesMax: 100_000 };
  const archive = async function* () {
    yield* pieces;
  };
  const { signal } = new AbortController();
  return () => readArchive(archive(), { content, importId: '1' }, signal, limits);
}

const many = (size: number, entry: (index: number) => Entry): Promise<Parse> =>
  read(Array.from({ length: size }, (_, index) => entry(index)));
const tooMany = { size: 4_001, message: /has more than 4000 entries/ };

export const archiveRows: readonly ParserRow[] = [
  {
    name: 'image archive: an index that names one index many times',
    usual: 300,
    prepare: planWideIndex,
  },
  {
    name: 'image archive: indexes inside one another',
    usual: 2,
    prepare: planNestedIndex,
    refused: { size: 10_000, message: /more than 8 nested indexes/ },
  },
  { name: 'image archive: images in manifest.json', usual: 100, prepare: planDockerArchive },
  {
    name: 'image archive: files',
    usual: 100,
    prepare: (size) => many(size, (index) => ({ name: `${index}`, text: 'layer' })),
    refused: tooMany,
  },
  {
    name: 'image archive: links',
    usual: 100,
    prepare: (size) => many(size, (index) => ({ name: `${index}`, link: 'layer' })),
    refused: tooMany,
  },
  {
    name: 'image archive: one name many times',
    usual: 100,
    prepare: (size) => many(size, () => ({ name: 'a', text: 'layer' })),
    refused: tooMany,
  },
  {
    name: 'image archive: JSON files in memory',
    usual: 10,
    prepare: (size) =>
      many(size, (index) => ({ name: `${index}`, text: `{${' '.repeat(1_000)}}` })),
    refused: { size: 100, message: /JSON files are larger than 100000 bytes together/ },
  },
];
