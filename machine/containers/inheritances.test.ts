import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { systemDisk as disk } from '#lib/disk/system-disk';
import { FakeClock } from '#lib/testing/fake-clock';
import { taskIdLabel } from '#model/base/task-name';
import { ContainerSpec, createMount, MountType, Task, TaskSpec } from '#proto/gen/swarm';
import type { Runtime } from '../runtime/types.ts';
import { LocalVolumes } from '../volumes/volumes.ts';
import { Inheritances } from './inheritances.ts';

let root: string;
let volumes: LocalVolumes;
let containers: object[];

function open(): Inheritances {
  const images = { find: async (name: string) => ({ name }) };
  const runtime = { images, containers: { list: async () => containers } } as unknown as Runtime;
  return new Inheritances(root, { disk, volumes, runtime });
}

/** The image and the mounts of a task, whose spec has an anonymous volume at /a. */
async function inherited(change: Partial<Task> = {}, image = 'db'): Promise<string> {
  const mounts = [createMount({ type: MountType.VOLUME, target: '/a/' })];
  const spec = TaskSpec.create({ container: ContainerSpec.create({ image, mounts }) });
  const task = Task.create({ id: 't2', serviceId: 's', slot: 1, spec, specVersion: { index: 5 } });
  const found = await open().of({ ...task, ...change });
  return [found.image?.name, ...found.mounts.map((one) => `${one.source}:${one.target}`)].join(' ');
}

const [all, nothing] = ['old kept-a:/a/ kept-b:/b', ' :/a/'];

describe('inheritances', () => {
  beforeEach(async () => {
    root = await mkdtemp(join(tmpdir(), 'shoal-inherit-'));
    containers = [];
    volumes = new LocalVolumes({ directory: join(root, 'v') }, { clock: new FakeClock(), disk });
    await volumes.links.beginSharing();
    const kept = ['a', 'b'].map((letter) => ({ name: `kept-${letter}`, target: `/${letter}` }));
    for (const { name } of kept)
      await volumes.create({ name, labels: {}, options: {}, ownerTaskId: '' });
    const replica = { serviceId: 's', slot: 1, image: 'db', imageId: 'old', volumes: kept };
    await open().replace(['s'], [replica]);
  });
  afterEach(() => rm(root, { recursive: true, force: true }));

  test('tasks of the replica → inherit until the service changes, or the takeover has finished', async () => {
    assert.equal(await inherited({ slot: 2 }), nothing);
    assert.equal(await inherited({}, 'db:2'), nothing);
    assert.equal(await inherited(), all);
    assert.equal(await inherited({ specVersion: { index: 6 } }), nothing);
    assert.equal(await inherited({ id: 't3' }), all);
    await volumes.links.takeOwnership();
    assert.equal(await inherited(), nothing);
  });

  test('a volume was removed, or another task runs with it → not mounted', async () => {
    await volumes.remove('kept-b', []);
    const request = { mounts: [{ volume: 'kept-a' }] };
    containers = [{ state: 'running', labels: { [taskIdLabel]: 't1' }, request }];
    assert.equal(await inherited(), 'old :/a/');
  });

  test('another move without this replica → forgotten', async () => {
    await open().replace(['s'], []);
    assert.equal(await inherited(), nothing);
  });
});
