/** Nodes with images in memory, a leader, and the node `target` that copies from them. */

import { imageCalls } from '#agent/images/image-calls';
import { ImageCopier } from '#agent/images/image-copier';
import { fetchMissingImage } from '#agent/images/missing-image';
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import type { CallContext } from '#lib/rpc/types';
import { ignoreRejection } from '#lib/signal';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { partsOf } from '#machine/images/content/documents';
import { MemoryContent } from '#machine/images/content/testing/memory-content';
import { parseManifest } from '#machine/images/registry-client/manifest';
import type { ImageInfo, Images } from '#machine/images/types';
import { createTestStore } from '#manager/state/store/testing/test-store';
import { ImageDirectory } from '#manager/tasks/images/directory';
import { BlobTransfers } from '#manager/tasks/images/transfers';
import { ownLevel } from '#model/levels/table';
import type { ImageLocation } from '#proto/gen/shoal';
import {
  Annotations,
  ContainerSpec,
  Node,
  NodeDescription,
  NodeRole,
  NodeSpec,
  NodeStatus,
  NodeStatusState,
  Service,
  ServiceSpec,
  Task,
  TaskSpec,
  TaskState,
} from '#proto/gen/swarm';
import { makeImage } from '#services/daemon/api/testing/objects';

export const context: CallContext = {
  peer: { role: 'worker', nodeId: 'target', organization: '', address: '' },
  signal: new AbortController().signal,
};

export class ImageWorld {
  readonly clock = new FakeClock();
  readonly statuses: string[] = [];
  /** The last layer that the target has received. */
  layer = '';
  origin = '';
  registry: () => Promise<ImageInfo> = () => Promise.reject(new ShoalError('not_found', 'unknown'));
  readonly #contents = new Map<string, MemoryContent>();
  readonly #deps = {
    clock: this.clock,
    store: createTestStore(this.clock),
    spareGrant: { current: undefined },
    nodeId: 'm1',
    managers: () => [{ nodeId: 'm1', address: 'm1:2377' }],
    agentOf: (id: string) => imageCalls(must(this.#contents.get(id), id), this.clock),
  };
  readonly directory = new ImageDirectory(this.#deps);
  readonly transfers = new BlobTransfers(this.#deps);

  /** The ids of managers begin with `m`. */
  async addNode(
    id: string,
    { labels = {}, copiesImages = true, isDown = false } = {},
  ): Promise<MemoryContent> {
    const node = Node.create({
      id,
      role: id.startsWith('m') ? NodeRole.MANAGER : NodeRole.WORKER,
      spec: NodeSpec.create({ annotations: Annotations.create({ labels }) }),
      description: NodeDescription.create({
        hostname: id,
        level: copiesImages ? ownLevel : 0,
      }),
      status: isDown ? NodeStatus.create({ state: NodeStatusState.DOWN }) : undefined,
    });
    await this.#deps.store.update((tx) => tx.create('node', node));
    const content = new MemoryContent();
    this.#contents.set(id, content);
    return content;
  }

  async addService(image: string): Promise<void> {
    const id = `s${this.#deps.store.view.service.size}`;
    const task = TaskSpec.create({ container: ContainerSpec.create({ image }) });
    const spec = ServiceSpec.create({ annotations: Annotations.create({ name: id }), task });
    await this.#deps.store.update((tx) => tx.create('service', Service.create({ id, spec })));
  }

  /** Returns the id of a new task of the target. */
  async assign(image: string, more: Partial<Task> = {}): Promise<string> {
    const id = `t${this.#deps.store.view.task.size}`;
    const spec = TaskSpec.create({ container: ContainerSpec.create({ image }) });
    const init = { id, spec, nodeId: 'target', desiredState: TaskState.RUNNING, ...more };
    await this.#deps.store.update((tx) => tx.create('task', Task.create(init)));
    return id;
  }

  resolve(reference: string): Promise<ImageLocation> {
    return this.directory.handlers.resolve({ reference }, context);
  }

  /** Gets the image for a new task of the target, while `durationMs` pass. */
  async fetch(reference: string, durationMs = 10_000, isBuilt = false): Promise<ImageInfo> {
    const id = await this.assign(reference);
    const deps = { clock: this.clock, images: { find: async () => undefined, pull: this.#pull } };
    const copier = new ImageCopier({
      ...deps,
      log: nullLogger,
      platform: 'linux/amd64',
      managers: {
        locate: (request) => this.directory.handlers.locate(request, context),
        fetch: (request, _location, signal) => this.transfers.fetch(request, 'target', signal),
      },
    });
    const onStatus = (message: string): void => void this.statuses.push(message);
    const wanted = { reference, stack: '', taskId: () => id, signal: context.signal, onStatus };
    const result = ignoreRejection(
      fetchMissingImage({ ...wanted, isBuilt }, undefined, { ...deps, copier }),
    );
    await settle();
    await this.clock.advanceAsync(durationMs);
    return result;
  }

  readonly #pull: Images['pull'] = async (name, _auth, signal, _onProgress, { from } = {}) => {
    if (from === undefined) return this.registry();
    this.origin = from.origin;
    const { bytes } = await from.source.manifest(name.split('@')[1] ?? '', signal);
    for (const { digest } of partsOf(parseManifest(bytes, name))) {
      this.layer = Buffer.from(await from.source.document(digest, signal)).toString();
    }
    return makeImage(name);
  };
}
