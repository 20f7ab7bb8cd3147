import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import type { ImageOrigin, LocalImage } from '#machine/images/image-store';
import { ContainerSpec, Task, TaskSpec } from '#proto/gen/swarm';
import type { LocalNodeState } from '#services/api/backend';
import { makeImage } from '#services/api/testing/objects';
import { AutoPrune, type AutoPruneDeps, retryPeriodMs } from './auto-prune.ts';
import { findUnused } from './find-unused.ts';
import { idleMsMin, marginPercent } from './plan.ts';

/** An image takes a tenth of the disk. */
interface Image {
  /** One for each of its names. */
  readonly origins: readonly ImageOrigin[];
  readonly user: 'none' | 'task' | 'service';
  readonly idleMs: number;
}

const imageBytes = 10;
const thresholdPercent = 50;
const unused: Image = { origins: ['pull'], user: 'none', idleMs: Number.POSITIVE_INFINITY };

/** A node with a disk of 100 bytes. An image's id is its index. */
class Node {
  readonly clock = new FakeClock();
  readonly removed: number[] = [];
  readonly events: string[] = [];
  readonly warnings: string[] = [];
  cacheBytes = 0;
  hasLeader = true;
  readonly #images: readonly Image[];

  constructor(images: readonly Image[]) {
    this.#images = images;
  }

  get usedBytes(): number {
    return (this.#images.length - this.removed.length) * imageBytes + this.cacheBytes;
  }

  async run(durationMs = 0): Promise<void> {
    const pruning = new AutoPrune({ dataRoot: '/data', thresholdPercent }, this.#deps());
    pruning.start();
    await settle();
    await this.clock.advanceAsync(durationMs);
    await pruning.stop();
  }

  #records(): readonly LocalImage[] {
    return this.#images.flatMap(({ origins }, id) =>
      (this.removed.includes(id) ? [] : origins).map((origin, tag) => {
        const info = makeImage(`docker.io/library/app${id}:${tag}`);
        return { ...info, configDigest: `${id}`, origin } as LocalImage;
      }),
    );
  }

  #deps(): AutoPruneDeps {
    const taskOf = (image: string): Task =>
      Task.create({ spec: TaskSpec.create({ container: ContainerSpec.create({ image }) }) });
    return {
      clock: this.clock,
      log: { ...nullLogger, warn: (message) => void this.warnings.push(message) },
      diskWatch: { makeRoom: async () => {} },
      disks: {
        space: async () => {
          const freeBytes = 100 - this.usedBytes;
          return { sizeBytes: 100, freeBytes, availableBytes: freeBytes, freeInodes: 1 };
        },
      },
      images: {
        abandonedLeases: { release: async () => {} },
        directory: async () => '/data',
        list: async () => this.#records(),
        idleMs: (id) => this.#images[Number(id)]?.idleMs ?? 0,
        removeIfIdle: async (id) => this.removed.push(Number(id)) > 0,
      },
      containers: { list: async () => [] },
      builds: {
        idleMs: () => idleMsMin,
        cacheUsage: async () => ({ bytes: this.cacheBytes, isInUse: false, usedAtMs: 0 }),
        prune: async ({ keptBytes }) => {
          const freedBytes = this.cacheBytes - keptBytes;
          this.cacheBytes = keptBytes;
          return { ids: [], freedBytes };
        },
      },
      events: { emit: ({ type, id }) => void this.events.push(`${type} ${id}`) },
      tasks: () =>
        this.#images.flatMap(({ user }, id) => (user === 'task' ? taskOf(`app${id}:0`) : [])),
      findUnused: async (images) => {
        if (!this.hasLeader) throw new ShoalError('unavailable', 'no leader');
        return images
          .map(({ id }) => id)
          .filter((id) => this.#images[Number(id)]?.user !== 'service');
      },
    };
  }
}

test('auto prune: any images → only unused, pulled ones go, idle longest first, until there is room', async () => {
  const image = fc.record({
    origins: fc.array(
      fc.constantFrom<ImageOrigin>('pull', 'pull', 'pull', 'pull', 'registry', 'import'),
      {
        minLength: 1,
        maxLength: 2,
      },
    ),
    user: fc.constantFrom<Image['user']>('none', 'none', 'none', 'task', 'service'),
    idleMs: fc.constantFrom(0, idleMsMin, 2 * idleMsMin, Number.POSITIVE_INFINITY),
  });
  const property = fc.asyncProperty(
    fc.array(image, { minLength: 4, maxLength: 10 }),
    async (images) => {
      const node = new Node(images);
      const before = node.usedBytes;
      await node.run();
      const mayGo = ({ origins, user, idleMs }: Image): boolean =>
        origins.every((origin) => origin === 'pull') && user === 'none' && idleMs >= idleMsMin;
      const gone = images.filter((_, id) => node.removed.includes(id));
      const spared = images.filter((each, id) => mayGo(each) && !node.removed.includes(id));
      const excess = before > thresholdPercent ? before - thresholdPercent + marginPercent : 0;
      assert.ok(gone.every(mayGo));
      assert.equal(
        gone.length,
        Math.min(Math.ceil(excess / imageBytes), images.filter(mayGo).length),
      );
      assert.ok(gone.every(({ idleMs }) => spared.every((other) => other.idleMs <= idleMs)));
      assert.deepEqual(
        node.events,
        node.removed.map((id) => `image ${id}`),
      );
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 50 });
});

test('auto prune: a part of the build cache makes room → all images stay', async () => {
  const node = new Node([unused, unused]);
  node.cacheBytes = 40;
  await node.run();
  assert.deepEqual([node.cacheBytes, node.events], [25, ['builder ']]);
});

test('auto prune: the leader does not answer → no image goes, and the log says so once', async () => {
  const node = new Node(Array.from({ length: 9 }, () => unused));
  node.hasLeader = false;
  await node.run(3 * retryPeriodMs);
  assert.deepEqual([node.removed, node.warnings.length], [[], 1]);
});

test('auto prune: a member that is locked, broken or joining → no image counts as unused', async () => {
  const ask = (state: LocalNodeState): Promise<readonly string[]> =>
    findUnused(
      { node: undefined, membership: () => ({ state }) },
      [{ id: 'a', names: [], digests: [] }],
      new AbortController().signal,
    );
  assert.deepEqual(await ask('inactive'), ['a']);
  for (const state of ['locked', 'error', 'pending'] as const) await assert.rejects(ask(state));
});
