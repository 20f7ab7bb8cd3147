/** Image transfers that only record what was asked. */

import { text } from 'node:stream/consumers';
import type { SearchResult } from '#machine/images/registry-client/search';
import type { ImportRequest } from '#machine/images/transfer/import-files';
import type { PushedImage } from '#machine/images/transfer/push';
import type { ImageTransfers } from '#machine/images/transfer/transfers';

export class FakeImageTransfers implements ImageTransfers {
  readonly pushes: string[] = [];
  readonly imports: (ImportRequest & { readonly files: string })[] = [];
  remoteTags: readonly string[] = [];
  searchResults: readonly SearchResult[] = [];

  async push(name: string): Promise<PushedImage> {
    this.pushes.push(name);
    return { digest: 'sha256:pushed', size: 7 };
  }

  async *save(references: readonly string[]): AsyncGenerator<Uint8Array> {
    yield Buffer.from(references.join(' '));
  }

  async importFiles(archive: AsyncIterable<Uint8Array>, request: ImportRequest): Promise<string> {
    this.imports.push({ ...request, files: await text(archive) });
    return 'sha256:imported';
  }

  async *download(url: string): AsyncGenerator<Uint8Array> {
    yield Buffer.from(url);
  }

  async tags(): Promise<readonly string[]> {
    return this.remoteTags;
  }

  async search(): Promise<readonly SearchResult[]> {
    return this.searchResults;
  }
}
