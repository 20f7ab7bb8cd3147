/** Moves of volumes whose data lies in Docker's directory. Links need a real disk. */
import assert from 'node:assert/strict';
import { mkdir, mkdtemp, readdir, realpath, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { systemDisk as disk } from '#lib/disk/system-disk';
import { nullLogger as log } from '#lib/log';
import { FakeClock } from '#lib/testing/fake-clock';
import { FakeRuntime } from '../../runtime/testing/fake.ts';
import { requireUnmoved } from '../subpaths.ts';
import { LocalVolumes } from '../volumes.ts';
import { Fences } from './fences.ts';
import { db, never, requestOf, workOf } from './testing/work-node.ts';
import { VolumeWork } from './volume-work.ts';

test('move: a volume from Docker → refused while shared; afterwards its data is set aside and expires', async (t) => {
  const root = await realpath(await mkdtemp(join(tmpdir(), 'shoal-linked-')));
  t.after(() => rm(root, { recursive: true }));
  const [directory, target] = [join(root, 'shoal'), join(root, 'docker/db/_data')];
  await mkdir(target, { recursive: true });
  await writeFile(join(target, 'rows'), '1');
  const clock = new FakeClock();
  const fences = await Fences.open(directory, { disk, log });
  const deps = { clock, disk, log, fences, runtime: new FakeRuntime({}, { clock }) };
  const volumes = new LocalVolumes({ directory }, deps);
  const node = await VolumeWork.open({ ...deps, volumes, hostname: () => 'w1' });
  await volumes.link({ ...requestOf('db'), target, createdAt: '' }, async () => false);

  const adopt = () => node.adopt(workOf(), { newIds: [db.id], isExclusive: true }, never);
  await assert.rejects(adopt(), /shared with Docker/);
  await volumes.links.takeOwnership();
  await adopt();
  const read = async (path: string): Promise<string> => path;
  assert.equal(await node.sourceDirectory(workOf(), 'db', { isLast: false }, never, read), target);

  const name = await node.setAside(db, true);
  assert.equal((await volumes.inspect(name)).mountpoint, target);
  // An ended container still names Docker's directory.
  await assert.rejects(
    requireUnmoved(disk, await volumes.create(requestOf('db')), target),
    /is gone/,
  );
  await node.removeMovedCopy(db, name);
  assert.deepEqual(await readdir(join(root, 'docker')), []);
});
