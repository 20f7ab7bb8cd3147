import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import { createMount, MountType } from '#proto/gen/swarm';
import { FakeRuntime } from '../runtime/testing/fake.ts';
import { LocalVolumes } from '../volumes/volumes.ts';
import { TaskFiles } from './task-files.ts';

/** Opens the volumes and files of a machine, as a daemon does when it starts. */
function boot(memory: MemoryDisk) {
  const deps = { clock: new FakeClock(), disk: memory.mount(), readMounts: async () => '' };
  const runtime = new FakeRuntime({}, deps);
  const image = runtime.addImage('db');
  runtime.putFile(image.name, '/data/rows', 'first');
  const volumes = new LocalVolumes({ directory: '/shoal/volumes' }, deps);
  const runCommand = () => Promise.reject(new Error('not expected'));
  const roots = { dataRoot: '/shoal', execRoot: '/run/shoal' };
  const volumeWork = { whileFrozen: () => assert.fail() };
  const files = new TaskFiles(roots, { ...deps, runtime, volumes, volumeWork, runCommand });
  const mounts = [createMount({ type: MountType.VOLUME, source: 'db', target: '/data' })];
  const input = { mounts, imageVolumes: ['/cache'], taskId: 't1', context: undefined };
  const prepare = () =>
    files.prepareMounts(input, image, new AbortController().signal, async () => image);
  return { volumes, files, prepare, runtime };
}

test('task files: written and removed on a memory disk → only the named volume stays', async () => {
  const memory = new MemoryDisk();
  const { files, prepare } = boot(memory);
  await prepare();
  await files.writeEtc('c1', { hostname: 'h', address: '', hosts: [], resolvConf: '' }, 'rw');
  const secret = { target: '/key', data: Buffer.from('x'), uid: 7, gid: 8, mode: 0o440 };
  await files.secrets.write('c1', [secret]);
  assert.equal(memory.permissionsOf('/run/shoal/secrets/c1/0'), 0o440);
  assert.equal(Buffer.from(memory.contentOf('/shoal/containers/c1/hostname')).toString(), 'h\n');
  await files.remove('t1', 'c1');
  const kept = ['/shoal/volumes/db/_data/rows', '/shoal/volumes/db/volume.json'];
  assert.deepEqual(memory.paths(), kept);
});

test('task files: of a task that the node has forgotten → removed; all others stay', async (t) => {
  const memory = new MemoryDisk();
  const { files, runtime } = boot(memory);
  t.mock.method(runtime.containers, 'inspect', async (id: string) =>
    id === 'created' ? { id } : undefined,
  );
  for (const id of ['assigned', 'created', 'forgotten']) {
    memory.place(`/shoal/containers/${id}/hostname`, 'h');
    memory.place(`/run/shoal/secrets/${id}/0`, 'x');
  }
  const others = memory.paths().filter((path) => !path.includes('forgotten'));
  await files.removeStrays((id) => id === 'assigned');
  assert.deepEqual(memory.paths(), others);
});

test('task files: power cut at any step of filling a volume → all content or none', async () => {
  const rows = '/shoal/volumes/db/_data/rows';
  for (let cutAt = 1, isDone = false; !isDone; cutAt++) {
    let steps = 0;
    const memory: MemoryDisk = new MemoryDisk({
      delay: async () => {
        if (++steps === cutAt) memory.powerCut(seededRandom(cutAt));
      },
    });
    await boot(memory)
      .prepare()
      .catch((error: Error) => assert.ok(steps >= cutAt, error));
    isDone = steps < cutAt;
    steps = cutAt;
    memory.powerCut(seededRandom(cutAt));
    if (isDone) assert.ok(memory.paths().includes(rows), 'a prepared volume is durable');
    const { volumes, prepare } = boot(memory);
    await prepare();
    assert.equal(Buffer.from(memory.contentOf(rows)).toString(), 'first', `step ${cutAt}`);
    assert.equal((await volumes.inspect('db')).damage, undefined);
  }
});
