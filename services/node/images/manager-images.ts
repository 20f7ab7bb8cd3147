/** This node's client of the managers' `Images` service. */
import type { ImageManagers } from '#agent/images/types';
import { askManagers, type ManagersDeps } from '#lib/rpc/leader/leader-client';
import type { CallOptions, Client } from '#lib/rpc/types';
import {
  type FetchImageRequest,
  type ImageChunk,
  type ImageLocation,
  ImagesService,
  type LocateImageRequest,
} from '#proto/gen/shoal';
import type { Connections } from '../connections.ts';
import type { LocalManager } from '../local-manager.ts';

/** The leader may wait 3 s for each of three groups of nodes. */
const searchDeadlineMs = 12_000;

export interface ManagerImagesDeps extends ManagersDeps {
  readonly connections: Connections;
  addresses(): readonly string[];
  localManager(): LocalManager | undefined;
}

export class ManagerImages implements ImageManagers {
  readonly #deps: ManagerImagesDeps;

  constructor(deps: ManagerImagesDeps) {
    this.#deps = deps;
  }

  /** Undefined on a worker, and without a leader, when no service can be deployed anyway. */
  async resolve(reference: string, signal: AbortSignal): Promise<ImageLocation | undefined> {
    if (this.#deps.localManager()?.manager.raft.status().leader === undefined) return undefined;
    return this.#ask(signal, (leader, options) => leader.resolve({ reference }, options));
  }

  locate(request: LocateImageRequest, signal: AbortSignal): Promise<ImageLocation> {
    return this.#ask(signal, (leader, options) => leader.locate(request, options));
  }

  fetch(
    request: FetchImageRequest,
    { nodeId, managerId, managerAddress }: ImageLocation,
    signal: AbortSignal,
  ): AsyncIterable<ImageChunk> {
    const local = this.#deps.localManager();
    // A manager calls a worker itself, which saves a hop.
    if (local !== undefined && managerId !== nodeId) {
      return local.manager.blobs.fetch(request, local.self.nodeId, signal);
    }
    const client = this.#deps.connections.transferClient(ImagesService, managerAddress, managerId);
    return client.fetch(request, { signal });
  }

  #ask(
    signal: AbortSignal,
    call: (leader: Client<typeof ImagesService>, options: CallOptions) => Promise<ImageLocation>,
  ): Promise<ImageLocation> {
    const { addresses, connections } = this.#deps;
    const options = { purpose: 'find the image', addresses, deadlineMs: searchDeadlineMs, signal };
    return askManagers(options, this.#deps, (address, deadlineMs) =>
      call(connections.client(ImagesService, address), { deadlineMs, signal }),
    );
  }
}
