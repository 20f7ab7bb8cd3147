/** Files of images are damaged on the disk. Loading or pulling the image again repairs them. */
import assert from 'node:assert/strict';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { after, before, describe, it } from 'node:test';
import { must } from '#lib/assert';
import type { ContainerdRuntime } from '#machine/containerd/containerd';
import { Connection } from '#machine/containerd-client/connection';
import { lateSyncLabel, syncedBytesLabel } from '#machine/images/layer-files';
import { chainIds } from '#machine/images/layers';
import { withLease } from '#machine/images/lease';
import { ownId, requestOf } from '#machine/runtime/testing/runtime-suite';
import { mustRun } from '../support/command.ts';
import { type FaultyRegistry, registryImage, startFaultyRegistry } from './registry-server.ts';
import { createFixture, deps, type Fixture, image, load, never, skipReason } from './support.ts';

let fixture: Fixture;
let runtime: ContainerdRuntime;
let registry: FaultyRegistry;
let pulled: string;

const loadAgain = (): Promise<unknown> => load(runtime, [{ tags: [image] }]);
const pullAgain = (): Promise<unknown> => runtime.images.pull(pulled, undefined, never);
const stored = (...parts: readonly string[]): string =>
  join(fixture.folder, 'data/containerd/root', ...parts);
const blobPath = (digest: string): string =>
  stored('io.containerd.content.v1.content/blobs', ...digest.split(':'));

/** The path of a file in the one layer that has it. */
function unpacked(file: string): string {
  const snapshots = stored('io.containerd.snapshotter.v1.overlayfs/snapshots');
  // A recursive listing would fail on a snapshot that containerd is just removing.
  const paths = readdirSync(snapshots).map((id) => join(snapshots, id, 'fs', file));
  return must(paths.find(existsSync), file);
}

/** Version 0.2.0 set neither label. */
async function removeLabelsOfLayers(labels = [syncedBytesLabel, lateSyncLabel]): Promise<void> {
  const { config } = must(await runtime.images.find(image), image);
  const ctr = ['-a', runtime.daemon?.paths.socket ?? '', '-n', 'shoal', 'snapshots', 'label'];
  for (const key of chainIds(config.diffIds)) {
    await mustRun('ctr', [...ctr, key, ...labels.map((label) => `${label}=`)]);
  }
}

async function runs(name: string, id = ownId('damage')): Promise<void> {
  await runtime.containers.create(requestOf(id, name, ['grep', '-q', 'root', '/etc/passwd']));
  try {
    await runtime.containers.start(id);
    assert.equal((await runtime.containers.wait(id, never)).code, 0);
  } finally {
    await runtime.containers.remove(id);
  }
}

async function restart(): Promise<void> {
  await runtime.close();
  runtime = await fixture.open();
}

function flipBit(path: string): void {
  const content = readFileSync(path);
  content[20] = (content[20] ?? 0) ^ 1;
  writeFileSync(path, content);
}

/** Leaves what a power cut before the sync of the layers would. */
async function loseUnsynced(): Promise<void> {
  await removeLabelsOfLayers([syncedBytesLabel]);
  truncateSync(unpacked('etc/passwd'));
  await restart();
}

function unsyncedLayers(): void {
  it('unsynced files are lost → repaired before new containers use them', async () => {
    await loseUnsynced();
    await Promise.all([runs(image), runs(pulled, ownId('second'))]);
  });

  it('unsynced files are lost → repaired before an existing container starts', async () => {
    const id = ownId('existing');
    await runtime.containers.create(requestOf(id, image, ['grep', '-q', 'root', '/etc/passwd']));
    await loseUnsynced();
    await runtime.containers.start(id);
    assert.equal((await runtime.containers.wait(id, never)).code, 0);
    await runtime.containers.remove(id);
  });

  it('unsynced files are lost → repaired before they fill a volume', async () => {
    await loseUnsynced();
    const target = join(fixture.folder, 'volume');
    mkdirSync(target);
    await runtime.images.copyOut(image, '/etc', target, never);
    assert.match(readFileSync(join(target, 'passwd'), 'utf8'), /root/);
  });

  it('unsynced layers without their archives → refused, but those of 0.2.0 run', async () => {
    for (const { blobs = [] } of await runtime.images.list()) {
      rmSync(blobPath(blobs[1]?.digest ?? ''));
    }
    await removeLabelsOfLayers([syncedBytesLabel]);
    await restart();
    await assert.rejects(runs(image), { code: 'data_loss', message: /pull or load it again$/ });
    await removeLabelsOfLayers();
    await runs(image);
    await loadAgain();
    await pullAgain();
  });

  it('files of 0.2.0 are lost → repaired before a container uses them', async () => {
    await removeLabelsOfLayers();
    await loseUnsynced();
    await runs(image);
  });
}

const reason = skipReason();
describe('damaged images', reason === undefined ? {} : { skip: reason }, () => {
  before(async () => {
    fixture = await createFixture();
    runtime = await fixture.open();
    registry = await startFaultyRegistry(await registryImage(), {});
    pulled = `${registry.host}/team/web:1`;
    await loadAgain();
    await pullAgain();
  });
  after(async () => {
    await registry?.close();
    await fixture?.close();
  });

  unsyncedLayers();

  it('a layer of 0.2.0 with other bytes → repaired; a container on it runs on', async () => {
    const id = ownId('survivor');
    await runtime.containers.create(requestOf(id, image, ['sleep', '1000']));
    await runtime.containers.start(id);
    await removeLabelsOfLayers();
    writeFileSync(
      unpacked('etc/passwd'),
      Buffer.alloc(readFileSync(unpacked('etc/passwd')).length),
    );
    await loadAgain();
    await runs(image);
    assert.equal((await runtime.containers.exec(id, ['cat', '/etc/group'], 30_000)).code, 0);
    await runtime.containers.remove(id);
  });

  for (const [how, repair] of [
    ['load', loadAgain],
    ['pull', pullAgain],
  ] as const) {
    it(`an empty file, and a layer without its directory → a ${how} repairs both`, async () => {
      truncateSync(unpacked('bin/busybox'));
      rmSync(dirname(dirname(dirname(unpacked('etc/passwd')))), { recursive: true });
      await repair();
      await runs(image);
    });

    it(`a bit of a layer's archive → save names the image, a ${how} repairs it`, async () => {
      const name = how === 'load' ? image : pulled;
      const save = (): Promise<Buffer> => buffer(runtime.imageTransfers.save([name], never));
      const whole = await save();
      const { blobs = [] } = must(await runtime.images.find(name), name);
      flipBit(blobPath(blobs[1]?.digest ?? ''));
      await assert.rejects(save(), { message: new RegExp(`^image ${name} is damaged`) });
      await repair();
      assert.ok(whole.equals(await save()));
    });
  }

  it('a crash has left a lease on an image → its blobs still go with the image', async () => {
    const name = 'shoal.test/leased:1';
    await load(runtime, [{ tags: [name], config: { Env: [name] } }]);
    const { configDigest } = await runtime.imageStore.require(name);
    const socketPath = runtime.daemon?.paths.socket ?? '';
    const connection = new Connection({ socketPath, namespace: 'shoal' });
    // The connection ends before the lease is deleted.
    await assert.rejects(
      withLease({ ...deps, connection }, (_clients, hold) =>
        hold(configDigest).then(() => connection.close()),
      ),
    );
    await restart();
    await runtime.images.remove(name);
    assert.ok(!existsSync(blobPath(configDigest)));
  });

  it('a configuration or manifest is damaged → only its image is missing, and named', async () => {
    const [changed, empty, lost] = ['shoal.test/a:1', 'shoal.test/b:1', 'shoal.test/c:1'];
    const images = [changed, empty, lost].map((tag) => ({ tags: [tag], config: { Env: [tag] } }));
    await load(runtime, images);
    const recordOf = (name: string) => runtime.imageStore.require(name);
    flipBit(blobPath((await recordOf(changed)).configDigest));
    truncateSync(blobPath((await recordOf(empty)).targetDigest));
    rmSync(blobPath((await recordOf(lost)).targetDigest));
    await restart();
    const names = (list: readonly { name: string }[]) => list.map(({ name }) => name).sort();
    assert.deepEqual(names(await runtime.images.list()), [pulled, image]);
    assert.deepEqual(names(runtime.images.damaged()), [changed, empty, lost]);
    await runtime.images.remove(lost);
    await load(runtime, images.slice(0, 2));
    assert.deepEqual(names(await runtime.images.list()), [pulled, changed, empty, image]);
    assert.deepEqual(runtime.images.damaged(), []);
  });
});
