/**
 * The files in which containerd keeps blobs. containerd trusts its record of a blob and never looks
 * at the file again, so this is where a missing or damaged file is found.
 */
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { access, readdir, readFile, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { systemDisk } from '#lib/disk/system-disk';
import { hasCode, ShoalError, unlessMissing } from '#lib/errors';
import { countSpentBuffer } from '#lib/memory/collector';
import { type Clients, callOptions } from '../containerd-client/connection.ts';

/** Passes a blob through. Errors: data_loss at its end, if the content has another digest. */
export async function* verified(
  digest: string,
  body: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  const [algorithm = '', expected] = digest.split(':');
  const hash = createHash(algorithm);
  for await (const chunk of body) {
    hash.update(chunk);
    yield chunk;
  }
  if (hash.digest('hex') !== expected) {
    throw new ShoalError('data_loss', `blob ${digest} does not match its digest`);
  }
}

export class BlobFiles {
  readonly #clients: Pick<Clients, 'introspection'>;
  /** Empty if the directory is out of reach. */
  #root: string | undefined;

  constructor(clients: Pick<Clients, 'introspection'>) {
    this.#clients = clients;
  }

  /** containerd's directory for blobs; undefined if this process cannot reach it. */
  async root(): Promise<string | undefined> {
    if (this.#root === undefined) {
      const { plugins } = await this.#clients.introspection.plugins(
        { filters: ['type==io.containerd.content.v1'] },
        callOptions,
      );
      const root = plugins[0]?.exports.root ?? '';
      this.#root = await access(root).then(
        () => root,
        () => '',
      );
    }
    return this.#root || undefined;
  }

  /** The caller has validated the digest. */
  async pathOf(digest: string): Promise<string | undefined> {
    const root = await this.root();
    return root && join(root, 'blobs', ...digest.split(':'));
  }

  /** The file of an unfinished transfer; undefined unless exactly one has this `ref`. */
  async transferPath(ref: string): Promise<string | undefined> {
    const root = await this.root();
    if (root === undefined) return undefined;
    const paths: string[] = [];
    for (const name of (await unlessMissing(readdir(join(root, 'ingest')))) ?? []) {
      const directory = join(root, 'ingest', name);
      // It has the form NAMESPACE/NUMBER/REF.
      const found = await unlessMissing(readFile(join(directory, 'ref'), 'utf8'));
      if (found?.endsWith(`/${ref}`)) paths.push(join(directory, 'data'));
    }
    return paths.length === 1 ? paths[0] : undefined;
  }

  /** Makes the names of new blobs durable. Before version 2, containerd syncs only the content. */
  async sync(): Promise<void> {
    const directory = await this.pathOf('sha256:');
    if (directory !== undefined) await systemDisk.syncDirectory(directory);
  }

  /**
   * Removes the file of a blob if it is damaged, and returns whether the blob now has no file. A
   * file of `trustedSize` is not read.
   */
  async dropIfDamaged(digest: string, signal: AbortSignal, trustedSize?: number): Promise<boolean> {
    const path = await this.pathOf(digest);
    if (path === undefined) return false;
    try {
      if ((await stat(path)).size === trustedSize) return false;
      for await (const chunk of verified(digest, createReadStream(path, { signal }))) {
        countSpentBuffer(chunk);
      }
      return false;
    } catch (error) {
      signal.throwIfAborted();
      // Other errors, such as too many open files, say nothing about the file.
      if (!hasCode(error, 'ENOENT', 'EIO', 'data_loss')) throw error;
      await rm(path, { force: true });
      return true;
    }
  }
}
