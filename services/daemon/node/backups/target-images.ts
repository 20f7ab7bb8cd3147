/**
 * Saves images in a backup target, and fetches them from one. A snapshot is a directory of blobs, each
 * named by its digest. It passes through the leader's disk, so no worker needs the target's password.
 */
import { createHash } from 'node:crypto';
import type { Clock } from '#lib/clock';
import { type Disk, ownerOnly } from '#lib/disk/disk';
import { isSystemError } from '#lib/disk/problem';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import { KeyedMutex } from '#lib/keyed-mutex';
import { countSpentBuffer } from '#lib/memory/collector';
import { readAtMost } from '#lib/read-at-most';
import { imagesSeries } from '#lib/restic/tags';
import type { Repositories, Repository } from '#lib/restic/types';
import { sha256Hex } from '#lib/sha256';
import { mediaTypeOf, partsOf } from '#machine/images/content/documents';
import { documentBytesMax, parseManifest } from '#machine/images/registry-client/manifest';
import type { ImageSource } from '#machine/images/registry-client/registry';
import type { Images } from '#machine/images/types';
import type { ImageBlob, ImageFiles, ImageOnNode } from '#manager/data/backups/images/types';
import { digestIn } from '#model/backups/saved-images';
import type { SavedImage } from '#proto/gen/swarm';

export interface TargetImagesOptions {
  readonly clusterId: string;
  /** For blobs on their way. */
  readonly directory: string;
  hostname(): string;
}

export interface TargetImagesDeps {
  readonly clock: Clock;
  readonly disk: Disk;
  readonly repositories: Pick<Repositories, 'upload' | 'download'>;
  readonly images: Pick<Images, 'find' | 'pull' | 'tag'>;
}

const chunkBytes = 1024 * 1024;
/** A node that sends nothing for this long must not hold up the backup of the state. */
const stallMsMax = 60_000;

function damaged(digest: string): ShoalError {
  return new ShoalError('data_loss', `blob ${digest} is damaged: wrong size or digest`);
}

/** A manifest comes from a node, so its digests must not lead out of a directory. */
function fileNameOf(digest: string): string {
  const name = /^sha256:([\da-f]{64})$/.exec(digest)?.[1];
  if (name === undefined) throw damaged(digest);
  return name;
}

async function documentOf(chunks: AsyncIterable<Uint8Array>, digest: string): Promise<Uint8Array> {
  const bytes = await readAtMost(chunks, documentBytesMax);
  if (bytes === undefined || sha256Hex(bytes) !== fileNameOf(digest)) throw damaged(digest);
  return bytes;
}

export class TargetImages implements ImageFiles {
  readonly #options: TargetImagesOptions;
  readonly #deps: TargetImagesDeps;
  readonly #turns = new KeyedMutex();

  constructor(options: TargetImagesOptions, deps: TargetImagesDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  async blobsOf(image: ImageOnNode, signal: AbortSignal): Promise<ImageBlob[]> {
    const blobs = new Map<string, number>();
    const add = async (digest: string, isRoot: boolean): Promise<void> => {
      const bytes = await documentOf(this.#fetch(image, digest, signal), digest);
      const document = parseManifest(bytes, `manifest ${digest}`);
      blobs.set(digest, bytes.length);
      for (const part of partsOf(document)) {
        if (document.kind === 'manifest') blobs.set(part.digest, part.size);
        else if (isRoot) await add(part.digest, false).catch(skipOtherPlatform);
      }
    };
    await add(digestIn(image.reference), true);
    return [...blobs].map(([digest, size]) => ({ digest, size }));
  }

  upload(
    repository: Repository,
    image: ImageOnNode,
    blobs: readonly ImageBlob[],
    signal: AbortSignal,
  ): Promise<string> {
    const { clock, disk, repositories } = this.#deps;
    const { clusterId, hostname } = this.#options;
    return this.#inDirectory(`to-${repository.repositoryId}`, async (parent) => {
      const directory = `${parent}/_data`;
      await disk.makeDirectory(directory, ownerOnly.directory);
      for (const blob of blobs)
        await this.#write(directory, blob, this.#fetch(image, blob.digest, signal));
      const labels = { clusterId, volumeId: imagesSeries, volumeName: '', operationId: '' };
      const upload = { ...labels, hostname: hostname(), timeMs: clock.now(), directory };
      return (await repositories.upload(repository, upload, signal)).id;
    });
  }

  async restore(
    repository: Repository,
    { reference, platform, isBuilt, blobs }: SavedImage,
    tag: string | undefined,
    signal: AbortSignal,
  ): Promise<void> {
    const { repositories, images } = this.#deps;
    const origin = isBuilt ? 'deployment' : 'import';
    await this.#inDirectory('from', async (parent) => {
      if ((await images.find(reference)) !== undefined) return;
      for (const snapshotId of new Set(Object.values(blobs))) {
        const directory = `${parent}/${snapshotId}`;
        await repositories.download(repository, { snapshotId, directory }, signal);
      }
      const source = this.#sourceOf((digest) => `${parent}/${blobs[digest]}/${fileNameOf(digest)}`);
      const options = { platform, from: { source, origin } } as const;
      await images.pull(reference, undefined, signal, undefined, options);
      if (tag !== undefined) await images.tag(reference, tag, origin);
    });
  }

  /** The directory is empty before the work, also after a crash, and is removed afterwards. */
  #inDirectory<T>(name: string, work: (directory: string) => Promise<T>): Promise<T> {
    const { disk } = this.#deps;
    const directory = `${this.#options.directory}/${name}`;
    const run = async (): Promise<T> => {
      await disk.removeTree(directory);
      await disk.makeDirectory(directory, ownerOnly.directory);
      return work(directory).finally(() => disk.removeTree(directory));
    };
    return this.#turns.run(name, run).catch((cause: unknown) => {
      if (!isSystemError(cause)) throw cause;
      const message = `the leader's disk cannot take the image on its way: ${explain(cause)}`;
      throw new ShoalError('unavailable', message, { cause });
    });
  }

  async *#fetch(
    { holder, reference }: ImageOnNode,
    digest: string,
    outer: AbortSignal,
  ): AsyncGenerator<Uint8Array> {
    const stalled = new AbortController();
    const watch = (): ReturnType<Clock['schedule']> =>
      this.#deps.clock.schedule(stallMsMax, () =>
        stalled.abort(new ShoalError('unavailable', 'the node that has it sends nothing')),
      );
    const signal = AbortSignal.any([outer, stalled.signal]);
    let timer = watch();
    try {
      for await (const { data } of holder.readImage({ reference, digest, offset: 0 }, { signal })) {
        timer.cancel();
        timer = watch();
        yield data;
      }
    } finally {
      timer.cancel();
    }
  }

  async #write(
    directory: string,
    { digest, size }: ImageBlob,
    chunks: AsyncIterable<Uint8Array>,
  ): Promise<void> {
    const file = await this.#deps.disk.open(`${directory}/${fileNameOf(digest)}`, 'write');
    const hash = createHash('sha256');
    let offset = 0;
    try {
      for await (const chunk of chunks) {
        if (offset + chunk.length > size) throw damaged(digest);
        await file.write(offset, chunk);
        hash.update(chunk);
        offset += chunk.length;
        countSpentBuffer(chunk);
      }
    } finally {
      await file.close();
    }
    if (`sha256:${hash.digest('hex')}` !== digest) throw damaged(digest);
  }

  async *#read(path: string, start: number): AsyncGenerator<Uint8Array> {
    const file = await this.#deps.disk.open(path, 'read');
    try {
      for (let offset = start; ; offset += chunkBytes) {
        const chunk = await file.read(offset, chunkBytes);
        if (chunk.length > 0) yield chunk;
        countSpentBuffer(chunk);
        if (chunk.length < chunkBytes) return;
      }
    } finally {
      await file.close();
    }
  }

  /** The pull verifies the layers. */
  #sourceOf(pathOf: (digest: string) => string): ImageSource {
    const document = (digest: string): Promise<Uint8Array> =>
      documentOf(this.#read(pathOf(digest), 0), digest);
    return {
      document,
      digestOf: async () => undefined,
      blob: async (digest, offset) => ({ offset, body: this.#read(pathOf(digest), offset) }),
      manifest: async (digest) => {
        const bytes = await document(digest);
        return { mediaType: mediaTypeOf(bytes), digest, bytes };
      },
    };
  }
}

/** A node has only the manifest of its own platform. */
function skipOtherPlatform(error: unknown): void {
  if (!isShoalError(error, 'not_found')) throw error;
}
