import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { type Header, pack } from 'tar-stream';
import type { BlobWrite, OpenSource } from '../content-store.ts';
import { readArchive } from './archive-read.ts';

type Entry = Partial<Header> & { readonly name: string; readonly content?: string | Buffer };

/** Reads an archive with these entries. `refs` are the transfer names in the content store. */
async function read(entries: readonly Entry[]) {
  const tar = pack();
  for (const { content, ...header } of entries) {
    if (content === undefined) tar.entry(header);
    else tar.entry(header, content);
  }
  tar.finalize();
  const refs: string[] = [];
  const content = {
    files: { dropIfDamaged: async () => false },
    write: async ({ ref }: BlobWrite, open: OpenSource) => {
      refs.push(ref);
      for await (const _piece of (await open(0)).body);
      return false;
    },
  };
  const { signal } = new AbortController();
  const { files } = await readArchive(
    tar as AsyncIterable<Uint8Array>,
    { content, importId: '1' },
    signal,
  );
  return { refs, files };
}

describe('archive: reading', () => {
  it('names with .. → not used in transfer names', async () => {
    const names = ['../../etc/passwd', '/etc/shadow', 'a/../../b'];
    const { refs, files } = await read(names.map((name) => ({ name, content: 'text' })));
    assert.deepEqual(refs, ['shoal-import-1-1', 'shoal-import-1-2', 'shoal-import-1-3']);
    assert.equal(files.size, names.length);
  });

  it('layers: gzip, zstd, uncompressed → detected from the first bytes', async () => {
    const contents = {
      gzip: gzipSync('layer'),
      zstd: zstdCompressSync('layer'),
      none: 'layer',
    };
    const entries = Object.entries(contents).map(([name, content]) => ({ name, content }));
    const { files } = await read(entries);
    const found = [...files].map(([name, { compression }]) => [name, compression]);
    assert.deepEqual(found, [
      ['gzip', 'gzip'],
      ['zstd', 'zstd'],
      ['none', 'none'],
    ]);
  });

  it('an extended header of 16 MiB → refused immediately', async () => {
    // The library's types lack the entry types of extended headers.
    const type = 'pax-header' as 'file';
    const long: Entry = { name: 'a', type, size: 16 * 1024 * 1024 };
    await assert.rejects(read([long]), {
      code: 'invalid_argument',
      message: /Header exceeds max size/,
    });
  });
});
