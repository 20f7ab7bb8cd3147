/** This node's client of the managers' `Images` service. */

import type { ImageManagers } from '#agent/images/types';
import { askManagers, type ManagersDeps } from '#lib/rpc/leader-client';
import type { CallOptions, Client } from '#lib/rpc/types';
import { ignoreRejection } from '#lib/signal';
import type { AskLeader } from '#machine/images/signatures/gate';
import { unusedQueries } from '#model/images/unused-query';
import {
  type FetchImageRequest,
  type ImageChunk,
  type ImageLocation,
  type ImageNames,
  ImagesService,
  type LocateImageRequest,
} from '#proto/gen/shoal';
import type { Connections } from './connections.ts';
import type { LocalManager } from './local-manager.ts';

/** The leader may wait 3 s for each of three groups of nodes. */
const searchDeadlineMs = 12_000;
/** Without a leader, a new container waits this long before its node verifies the image itself. */
const admittedDeadlineMs = 3_000;
const finding = 'find the image';

export interface ManagerImagesDeps extends ManagersDeps {
  readonly connections: Connections;
  addresses(): readonly string[];
  localManager(): LocalManager | undefined;
}

export class ManagerImages implements ImageManagers {
  readonly #deps: ManagerImagesDeps;
  /** The calls of `noteTags` that are under way, by their base. */
  readonly #notes = new Set<string>();

  constructor(deps: ManagerImagesDeps) {
    this.#deps = deps;
  }

  get isManagerWithLeader(): boolean {
    return this.#deps.localManager()?.manager.raft.status().leader !== undefined;
  }

  /** Undefined on a worker, and without a leader, when no service can be deployed anyway. */
  async resolve(reference: string, signal: AbortSignal): Promise<ImageLocation | undefined> {
    if (!this.isManagerWithLeader) return undefined;
    return this.#ask(finding, signal, (leader, options) => leader.resolve({ reference }, options));
  }

  locate(request: LocateImageRequest, signal: AbortSignal): Promise<ImageLocation> {
    return this.#ask(finding, signal, (leader, options) => leader.locate(request, options));
  }

  /** Does not wait, and ignores a failure: the leader also looks at the tags periodically. */
  noteTags(base = ''): void {
    if (this.#notes.has(base)) return;
    this.#notes.add(base);
    const call = this.#ask('report its tags', new AbortController().signal, (leader, options) =>
      leader.noteTags({ base }, options),
    );
    ignoreRejection(call.finally(() => this.#notes.delete(base)));
  }

  /** Returns whether the swarm has forgotten the tag. */
  async forgetTag(name: string, signal: AbortSignal): Promise<boolean> {
    const call = this.#ask('remove the tag from the swarm', signal, (leader, options) =>
      leader.forgetTag({ name }, options),
    );
    return (await call).isForgotten;
  }

  readonly findAdmitted: AskLeader = async (request, signal) => {
    const { images } = await this.#ask(
      'ask whether an image is signed',
      signal,
      (leader, options) => leader.findAdmitted(request, options),
      admittedDeadlineMs,
    );
    return images;
  };

  /**
   * The ids of those images that no service names, nor one of the last `keptDeployments` of a stack.
   * Errors: deadline_exceeded.
   */
  async findUnused(
    all: readonly ImageNames[],
    signal: AbortSignal,
    keptDeployments = 0,
  ): Promise<readonly string[]> {
    const unused: string[] = [];
    for (const images of unusedQueries(all)) {
      const answer = await this.#ask(
        'ask which images the services need',
        signal,
        (leader, options) => leader.findUnused({ images, keptDeployments }, options),
      );
      unused.push(...answer.ids);
    }
    return unused;
  }

  fetch(
    request: FetchImageRequest,
    { nodeId, managerId, managerAddress }: ImageLocation,
    signal: AbortSignal,
  ): AsyncIterable<ImageChunk> {
    const local = this.#deps.localManager();
    // A manager calls a worker itself, which saves a hop. But only the leader admits a spare copy.
    const isAdmitted = request.taskId !== '' || managerId === local?.self.nodeId;
    if (local !== undefined && managerId !== nodeId && isAdmitted) {
      return local.manager.blobs.fetch(request, local.self.nodeId, signal);
    }
    const client = this.#deps.connections.transferClient(ImagesService, managerAddress, managerId);
    return client.fetch(request, { signal });
  }

  #ask<R>(
    purpose: string,
    signal: AbortSignal,
    call: (leader: Client<typeof ImagesService>, options: CallOptions) => Promise<R>,
    patienceMs = searchDeadlineMs,
  ): Promise<R> {
    const { addresses, connections } = this.#deps;
    const options = { purpose, addresses, deadlineMs: patienceMs, signal };
    return askManagers(options, this.#deps, (address, deadlineMs) =>
      call(connections.client(ImagesService, address), { deadlineMs, signal }),
    );
  }
}
