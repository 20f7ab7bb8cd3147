/** The leader's backups of images, with its real files, and with nodes and a target in memory. */
import assert from 'node:assert/strict';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { imageCalls } from '#agent/images/image-calls';
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { imagesSeries } from '#lib/restic/tags';
import { partsOf } from '#machine/images/content/documents';
import { MemoryContent } from '#machine/images/content/testing/memory-content';
import { parseManifest } from '#machine/images/registry-client/manifest';
import type { Images } from '#machine/images/types';
import { context, serviceSpec } from '#manager/control/testing/fixture';
import { imageBackups } from '#manager/data/backups/images/restore';
import { BackupSite, hourMs, minuteMs } from '#manager/data/backups/testing/site';
import { savedImages } from '#model/backups/saved-images';
import { accessOf, putTarget } from '#model/backups/targets';
import { timestampOfMs } from '#model/base/time';
import { builtLabel } from '#model/images/built';
import { FindImageRequest, ImageLocation } from '#proto/gen/shoal';
import {
  Annotations,
  BackupOmissionKind,
  ContainerSpec,
  RunBackupRequest,
  type SavedImage,
  Service,
  TaskSpec,
} from '#proto/gen/swarm';
import { makeImage } from '#services/daemon/api/testing/objects';
import { runs } from '#test/support/runs';
import { TargetImages } from './target-images.ts';

class World {
  readonly node = new MemoryContent();
  /** What the leader's node has got from the target: the last layer, the origin and the tags. */
  readonly restored: string[] = [];
  /** What the registry says to a pull without a login. */
  isPublic = async (): Promise<boolean> => true;
  readonly site: BackupSite;
  readonly files: TargetImages;

  constructor(site: BackupSite) {
    this.site = site;
    const options = { clusterId: 'cluster-1', directory: '/transit', hostname: () => 'm1' };
    const images: Pick<Images, 'find' | 'pull' | 'tag'> = {
      find: async () => undefined,
      tag: async (_reference, name) => void this.restored.push(name),
      pull: async (name, _auth, signal, _onProgress, { from } = {}) => {
        const { source, origin } = must(from, 'no registry is asked');
        const { bytes } = await source.manifest(name.split('@')[1] ?? '', signal);
        const parts = partsOf(parseManifest(bytes, name));
        const blobs = await Promise.all(parts.map(({ digest }) => source.blob(digest, 0, signal)));
        const texts = await Promise.all(blobs.map(({ body }) => buffer(body)));
        this.restored.push(`${texts.at(-1)}`, origin);
        return makeImage(name);
      },
    };
    this.files = new TargetImages(options, { ...site, images });
    const calls = imageCalls(this.node, site.clock);
    site.imageAccess = {
      files: this.files,
      holderOf: () => calls,
      isPublic: () => this.isPublic(),
      locate: async (reference) => {
        const image = await calls.findImage(FindImageRequest.create({ reference }));
        return ImageLocation.create(image.digest === '' ? {} : { image, nodeId: 'w1' });
      },
    };
  }

  static with(keep: string, body: (world: World) => Promise<void>): Promise<void> {
    return BackupSite.with(async (site) => {
      const world = new World(site);
      await site.changeLeader();
      await site.addTarget({ keep, checkSchedule: 'off' });
      await site.pass(minuteMs);
      await body(world);
      assert.deepEqual(await site.disk.list('/transit'), []);
    });
  }

  async run(image: string, labels: Record<string, string> = {}): Promise<void> {
    const spec = serviceSpec('web', {
      annotations: Annotations.create({ name: 'web', labels }),
      task: TaskSpec.create({ container: ContainerSpec.create({ image }) }),
    });
    await this.site.store.update((tx) => {
      const stored = tx.service.get('web');
      if (stored) tx.update('service', { ...stored, spec });
      else tx.create('service', Service.create({ id: 'web', spec }));
    });
  }

  /** Returns the full name. */
  async deploy(layer: string): Promise<string> {
    const digest = this.node.seed(`app:${layer}`, layer);
    await this.run(`app:${layer}@${digest}`, { [builtLabel]: digest });
    return `docker.io/library/app:${layer}@${digest}`;
  }

  /** Returns the errors. */
  async backUp(): Promise<readonly string[]> {
    const { errors } = await this.site.control.runBackup(RunBackupRequest.create(), context);
    await this.site.pass(2 * minuteMs);
    return errors;
  }

  restore(reference: string): Promise<void> {
    const access = must(this.site.imageAccess, 'it is set');
    const backups = imageBackups(access, { ...this.site, log: nullLogger });
    return backups.restore(reference, context.signal);
  }

  /** The number of blobs in each snapshot of images. */
  get uploads(): number[] {
    const [{ snapshots = [] } = {}] = this.site.storage.repositories.values();
    return snapshots
      .filter(({ snapshot }) => snapshot.volumeId === imagesSeries)
      .map(({ entries }) => entries.filter(({ content }) => content).length);
  }

  async omissions(): Promise<BackupOmissionKind[]> {
    const { omissions } = await this.site.control.getBackupStatus({ all: false }, context);
    return omissions.map(({ kind }) => kind);
  }
}

test('images in a target: two builds → only new blobs are uploaded, and a lost image returns', () =>
  World.with('all', async (world) => {
    await world.deploy('one');
    assert.deepEqual(await world.omissions(), [BackupOmissionKind.IMAGE]);
    await world.backUp();
    const second = await world.deploy('two');
    await world.backUp();
    await world.backUp();
    assert.deepEqual([world.uploads, await world.omissions()], [[3, 2], []]);
    world.node.images.clear();
    await world.restore(second);
    assert.deepEqual(world.restored, ['two', 'deployment', 'docker.io/library/app:two']);
    const request = { target: '', volumeName: '' };
    assert.equal((await world.site.control.listBackups(request, context)).backups.length, 4);
  }));

test('images in a target: one of a registry → none is saved; a loaded one without a digest → it is named', () =>
  World.with('all', async (world) => {
    await world.run(`pg:17@${world.node.seed('pg:17', 'pg', { isImported: false })}`);
    assert.deepEqual([await world.backUp(), await world.omissions()], [[], []]);
    world.node.seed('loaded', 'data');
    await world.run('loaded');
    assert.deepEqual([await world.backUp(), world.uploads], [[], []]);
    assert.deepEqual(await world.omissions(), [BackupOmissionKind.UNPINNED_IMAGE]);
  }));

test('images in a target: the registry wants a login, or does not answer → the image is saved', async () => {
  const away = new ShoalError('unavailable', 'the registry does not answer');
  for (const isPublic of [async () => false, () => Promise.reject(away)]) {
    await World.with('all', async (world) => {
      world.isPublic = isPublic;
      const digest = world.node.seed('app:1', 'private', { isImported: false });
      await world.run(`app:1@${digest}`);
      assert.deepEqual([await world.backUp(), await world.omissions()], [[], []]);
      await world.restore(`docker.io/library/app:1@${digest}`);
      assert.equal(world.restored[0], 'private');
    });
  }
});

test('images in a target: one needs a login, but has no digest or is on no node → it is named', () =>
  World.with('all', async (world) => {
    world.isPublic = async () => false;
    world.node.seed('app:1', 'private', { isImported: false });
    for (const image of ['app:1', `app:2@sha256:${'a'.repeat(64)}`]) {
      await world.run(image);
      assert.deepEqual([await world.backUp(), world.uploads], [[], []]);
      assert.deepEqual(await world.omissions(), [BackupOmissionKind.PRIVATE_IMAGE]);
    }
  }));

test('images in a target: a node sends wrong data → the state is saved with a warning, until a retry', () =>
  World.with('all', async (world) => {
    const { site, node } = world;
    await world.deploy('one');
    const [digest = ''] = [...node.blobs].find(([, bytes]) => `${bytes}` === 'one') ?? [];
    node.blobs.set(digest, Buffer.from('bad'));
    assert.match((await world.backUp()).join(), /image app:one@\S+ is not saved: .*damaged/);
    assert.match(site.targetWarning, /is not saved/);
    assert.equal(site.target().stateError, '');
    node.blobs.set(digest, Buffer.from('one'));
    await site.pass(hourMs);
    assert.deepEqual([world.uploads, site.targetWarning], [[3], '']);
  }));

test('images in a target: it was damaged, or the swarm restored → all blobs are uploaded again', () =>
  World.with('all', async (world) => {
    const { site } = world;
    await world.deploy('one');
    await world.backUp();
    for (const change of [{ doubtedUntil: timestampOfMs(site.clock.now()) }, { lineage: 'next' }]) {
      await site.store.update((tx) => putTarget(tx, { ...site.target(), ...change }));
      await site.pass(minuteMs);
      await world.backUp();
    }
    assert.deepEqual(world.uploads, [3, 3, 3]);
  }));

test('images in a target: any deployments and backups → each kept state has its image, and others go', () => {
  const step = fc.constantFrom('a', 'b', 'c', 'd', 'e', 'backup', 'backup', 'backup', 'leader');
  const property = fc.property(fc.array(step, { minLength: 5, maxLength: 25 }), (steps) =>
    World.with('last=3', async (world) => {
      const { site } = world;
      let running = await world.deploy('a');
      /** What each state says of its image, by the id of its snapshot. */
      const states = new Map<string, SavedImage | undefined>();
      const backUp = async (): Promise<void> => {
        await world.backUp();
        const saved = savedImages.all(site.store.view).find((one) => one.reference === running);
        states.set(site.target().lastStateBackup?.id ?? '', saved);
        for (const { id } of site.snapshots('').filter((one) => states.has(one.id))) {
          const image = must(states.get(id), 'the state has its image');
          await world.files.restore(accessOf(site.store.view, 'far'), image, '', context.signal);
        }
      };
      for (const one of steps) {
        if (one === 'backup') await backUp();
        else if (one === 'leader') await site.changeLeader();
        else running = await world.deploy(one);
      }
      for (const _ of [1, 2, 3, 4]) await backUp();
      assert.equal(savedImages.all(site.store.view).length, 1);
      assert.ok(world.uploads.length <= 2, 'the first upload has the common blob');
    }),
  );
  return fc.assert(property, { seed: 1, numRuns: runs(200, 15) });
});
