import assert from 'node:assert/strict';
import { readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { systemDisk } from '#lib/disk/system-disk';
import { isKeyOf } from '#lib/tls/verify';
import { type Meta, StoreActionKind, Task } from '#proto/gen/swarm';
import { Folder, names, type ReadDisk } from './folder.ts';
import { LogFile, recordTypes } from './log-file.ts';
import { isLocked, readDockerMember, readIdentity } from './read-member.ts';
import { readDockerState } from './read-state.ts';
import { unsealData } from './sealed.ts';
import { taskReader } from './task-reader.ts';
import { type Sample, withSample } from './testing/samples.ts';
import { fieldOf, noBytes } from './wire.ts';

const firstLog = `${names.log}/0000000000000000-0000000000000000.wal`;

function versionsOf(objects: readonly { id: string; meta: Meta | undefined }[]): string[] {
  return objects.map(({ id, meta }) => `${id} ${meta?.version?.index}`);
}

function shown({ api }: Sample, path: string): string[] {
  const objects = [api[path]].flat() as { ID: string; Version: { Index: number } }[];
  return objects.map(({ ID, Version }) => `${ID} ${Version.Index}`).sort();
}

describe('the state folder of a real Engine', () => {
  for (const name of ['plain', 'lagging', 'locked'] as const) {
    test(`${name} → the objects and versions that its API showed, and the secrets`, () =>
      withSample(name, async (sample) => {
        const { store, member, isCut } = await readDockerState(sample.swarmDir, sample.unlockKey);
        for (const table of ['nodes', 'services', 'tasks', 'secrets', 'configs'] as const) {
          assert.deepEqual(versionsOf(store[table]), shown(sample, `/${table}`), table);
        }
        assert.deepEqual(versionsOf(store.clusters), shown(sample, '/swarm'));
        const { JoinTokens } = sample.api['/swarm'] as { JoinTokens: { Worker: string } };
        assert.equal(store.clusters[0]?.rootCa?.joinTokens?.worker, JoinTokens.Worker);
        const secrets = store.secrets.map(({ spec }) => Buffer.from(spec?.data ?? []));
        const late = name === 'locked' ? ['after the snapshot'] : [];
        const texts = secrets.map((data) => data.toString('latin1'));
        assert.deepEqual(texts.sort(), ['\0\xffbinary\n', ...late]);
        assert.ok(
          store.services.every(({ meta }) => Number(meta?.version?.index) <= store.version),
        );
        assert.deepEqual([member.isManager, member.advertiseHost], [true, '10.77.0.11']);
        assert.ok(isKeyOf(member.keyPem, member.certPem));
        assert.doesNotMatch(member.keyPem, /ENCRYPTED|raft-dek|kek-version/);
        assert.deepEqual([isCut, await isLocked(sample.swarmDir)], [false, name === 'locked']);
      }));
  }

  test('tasks with equal parts → they share them, and decode as with the generated codec', () =>
    withSample('plain', async ({ swarmDir }) => {
      const { tasks } = (await readDockerState(swarmDir, undefined)).store;
      const [first, second] = tasks.filter((task) => task.serviceAnnotations?.name === 'web');
      assert.ok(first?.spec !== undefined && first.spec === second?.spec);
      assert.equal(first.networks[0]?.network?.spec?.annotations?.name, 'back');
      assert.equal(first.networks[0]?.network, second.networks[0]?.network);
      for (const bytes of tasks.map(Task.encode)) {
        assert.deepEqual(taskReader()(bytes), Task.decode(bytes));
      }
    }));

  test('lagging → its last entry is a removal beyond the commit index', () =>
    withSample('lagging', async ({ swarmDir }) => {
      const folder = new Folder(swarmDir, systemDisk);
      const last = new Map<number, Uint8Array>();
      await folder.withFile(firstLog, async (file) => {
        const log = new LogFile(file, firstLog, undefined);
        for (let at = await log.next(); at; at = await log.next()) last.set(at.type, at.data);
      });
      const entry = last.get(recordTypes.entry) ?? noBytes;
      const commit = fieldOf(last.get(recordTypes.hardState) ?? noBytes, 3)?.value;
      assert.ok(Number(commit) < Number(fieldOf(entry, 3)?.value));
      const { logKeys } = await readIdentity(folder, undefined);
      const request = unsealData(fieldOf(entry, 4)?.bytes ?? noBytes, logKeys, '');
      const verb = fieldOf(fieldOf(request, 2)?.bytes ?? noBytes, 1)?.value;
      assert.equal(verb, StoreActionKind.STORE_ACTION_REMOVE);
    }));

  test('64 MB of preallocated zeros → about 2 MB are read, and no file is opened to write', () =>
    withSample('plain', async ({ swarmDir }) => {
      let bytes = 0;
      const disk: ReadDisk = {
        list: systemDisk.list,
        open: async (path, mode) => {
          assert.equal(mode, 'read');
          const file = await systemDisk.open(path, mode);
          const read = file.read.bind(file);
          file.read = (offset, length) => {
            bytes += length;
            return read(offset, length);
          };
          return file;
        },
      };
      await readDockerState(swarmDir, undefined, disk);
      assert.equal((await stat(join(swarmDir, firstLog))).size, 64_000_000);
      assert.ok(bytes < 3_000_000, `${bytes} bytes`);
    }));

  test('locked: no key, a wrong key, a flipped byte, no snapshot → four different errors', () =>
    withSample('locked', async ({ swarmDir, unlockKey }) => {
      const read = (key = unlockKey): Promise<unknown> => readDockerState(swarmDir, key);
      await assert.rejects(readDockerState(swarmDir, undefined), /is locked: .*--unlock-key-file/);
      await assert.rejects(read(new Uint8Array(32)), /the unlock key does not open/);
      const [snapshot] = await new Folder(swarmDir, systemDisk).numbered(names.snapshots, 'snap');
      const path = join(swarmDir, snapshot?.name ?? '');
      const content = await readFile(path);
      await writeFile(path, content.with(500, content.readUInt8(500) ^ 1));
      await assert.rejects(read(), /is damaged: .*\.snap: its checksum is wrong/);
      await rm(path);
      await assert.rejects(read(), /is damaged: .*\.wal at byte \d+: .* does not decrypt it/);
    }));

  test('a worker → its identity, but no state', () =>
    withSample('worker', async ({ swarmDir, api }) => {
      const { Swarm } = api['/info'] as { Swarm: { NodeID: string } };
      const { nodeId, isManager, advertiseHost } = await readDockerMember(swarmDir, undefined);
      assert.deepEqual([nodeId, isManager, advertiseHost], [Swarm.NodeID, false, '']);
      assert.equal(await isLocked(swarmDir), false);
      await assert.rejects(readDockerState(swarmDir, undefined), /is the folder of a worker/);
      for (const other of ['none', 'certificates', names.addresses]) {
        const read = readDockerState(join(swarmDir, other), undefined);
        await assert.rejects(read, /does not hold the state of a swarm/);
      }
    }));
});
