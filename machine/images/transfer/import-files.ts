/** `docker import`: makes an image whose only layer is a tar archive of files. */
import { explain, isShoalError, ShoalError } from '#lib/errors';
import { decompress } from '#lib/files/decompress';
import { committedConfig } from '../commit.ts';
import { ContentStore } from '../content-store.ts';
import { createImage, type ImportDeps } from '../import.ts';
import { withLease } from '../lease.ts';
import { describeBlob, mediaTypes } from '../registry-client/manifest.ts';
import { parsePlatform } from '../registry-client/platform.ts';
import type { CommitRequest } from '../types.ts';
import { storeFile } from './archive-read.ts';

export interface ImportRequest extends Pick<CommitRequest, 'name' | 'comment' | 'config'> {
  /** `os/architecture[/variant]`; empty for the platform of this node. */
  readonly platform: string;
}

function unreadable(why: string, cause?: unknown): ShoalError {
  return new ShoalError('invalid_argument', `the archive cannot be imported: ${why}`, { cause });
}

async function* plainTar(archive: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  try {
    yield* await decompress(archive);
  } catch (error) {
    throw isShoalError(error) ? error : unreadable(explain(error), error);
  }
}

export async function importFiles(
  deps: ImportDeps,
  archive: AsyncIterable<Uint8Array>,
  request: ImportRequest,
  signal: AbortSignal,
): Promise<string> {
  const { os, architecture, variant } =
    request.platform === '' ? deps.platform : parsePlatform(request.platform);
  return withLease(deps, async (clients) => {
    const ref = `shoal-import-${Buffer.from(deps.random.bytes(8)).toString('hex')}`;
    const file = await storeFile(plainTar(archive), 0, ref, new ContentStore(clients), signal);
    if (file.size === 0) throw unreadable('it is empty');
    const created = new Date(deps.clock.now()).toISOString();
    const step = { ...request, author: '', createdBy: '' };
    const platform = { architecture, os, ...(variant === '' ? {} : { variant }) };
    const config = { ...platform, ...committedConfig({}, step, file.digest, created) };
    const layers = [describeBlob(mediaTypes.ociLayer, file)];
    try {
      return await createImage({ name: request.name, config, layers }, clients, deps, signal);
    } catch (error) {
      // containerd has no error code for this.
      const isDamaged = /archive\/tar|unexpected EOF/.test(explain(error));
      throw isDamaged ? unreadable('it is not a complete tar archive', error) : error;
    }
  });
}
