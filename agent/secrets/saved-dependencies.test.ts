import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { streamLogger } from '#lib/log';
import { templateContextOf } from '#model/templates/expand';
import {
  createContainerSpec,
  createFileTarget,
  createSecret,
  createSecretReference,
  createSecretSpec,
  createTask,
} from '#proto/gen/swarm';
import { DependencyStore } from './dependency-store.ts';
import { SavedDependencies } from './saved-dependencies.ts';

class Disk extends MemoryDisk {
  readonly path = '/data/worker/dependencies';
  readonly log: string[] = [];
  key = 0xff;

  /** Starts an agent that finds what the one before has saved. */
  async open(): Promise<DependencyStore> {
    const log = streamLogger('debug', { write: (line: string) => void this.log.push(line) });
    const flip = (bytes: Uint8Array): Uint8Array => bytes.map((byte) => byte ^ this.key);
    const sealing = { seal: flip, open: flip };
    const store = new DependencyStore(
      new SavedDependencies('/data', { disk: this.mount(), sealing, log }),
    );
    await store.load();
    return store;
  }
}

const secret = createSecret({
  id: 's1',
  spec: createSecretSpec({ data: Buffer.from('m4rker') }),
});
const reference = createSecretReference({
  secretId: 's1',
  secretName: 'password',
  file: createFileTarget({ name: 'password' }),
});

function dataIn(store: DependencyStore): string {
  const context = templateContextOf(createTask(), undefined);
  const spec = createContainerSpec({ secrets: [reference] });
  const [file] = store.filesOf(spec, 't', context);
  return Buffer.from(file?.data ?? []).toString();
}

test('saved dependencies: restart → there again; on disk only encrypted', async () => {
  const disk = new Disk();
  const store = await disk.open();
  store.putSecret(secret);
  await store.save();
  assert.equal(Buffer.from(disk.contentOf(disk.path)).includes('m4rker'), false);
  assert.equal(dataIn(await disk.open()), 'm4rker');
  assert.deepEqual(disk.log, []);
});

test('saved dependencies: the last one is removed → the file, too', async () => {
  const disk = new Disk();
  const store = await disk.open();
  store.putSecret(secret);
  await store.save();
  store.removeSecret('s1');
  await store.save();
  assert.deepEqual(disk.paths(), []);
});

test('saved dependencies: damaged, another key or format → empty, with one log line', async () => {
  const disk = new Disk();
  const store = await disk.open();
  store.putSecret(secret);
  await store.save();
  const whole = disk.contentOf(disk.path);
  const contents = [
    whole.subarray(0, whole.length - 3),
    whole.subarray(0, 5),
    Buffer.from('shoal dependencies 2\nm4rker'),
    Buffer.alloc(0),
  ];
  for (const content of contents) {
    disk.log.length = 0;
    disk.place(disk.path, content);
    const damaged = await disk.open();
    assert.throws(() => dataIn(damaged), /password has not arrived/);
    assert.equal(disk.log.length, 1);
    assert.match(disk.log.join(), /unreadable/);
    assert.doesNotMatch(disk.log.join(), /m4rker/);
    await damaged.save();
    assert.deepEqual(disk.paths(), [], 'the damaged file is gone');
  }
});

test('saved dependencies: new key → encrypted again', async () => {
  const disk = new Disk();
  const store = await disk.open();
  store.putSecret(secret);
  await store.save();
  disk.key = 0x5a;
  await store.saveAgain();
  assert.equal(dataIn(await disk.open()), 'm4rker');
});

test('saved dependencies: cannot be written → logged, and tried again with the next change', async () => {
  const disk = new Disk();
  const store = await disk.open();
  disk.failNext('write', /dependencies/, 'ENOSPC');
  store.putSecret(secret);
  await store.save();
  assert.match(disk.log.join(), /were not saved/);
  await store.save();
  assert.equal(dataIn(await disk.open()), 'm4rker');
});
