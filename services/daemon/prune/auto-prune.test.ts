import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import type { LocalImage } from '#machine/images/image-store';
import type { ImageOrigin } from '#machine/images/types';
import { ContainerSpec, Task, TaskSpec } from '#proto/gen/swarm';
import type { LocalNodeState } from '#services/daemon/api/backend';
import { makeImage } from '#services/daemon/api/testing/objects';
import { AutoPrune, type AutoPruneDeps, retryPeriodMs } from './auto-prune.ts';
import { findUnused } from './find-unused.ts';
import { idleMsMin, marginPercent } from './plan.ts';

/** An image takes a tenth of the disk. */
interface Image {
  /** One for each of its names. */
  readonly origins: readonly ImageOrigin[];
  readonly user: 'none' | 'task' | 'service';
  readonly idleMs: number;
  /** For a built image: 1 if the stack's last deployment has it, 2 for the one before, and so on. */
  readonly deployment?: number;
  readonly isTagged?: boolean;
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
  buildIdleMs = idleMsMin;
  hasLeader = true;
  readonly #images: readonly Image[];

  constructor(images: readonly Image[]) {
    this.#images = images;
  }

  get usedBytes(): number {
    return (this.#images.length - this.removed.length) * imageBytes + this.cacheBytes;
  }

  pruning(threshold = thresholdPercent): AutoPrune {
    return new AutoPrune({ dataRoot: '/data', thresholdPercent: threshold }, this.#deps());
  }

  async run(durationMs = 0, pruning = this.pruning()): Promise<void> {
    pruning.start();
    await settle();
    await this.clock.advanceAsync(durationMs);
    await pruning.stop();
  }

  #records(): readonly LocalImage[] {
    return this.#images.flatMap(({ origins, deployment, isTagged }, id) =>
      (this.removed.includes(id) ? [] : origins).map((origin, tag) => {
        const built = isTagged ? `docker.io/library/web:${id}` : `${id}`;
        const info = makeImage(deployment ? built : `docker.io/library/app${id}:${tag}`);
        return { ...info, configDigest: `${id}`, origin, createdAt: `${99 - id}` } as LocalImage;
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
        idleMs: () => this.buildIdleMs,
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
      findUnused: async (images, _signal, kept) => {
        if (!this.hasLeader) throw new ShoalError('unavailable', 'no leader');
        return images
          .map(({ id }) => id)
          .filter((id) => this.#images[Number(id)]?.user !== 'service')
          .filter((id) => (this.#images[Number(id)]?.deployment ?? Infinity) > kept);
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
  const property = fc.property(fc.array(image, { minLength: 4, maxLength: 10 }), async (images) => {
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
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});

test('auto prune: a part of the build cache makes room → all images stay', async () => {
  const node = new Node([unused, unused]);
  node.cacheBytes = 40;
  await node.run();
  assert.deepEqual([node.cacheBytes, node.events], [25, ['builder ']]);
});

/** Newest first. */
function builds(count: number, more: Partial<Image> = {}): Image[] {
  const built = { ...unused, origins: ['deployment'], ...more } as const;
  return Array.from({ length: count }, (_, at) => ({ ...built, deployment: at + 1 }));
}

async function removedAfterBuild(images: readonly Image[], threshold: number): Promise<number[]> {
  const node = new Node(images);
  const pruning = node.pruning(threshold);
  pruning.noteBuild();
  await node.run(0, pruning);
  return node.removed;
}

test('auto prune: a new build → five deployments keep their images, or two on a full disk', async () => {
  assert.deepEqual(await removedAfterBuild(builds(7), 99), [6, 5]);
  assert.deepEqual(await removedAfterBuild(builds(7), 10), [6, 5, 4, 3, 2]);
});

test("auto prune: old builds → a user's tag keeps one, and the newest tags stay while there is room", async () => {
  assert.deepEqual(
    await removedAfterBuild(builds(7, { origins: ['deployment', 'import'] }), 10),
    [],
  );
  const ofRemovedStack = builds(6, { isTagged: true }).map((one) => ({ ...one, deployment: 99 }));
  assert.deepEqual(await removedAfterBuild(ofRemovedStack, 99), [5]);
  assert.equal((await removedAfterBuild(ofRemovedStack, 5)).length, 6);
});

test('auto prune: a node returns with superseded builds → they go without a new one', async () => {
  const node = new Node(builds(6));
  await node.run(2 * retryPeriodMs, node.pruning(99));
  assert.deepEqual(node.removed, [5]);
});

test('auto prune: builds follow each other → the cache shrinks before one, unless that is not enough', async () => {
  for (const [images, left] of [
    [2, 25],
    [6, 40],
  ] as const) {
    const node = new Node(builds(images));
    Object.assign(node, { cacheBytes: 40, buildIdleMs: 0 });
    await node.pruning().makeRoom(new AbortController().signal);
    assert.equal(node.cacheBytes, left);
  }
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
