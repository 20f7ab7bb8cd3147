/** A real containerd unpacks a layer whose download has stalled halfway. */
import assert from 'node:assert/strict';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { it, type TestContext } from 'node:test';
import { ignoreRejection } from '#lib/signal';
import { downloadType } from '#machine/images/early-unpack';
import type { Images } from '#machine/images/types';
import { run } from '../support/command.ts';
import { type Faults, type RegistryImage, startFaultyRegistry } from './registry-server.ts';
import { never, until } from './support.ts';

interface Scene {
  readonly images: Images;
  readonly image: RegistryImage;
  /** containerd's data. */
  readonly root: string;
}

/** The snapshots that have the file of the largest layer. */
function copies({ root }: Scene): string[] {
  const folder = join(root, 'io.containerd.snapshotter.v1.overlayfs', 'snapshots');
  return readdirSync(folder).filter((id) => existsSync(join(folder, id, 'fs', 'noise')));
}

async function pull(
  t: TestContext,
  scene: Scene,
  faults: Faults,
  signal = never,
): Promise<unknown> {
  const registry = await startFaultyRegistry(scene.image, faults);
  t.after(() => registry.close());
  return scene.images.pull(`${registry.host}/slow`, undefined, signal);
}

/** Pulls into an empty store. `midway` runs when the stalled layer has a snapshot, which it gets. */
async function pullSlowly(
  t: TestContext,
  scene: Scene,
  midway: (ids: string[]) => void,
  signal = never,
): Promise<void> {
  for (const { name } of await scene.images.list()) await scene.images.remove(name);
  const [former, stall] = [copies(scene), Promise.withResolvers<void>()];
  const fresh = (): string[] => copies(scene).filter((id) => !former.includes(id));
  const pulled = ignoreRejection(pull(t, scene, { stall: stall.promise }, signal));
  await until('the layer is being unpacked', async () => fresh().length > 0);
  midway(fresh());
  if (!signal.aborted) stall.resolve();
  await pulled;
}

export function slowPulls(sceneOf: () => Scene): void {
  it('slow pull: the bytes unpack well, but have another digest → no image', async (t) => {
    const scene = sceneOf();
    const [digest, layer] = [...scene.image.blobs].at(-1) ?? assert.fail();
    // These bytes of gzip's header are a time.
    const blobs = new Map(scene.image.blobs).set(digest, Buffer.from(layer).fill(1, 4, 8));
    const pulled = pullSlowly(t, { ...scene, image: { ...scene.image, blobs } }, () => {});
    await assert.rejects(pulled, { code: 'data_loss' });
    assert.deepEqual(await scene.images.list(), []);
  });

  it('slow pull → the image keeps what was unpacked during the download', async (t) => {
    const early: string[] = [];
    await pullSlowly(t, sceneOf(), (ids) => early.push(...ids));
    assert.equal(Math.max(...copies(sceneOf()).map(Number)), Number(early[0]));
  });

  it('slow pull: cancelled → no process is left, and the next pull works', async (t) => {
    const [scene, cancel] = [sceneOf(), new AbortController()];
    await assert.rejects(pullSlowly(t, scene, () => cancel.abort(), cancel.signal));
    await until(
      'the processor has ended',
      async () => (await run('pgrep', ['-f', `${scene.root}/.*/ingest`])).code === 1,
    );
    await pull(t, scene, {});
  });

  it('pull: a layer that claims to name a download → refused', async (t) => {
    const scene = sceneOf();
    const manifest = Buffer.from(`${scene.image.manifest}`.replace(/[^"]*tar\.gzip/, downloadType));
    await assert.rejects(
      pull(t, { ...scene, image: { ...scene.image, manifest } }, {}),
      /reserved type/,
    );
  });
}
