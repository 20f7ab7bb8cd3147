/** Passes blobs on from the node that has an image to the node that needs it. It stores none. */

import type { Clock, Timer } from '#lib/clock';
import { addCount } from '#lib/collections';
import { isShoalError, ShoalError } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import type { Client } from '#lib/rpc/types';
import type { Store } from '#manager/state/store/types';
import { pinnedNameOf, tagsNamed } from '#model/images/remembered-tags';
import type { AgentService, FetchImageRequest, ImageChunk } from '#proto/gen/shoal';
import { authorizeImage, type SpareGrant } from './access.ts';
import { callsPerNodeMax, stallMsMax, streamsMax } from './limits.ts';

export interface BlobTransfersDeps {
  readonly store: Pick<Store, 'view'>;
  readonly clock: Clock;
  readonly spareGrant: SpareGrant;
  agentOf(nodeId: string): Pick<Client<typeof AgentService>, 'readImage'>;
}

export class BlobTransfers {
  readonly #deps: BlobTransfersDeps;
  readonly #streams = new Limiter(streamsMax);
  /** The number of open calls, by the id of the caller. */
  readonly #calls = new Map<string, number>();

  constructor(deps: BlobTransfersDeps) {
    this.#deps = deps;
  }

  async *fetch(
    request: FetchImageRequest,
    callerId: string,
    callSignal: AbortSignal,
  ): AsyncGenerator<ImageChunk> {
    const { store, clock, spareGrant } = this.#deps;
    const reference = authorizeImage(store.view, spareGrant, callerId, request);
    const ended = new AbortController();
    const signal = AbortSignal.any([callSignal, ended.signal]);
    const release = await this.#admit(callerId, signal);
    const watch = (): Timer =>
      clock.schedule(stallMsMax, () => {
        ended.abort(new ShoalError('unavailable', `no data moved for ${stallMsMax / 1_000} s`));
        // A caller that does not read keeps this generator from its `finally`.
        release();
      });
    let stall = watch();
    try {
      for await (const chunk of this.#read({ ...request, reference }, signal)) {
        stall.cancel();
        stall = watch();
        yield chunk;
      }
    } finally {
      stall.cancel();
      release();
    }
  }

  /** A node has the image of a remembered tag only under its digest. */
  async *#read(request: FetchImageRequest, signal: AbortSignal): AsyncGenerator<ImageChunk> {
    const { store, agentOf } = this.#deps;
    const { nodeId, digest } = request;
    let { offset } = request;
    const names = [
      request.reference,
      ...tagsNamed(store.view, request.reference).map(pinnedNameOf),
    ];
    for (const reference of names) {
      try {
        const chunks = agentOf(nodeId).readImage({ reference, digest, offset }, { signal });
        for await (const chunk of chunks) {
          offset += chunk.data.length;
          yield chunk;
        }
        return;
      } catch (error) {
        if (!isShoalError(error, 'not_found') || reference === names.at(-1)) throw error;
      }
    }
  }

  /** Waits for a place among the streams. Returns the function that frees it. */
  #admit(callerId: string, signal: AbortSignal): Promise<() => void> {
    if ((this.#calls.get(callerId) ?? 0) >= callsPerNodeMax) {
      const message = `node ${callerId} copies ${callsPerNodeMax} blobs already: try again later`;
      throw new ShoalError('resource_exhausted', message);
    }
    addCount(this.#calls, callerId, 1);
    const admitted = Promise.withResolvers<() => void>();
    this.#streams
      .run(() => new Promise<void>((release) => admitted.resolve(release)), signal)
      .finally(() => addCount(this.#calls, callerId, -1))
      .catch(admitted.reject);
    return admitted.promise;
  }
}
