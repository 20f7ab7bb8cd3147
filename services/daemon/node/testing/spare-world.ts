/** The leader's keepers of copies and tags, with its directory and transfers, and nodes in memory. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { imageCalls } from '#agent/images/image-calls';
import { tagCalls } from '#agent/images/tag-calls';
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { MemoryContent } from '#machine/images/content/testing/memory-content';
import type { ImageOrigin } from '#machine/images/types';
import { createTestStore } from '#manager/state/store/testing/test-store';
import { ImageDirectory } from '#manager/tasks/images/directory';
import { SpareKeeper, settleMs } from '#manager/tasks/images/spare-keeper';
import { TagKeeper } from '#manager/tasks/images/tag-keeper';
import { BlobTransfers } from '#manager/tasks/images/transfers';
import { ownLevel } from '#model/levels/table';
import { type ImageLocation, LocateImageRequest } from '#proto/gen/shoal';
import {
  Annotations,
  ContainerSpec,
  Node,
  NodeDescription,
  NodeRole,
  NodeStatus,
  NodeStatusState,
  Placement,
  Service,
  ServiceSpec,
  TaskSpec,
} from '#proto/gen/swarm';
import { context } from './image-world.ts';

export class SpareWorld {
  readonly clock = new FakeClock();
  readonly store = createTestStore(this.clock);
  readonly contents = new Map<string, MemoryContent>();
  /** The target of each attempt to copy. */
  readonly copies: string[] = [];
  readonly broken = new Set<string>();
  /** The tags that no user has set, as `NODE NAME`. */
  readonly origins = new Map<string, ImageOrigin>();
  readonly damaged = new Set<string>();
  readonly #deps = {
    ...{ clock: this.clock, store: this.store, log: nullLogger, nodeId: 'm1' },
    spareGrant: { current: undefined },
    managers: () => ['m1', 'm2'].map((nodeId) => ({ nodeId, address: nodeId })),
    agentOf: (id: string) => ({
      ...imageCalls(this.on(id), this.clock),
      ...tagCalls({ content: this.on(id), images: this.#imagesOf(id) }, this.clock),
      pullTaskImages: ({ image }: { readonly image: string }) => this.#copy(id, image),
    }),
  };
  readonly directory = new ImageDirectory(this.#deps);
  readonly #transfers = new BlobTransfers(this.#deps);
  readonly keeper = new SpareKeeper(this.#deps);
  readonly tags = new TagKeeper(this.#deps);

  #imagesOf(id: string) {
    return {
      list: async () =>
        [...this.on(id).images.keys()].map((name) => ({
          ...{ name, configDigest: '' },
          origin: this.origins.get(`${id} ${name}`) ?? ('import' as const),
        })),
      damaged: () => [...this.damaged].map((name) => ({ name, reason: '' })),
    };
  }

  on(id: string): MemoryContent {
    return must(this.contents.get(id), id);
  }

  /** The ids of managers begin with `m`. */
  async addNode(id: string, architecture = 'x86_64'): Promise<void> {
    this.contents.set(id, new MemoryContent());
    const platform = { os: 'linux', architecture };
    const node = Node.create({
      id,
      role: id.startsWith('m') ? NodeRole.MANAGER : NodeRole.WORKER,
      status: NodeStatus.create({ state: NodeStatusState.READY }),
      description: NodeDescription.create({ hostname: id, level: ownLevel, platform }),
    });
    await this.store.update((tx) => tx.create('node', node));
  }

  async change(id: string, fields: Partial<Node>): Promise<void> {
    await this.store.update((tx) => tx.update('node', { ...must(tx.node.get(id), id), ...fields }));
  }

  /** Creates a service with an image that the node has. Returns the image. */
  async deploy(id: string, constraints: string[] = [], isImported = true): Promise<string> {
    const image = `app:1@${this.on(id).seed('app:1', 'layer', { isImported })}`;
    await this.addService(image, constraints);
    return `docker.io/library/${image}`;
  }

  async addService(image: string, constraints: string[] = []): Promise<void> {
    const container = ContainerSpec.create({ image });
    const task = TaskSpec.create({ container, placement: Placement.create({ constraints }) });
    const spec = ServiceSpec.create({ annotations: Annotations.create({ name: 'app' }), task });
    await this.store.update((tx) => tx.create('service', Service.create({ id: 's', spec })));
  }

  /** Returns the nodes with the image after this time. */
  async after(ms = 4 * settleMs): Promise<readonly string[]> {
    await settle();
    await this.clock.advanceAsync(ms);
    return [...this.contents].filter(([, { images }]) => images.size > 0).map(([id]) => id);
  }

  async locate(nodeId: string, reference: string): Promise<ImageLocation> {
    return this.directory.handlers.locate(LocateImageRequest.create({ reference }), callOf(nodeId));
  }

  /** The content of the image's layer, as the node gets it from another. */
  async read(id: string, reference: string): Promise<string> {
    const { image, nodeId } = await this.locate(id, reference);
    const blob = async (digest: string): Promise<string> => {
      const request = { taskId: '', reference, nodeId, digest, offset: 0 };
      let text = '';
      for await (const { data } of this.#transfers.fetch(request, id, context.signal)) {
        text += Buffer.from(data).toString();
      }
      return text;
    };
    if (image === undefined) throw new ShoalError('not_found', `no node has ${reference}`);
    return blob(JSON.parse(await blob(image.digest)).layers[0].digest);
  }

  async #copy(id: string, reference: string): Promise<Record<string, never>> {
    this.copies.push(id);
    if (this.broken.has(id)) throw new ShoalError('resource_exhausted', 'no space left');
    const { managerId } = await this.locate(id, reference);
    assert.equal(managerId, 'm1', 'only the leader knows the grant');
    await assert.rejects(this.locate('stranger', reference), { code: 'permission_denied' });
    this.on(id).seed(reference, await this.read(id, reference));
    return {};
  }
}

export function callOf(nodeId: string): typeof context {
  return { ...context, peer: { ...context.peer, nodeId } };
}

export async function start(t: TestContext, ...ids: readonly string[]): Promise<SpareWorld> {
  const world = new SpareWorld();
  for (const id of ids) await world.addNode(id);
  world.keeper.start();
  t.after(() => world.keeper.stop());
  await settle();
  return world;
}
