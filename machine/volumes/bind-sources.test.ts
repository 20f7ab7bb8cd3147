/** Bind mounts of Docker's directory after a takeover. Links need a real disk. */
import assert from 'node:assert/strict';
import { mkdir, mkdtemp, realpath, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { systemDisk as disk } from '#lib/disk/system-disk';
import { FakeClock } from '#lib/testing/fake-clock';
import { Mount, MountBindOptions, MountBindOptionsPropagation, MountType } from '#proto/gen/swarm';
import { prepareMounts } from '../containers/mounts.ts';
import { linkedVolumeMounts } from '../oci/linked-volumes.ts';
import type { MountRequest } from '../runtime/types.ts';
import { LocalVolumes } from './volumes.ts';

const plain = { labels: {}, options: {}, ownerTaskId: '' };

/** A node with the volume `old` from Docker, and `fresh` of its own. */
async function takenOver(t: TestContext) {
  const root = await realpath(await mkdtemp(join(tmpdir(), 'shoal-binds-')));
  t.after(() => rm(root, { recursive: true }));
  const volumes = new LocalVolumes({ directory: `${root}/own` }, { clock: new FakeClock(), disk });
  const target = `${root}/docker/volumes/old/_data`;
  await mkdir(target, { recursive: true });
  await volumes.binds.saveDockerRoot(`${root}/docker`);
  await volumes.link({ ...plain, name: 'old', target, createdAt: '' }, async () => false);
  await volumes.links.takeOwnership();
  await volumes.create({ ...plain, name: 'fresh' });
  const prepare = (source: string, more: Partial<Mount> = {}): Promise<MountRequest[]> => {
    const mounts = [Mount.create({ type: MountType.BIND, source, target: '/v', ...more })];
    const deps = { disk, volumes, findImage: () => assert.fail(), fill: () => assert.fail() };
    return prepareMounts({ mounts, imageVolumes: [], taskId: '', context: undefined }, deps);
  };
  /** All mounts of a run, as `source:target`. */
  const run = async (mounts: readonly MountRequest[]): Promise<string[]> =>
    [
      ...mounts.map(({ source, target }) => `${source}:${target}`),
      ...(await linkedVolumeMounts(mounts)).map((one) => `${one.source}:${one.destination}`),
    ].map((text) => text.replace(`${root}/`, ''));
  return { root, volumes, prepare, run };
}

test("bind: Docker's volumes → the directory with the new ones, and each old one in it", async (t) => {
  const { root, prepare, run } = await takenOver(t);
  for (const source of ['/var/lib/docker/volumes/', `${root}/docker/volumes`, `${root}/own`]) {
    assert.deepEqual(await run(await prepare(source)), ['own:/v', 'docker/volumes/old:/v/old']);
  }
  assert.deepEqual(await run(await prepare(`${root}/docker`)), [
    'docker:/v',
    'own:/v/volumes',
    'docker/volumes/old:/v/volumes/old',
  ]);
});

test("bind: one volume by Docker's path → where its data is", async (t) => {
  const { root, prepare, run } = await takenOver(t);
  const of = async (name: string): Promise<string[]> =>
    run(await prepare(`${root}/docker/volumes/${name}/_data`));
  assert.deepEqual(await of('old'), ['docker/volumes/old/_data:/v']);
  assert.deepEqual(await of('fresh'), ['own/fresh/_data:/v']);
  await assert.rejects(of('absent'), /does not exist/);
});

test('bind: an old volume is replaced, or the user covers it → the next run leaves it out', async (t) => {
  const { volumes, prepare, run } = await takenOver(t);
  const mounts = await prepare('/var/lib/docker/volumes');
  const cover = { type: 'tmpfs', source: '', target: '/v/old/', options: [] } as const;
  assert.deepEqual(await run([...mounts, cover]), ['own:/v', ':/v/old/']);
  await volumes.remove('old', []);
  await volumes.create({ ...plain, name: 'old' });
  assert.deepEqual(await run(mounts), ['own:/v']);
});

test('bind: read-only and shared → old volumes are read-only, and no mount reaches the node', async (t) => {
  const { volumes, prepare } = await takenOver(t);
  volumes.mountContaining = async () => undefined;
  const bindOptions = MountBindOptions.create({ propagation: MountBindOptionsPropagation.RSHARED });
  const mounts = await prepare('/var/lib/docker/volumes', { readonly: true, bindOptions });
  const options = ['rbind', 'rslave', 'ro'];
  const all = [...mounts, ...(await linkedVolumeMounts(mounts))];
  assert.deepEqual(
    all.map((mount) => mount.options),
    [options, options],
  );
});
