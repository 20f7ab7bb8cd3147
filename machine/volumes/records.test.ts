/** Volumes whose record is damaged, and volumes that a task expects but does not find. */

import assert from 'node:assert/strict';
import { mkdir, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { systemDisk } from '#lib/disk/system-disk';
import { nullLogger } from '#lib/log';
import { FakeClock } from '#lib/testing/fake-clock';
import { NodeConditions } from '../conditions/node-conditions.ts';
import { LocalVolumes, type VolumeRequest } from './volumes.ts';

const request = (name: string, options = {}): VolumeRequest => ({
  name,
  labels: {},
  options,
  ownerTaskId: '',
});
const share = { type: 'nfs', device: ':/x' };
const expected = { isExpected: true, isUnapproved: false };

interface Bench {
  readonly volumes: LocalVolumes;
  readonly conditions: NodeConditions;
  readonly clock: FakeClock;
  /** The directory of the volume `db`, which has one file. */
  readonly folder: string;
}

async function open(t: TestContext): Promise<Bench> {
  const directory = await mkdtemp(join(tmpdir(), 'shoal-records-'));
  t.after(() => rm(directory, { recursive: true, force: true }));
  const conditions = new NodeConditions({ log: nullLogger });
  const clock = new FakeClock();
  const volumes = new LocalVolumes(
    { directory },
    { clock, conditions, disk: systemDisk, readMounts: async () => '' },
  );
  await volumes.create(request('other'));
  const { mountpoint } = await volumes.create(request('db'));
  await writeFile(join(mountpoint, 'rows'), 'data');
  await writeFile(join(directory, 'metadata.db'), 'not a volume');
  return { volumes, conditions, clock, folder: join(directory, 'db') };
}

const damages: Readonly<Record<string, (path: string) => Promise<unknown>>> = {
  'is empty': (path) => writeFile(path, ''),
  'is not valid JSON': (path) => writeFile(path, '{"options":{"o":"password=hunter2'),
  'is not the record of a volume': (path) => writeFile(path, 'null'),
  'has a field of the wrong type': (path) => writeFile(path, '{"options":{"o":1}}'),
  'is missing': (path) => rm(path),
  'cannot be read (EISDIR)': (path) => rm(path).then(() => mkdir(path)),
};

for (const [reason, spoil] of Object.entries(damages)) {
  test(`a record that ${reason} → named; its files are mounted and stay; create repairs it`, async (t) => {
    const { volumes, conditions, folder } = await open(t);
    const path = join(folder, 'volume.json');
    await spoil(path);
    const [db, other, ...more] = await volumes.list();
    assert.ok(db?.damage?.startsWith(`volume db is damaged: ${path} ${reason}. `), db?.damage);
    assert.deepEqual([other?.name, other?.damage, more], ['other', undefined, []]);
    assert.deepEqual(
      conditions.all.map(({ summary, refusesTasks }) => [summary, refusesTasks]),
      [['damaged volume: db', false]],
    );
    await volumes.provide(request('db'), expected);
    await volumes.use(['db'], async () => {});
    await assert.rejects(
      volumes.create(request('db', share)),
      /files that these options would hide/,
    );
    assert.equal(conditions.all.length, 1, 'a mount repairs nothing');
    assert.equal((await volumes.create(request('db'))).damage, undefined);
    assert.deepEqual(conditions.all, []);
    assert.equal(await readFile(join(folder, '_data/rows'), 'utf8'), 'data');
  });
}

test('a damaged volume without files, which may be a share → not mounted, but removed', async (t) => {
  const { volumes, conditions, folder } = await open(t);
  await writeFile(join(folder, '../other/volume.json'), '');
  await assert.rejects(volumes.provide(request('other')), /volume other is damaged/);
  await assert.rejects(volumes.hold(['other']), /volume other is damaged/);
  await volumes.remove('other', []);
  assert.deepEqual([await volumes.find('other'), conditions.all], [undefined, []]);
});

test('an expected volume has left a moved copy → the advice keeps the newest data', async (t) => {
  const { volumes, folder } = await open(t);
  await rename(folder, `${folder}.moved-20270110-110000`);
  const message = /^(?!.*(restore|empty)).*was moved to another node.*"shoal volume use db /;
  await assert.rejects(volumes.provide(request('db'), expected), { message });
});

for (const lost of ['.', '_data']) {
  test(`an expected volume lacks "${lost}" → refused until a user creates it`, async (t) => {
    const { volumes, folder } = await open(t);
    await rm(join(folder, lost), { recursive: true });
    const missing = {
      code: 'failed_precondition',
      message: /had the data of this replica, but .* is missing: .*"shoal backup restore db"/,
    };
    await assert.rejects(volumes.provide(request('db'), expected), missing);
    await volumes.create(request('db'));
    await volumes.provide(request('db'), expected);
  });
}

test('an expected volume that a user has removed → becomes the newest removal; the task waits', async (t) => {
  const { volumes, clock } = await open(t);
  const removed = async (): Promise<string> =>
    (await volumes.removals()).map(({ name }) => name).join();
  await volumes.remove('db', []);
  clock.advance(1000);
  await volumes.remove('other', []);
  assert.equal(await removed(), 'other,db');
  await assert.rejects(volumes.provide(request('db'), expected), { code: 'unavailable' });
  assert.equal(await removed(), 'db,other');
  await volumes.provide(request('db'), { ...expected, isExpected: false });
  assert.equal(await removed(), 'other');
});

test('a restore of a missing volume → tasks wait for it; if it fails, it is missing again', async (t) => {
  const { volumes, folder } = await open(t);
  await rm(folder, { recursive: true });
  const write = async (): Promise<void> => {
    await assert.rejects(volumes.provide(request('db'), expected), /is being restored/);
    throw new Error('the archive is cut off');
  };
  await assert.rejects(
    volumes.replace('db', { write, check: async () => {}, isUsed: async () => false }),
    /cut off/,
  );
  await assert.rejects(volumes.provide(request('db'), expected), /is missing/);
});
