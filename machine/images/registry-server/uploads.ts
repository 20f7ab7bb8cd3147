/** `blobs/uploads`: takes a blob in one request or in chunks, or mounts one that the node has. */

import type { Clock, Timer } from '#lib/clock';
import { newId } from '#lib/ids';
import type { Random } from '#lib/random';
import type { ImageContent } from '../content/types.ts';
import {
  created,
  RegistryError,
  type RegistryRequest,
  type Reply,
  type ReplyHeaders,
  requireDigest,
} from './protocol.ts';
import { Upload } from './upload.ts';

/** Each upload takes a few MiB of memory; a client runs about six at once. */
export const uploadsMax = 64;
/** An upload without a request for this long has lost its client. */
export const uploadIdleMsMax = 10 * 60_000;

export interface UploadsDeps {
  readonly content: ImageContent;
  readonly clock: Clock;
  readonly random: Random;
}

interface Session {
  readonly upload: Upload;
  /** Undefined while a request writes. */
  expiry: Timer | undefined;
}

export class Uploads {
  readonly #deps: UploadsDeps;
  readonly #sessions = new Map<string, Session>();

  constructor(deps: UploadsDeps) {
    this.#deps = deps;
  }

  async begin(request: RegistryRequest): Promise<Reply> {
    const { content, random } = this.#deps;
    const { query, repository } = request;
    const mount = query.get('mount');
    if (mount !== null && (await content.size(requireDigest(mount))) !== undefined) {
      await content.hold(mount);
      return created(repository, 'blobs', mount);
    }
    if (this.#sessions.size >= uploadsMax) {
      const message = `this node takes ${uploadsMax} uploads at once: try again later`;
      throw new RegistryError(429, 'TOOMANYREQUESTS', message);
    }
    const id = newId(random);
    this.#sessions.set(id, { upload: new Upload(content), expiry: this.#expire(id) });
    const next = { ...request, target: id };
    if (query.has('digest')) return this.finish(next).finally(() => this.#end(id));
    return { status: 202, headers: this.#progress(next) };
  }

  status(request: RegistryRequest): Reply {
    return { status: 204, headers: this.#progress(request) };
  }

  async append(request: RegistryRequest): Promise<Reply> {
    await this.#write(request);
    return { status: 202, headers: this.#progress(request) };
  }

  async finish(request: RegistryRequest): Promise<Reply> {
    const digest = requireDigest(request.query.get('digest'));
    await this.#write(request, (upload) =>
      upload.commit(digest).finally(() => this.#end(request.target)),
    );
    return created(request.repository, 'blobs', digest);
  }

  cancel({ target }: RegistryRequest): Reply {
    this.#find(target);
    this.#end(target);
    return { status: 204, headers: {} };
  }

  close(): void {
    for (const id of [...this.#sessions.keys()]) this.#end(id);
  }

  async #write(request: RegistryRequest, last?: (upload: Upload) => Promise<void>): Promise<void> {
    const { target: id, headers } = request;
    const session = this.#find(id);
    const { upload, expiry } = session;
    const range = headers['content-range']?.replace(/^bytes /, '');
    if (expiry === undefined || (range !== undefined && !range.startsWith(`${upload.size}-`))) {
      const message = `upload ${id} continues at byte ${upload.size}: send chunks one by one, in order`;
      throw new RegistryError(416, 'BLOB_UPLOAD_INVALID', message, this.#progress(request));
    }
    expiry.cancel();
    session.expiry = undefined;
    try {
      await upload.append(request.body);
      await last?.(upload);
    } finally {
      if (this.#sessions.has(id)) session.expiry = this.#expire(id);
    }
  }

  #progress({ repository, target }: RegistryRequest): ReplyHeaders {
    return {
      location: `/v2/${repository}/blobs/uploads/${target}`,
      range: `0-${Math.max(0, this.#find(target).upload.size - 1)}`,
      'docker-upload-uuid': target,
    };
  }

  #find(id: string): Session {
    const session = this.#sessions.get(id);
    if (session !== undefined) return session;
    throw new RegistryError(404, 'BLOB_UPLOAD_UNKNOWN', `upload ${id} has ended: start it again`);
  }

  #expire(id: string): Timer {
    return this.#deps.clock.schedule(uploadIdleMsMax, () => this.#end(id));
  }

  #end(id: string): void {
    const session = this.#sessions.get(id);
    this.#sessions.delete(id);
    session?.expiry?.cancel();
    session?.upload.close();
  }
}
