import assert from 'node:assert/strict';
import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { beforeEach, describe, test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import type { LocalImage } from '#machine/images/image-store';
import { createDescriptor } from '#proto/gen/containerd/types';
import { type CopyDeps, copyImages, progressPeriodMs, stallMsMax } from './images.ts';
import { cannedDaemon } from './testing/canned-daemon.ts';

const digestOf = (letter: string): string => `sha256:${letter.repeat(64)}`;
const [id, pin, otherId] = [digestOf('1'), digestOf('2'), digestOf('3')];
const pinned = `app:1@${pin}`;
const [tag, alias] = ['docker.io/library/app:1', `docker.io/library/app@${pin}`];
const Created = '2024-01-01T00:00:00Z';
const image = { Id: id, RepoTags: ['app:1'], RepoDigests: [`app@${pin}`], Size: 1e6, Created };

let records: Map<string, LocalImage>;
let answers: Record<string, unknown>;
let lines: string[];
let archives: string[];

function put(name: string, configDigest: string, createdAt = Created): void {
  const target = createDescriptor({ digest: configDigest });
  const facts = { name, configDigest, targetDigest: configDigest, target, createdAt };
  records.set(name, facts as LocalImage);
}

const idsByName = (): object =>
  Object.fromEntries([...records].map(([name, { configDigest }]) => [name, configDigest]));

function copy(references: string[], more: Partial<CopyDeps> = {}, body?: Readable): Promise<void> {
  const deps: CopyDeps = {
    clock: new FakeClock(),
    engine: {
      ...cannedDaemon(answers),
      open: async (_, path) => (body ?? Readable.from([Buffer.from(path)])) as never,
    },
    store: {
      list: async () => [...records.values()],
      put: async (name, target) => put(name, target.digest),
    },
    adoptImage: async (archive, adopted) => {
      archives.push(await text(archive));
      for (const name of adopted.names) put(name, adopted.id);
    },
    pull: async () => put(alias, id),
    availableBytes: async () => 1e9,
    ...more,
  };
  return copyImages(references, deps, (line) => lines.push(line), new AbortController().signal);
}

describe('images of Docker', () => {
  beforeEach(() => {
    [records, lines, archives] = [new Map(), [], []];
    answers = Object.fromEntries(
      [pinned, 'app:1', id].map((name) => [`/images/${name}/json`, image]),
    );
  });

  test('images: several references to one, and one that Docker lacks → one copy, with tag and digest', async () => {
    await copy([id, pinned, 'absent']);
    await copy([pinned, 'app:1']);
    assert.deepEqual(archives, [`/images/${id}/get`]);
    assert.deepEqual(idsByName(), { [alias]: id, [tag]: id });
    assert.deepEqual(lines, ['copying image app:1 (1MB)']);
  });

  test('images: Shoal has the image without its names → it gets them, without a copy', async () => {
    put(id, id);
    await copy([pinned]);
    assert.deepEqual([archives, idsByName()], [[], { [id]: id, [alias]: id, [tag]: id }]);
  });

  test("images: Shoal's tag means another image → it moves only if asked for, and no newer image is lost", async () => {
    put(tag, otherId, '2023-01-01T00:00:00Z');
    await copy([pinned]);
    assert.equal(records.get(tag)?.configDigest, otherId);
    await copy(['app:1']);
    assert.equal(records.get(tag)?.configDigest, id);
    put(tag, otherId, '2025-01-01T00:00:00Z');
    await copy(['app:1']);
    assert.equal(lines.at(-1), "keeping Shoal's newer image app:1");
    // Docker has the newer image, too: its tag was set back on purpose.
    answers[`/images/${otherId}/json`] = { Id: otherId };
    await copy(['app:1']);
    assert.equal(records.get(tag)?.configDigest, id);
  });

  test('images: the copy would fill the disk → refused before it begins', async () => {
    const refusal = /image app:1 cannot be copied from Docker: it needs 271MB .* has 100MB/;
    await assert.rejects(copy([pinned], { availableBytes: async () => 1e8 }), refusal);
    assert.deepEqual(archives, []);
  });

  test('images: the containerd store tells the packed size → more room is needed', async () => {
    answers['/info'] = { DriverStatus: [['driver-type', 'io.containerd.snapshotter.v1']] };
    await assert.rejects(copy([pinned], { availableBytes: async () => 273e6 }), /it needs 274MB/);
  });

  test('images: an incomplete archive → pulled by digest, or named with a remedy after the others', async () => {
    answers['/images/other/json'] = { Id: otherId, RepoTags: ['other:latest'], Size: 1 };
    const adoptImage: CopyDeps['adoptImage'] = async (_, adopted) => {
      if (adopted.id === id) throw new ShoalError('invalid_argument', 'a blob is missing');
      for (const name of adopted.names) put(name, adopted.id);
    };
    const pull = (): Promise<void> => Promise.reject(new Error('access denied'));
    const failed = copy([pinned, 'other'], { adoptImage, pull });
    await assert.rejects(
      failed,
      /a blob is missing.*access denied.*"shoal image pull app@sha256:2+"/,
    );
    assert.deepEqual(Object.values(idsByName()), [otherId]);
    await copy([pinned], { adoptImage });
    assert.equal(records.get(tag)?.configDigest, id);
  });

  test('images: the Engine stops sending → progress, then an error, and no image', async () => {
    const [clock, body] = [new FakeClock(), new PassThrough()];
    const failed = assert.rejects(copy([pinned], { clock }, body), /no data moved for 1800 s/);
    body.write(Buffer.alloc(5_000));
    await settle();
    clock.advance(progressPeriodMs);
    assert.equal(lines.at(-1), 'copying image app:1: 5kB of about 1MB');
    clock.advance(stallMsMax);
    await failed;
    assert.equal(records.size, 0);
  });
});
