import assert from 'node:assert/strict';
import { truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { renderUnlockKey } from '#model/cluster/unlock-key';
import { Driver, StoreSnapshot } from '#proto/gen/swarm';
import { shoal } from '#services/cli/testing/shoal';
import { openBackup } from '#services/daemon/node/backups/backup-file';
import type { TakeoverContext } from '../context.ts';
import { readDockerState } from '../state/read-state.ts';
import { withSample } from '../state/testing/samples.ts';
import { LogWriter, memberFiles, writeFolder } from '../state/testing/writer.ts';
import { backupFromDocker } from './restore.ts';

const answers = { 'POST /shoal/v1/cluster/restore': { body: { NodeID: 'new' } } };
const restore = ['cluster', 'restore'];

describe('cluster restore --from-docker', () => {
  test('a locked folder → a backup with its secrets, and advice about nodes and volumes', () =>
    withSample('locked', async ({ dockerRoot, unlockKey = new Uint8Array(0) }) => {
      const unlockKeyFile = join(dockerRoot, 'key');
      await writeFile(unlockKeyFile, renderUnlockKey(unlockKey));
      const context: Partial<TakeoverContext> = { nowMs: () => 0, note: () => undefined };
      const backup = await backupFromDocker(context as TakeoverContext, dockerRoot, {
        unlockKeyFile,
      });
      const { state } = await openBackup(backup.content, backup.passphrase);
      const values = StoreSnapshot.decode(Buffer.concat(state)).secrets.map(
        ({ spec }) => spec?.data ?? [],
      );
      assert.ok(values.some((data) => Buffer.from(data).toString() === 'after the snapshot'));
      const advice = backup.advice.replaceAll('\n', ' ');
      assert.match(advice, /\(m1, w1\) are shown as Down.*1 volume: db_data on w1\..*Autolock/);
    }));

  test('a cut log → a script restores it only with --yes', () =>
    withSample('plain', async ({ swarmDir, dockerRoot }) => {
      const { store, member } = await readDockerState(swarmDir, undefined);
      const log = new LogWriter().entry().snapshot(store).entry().files();
      const copy = join(dockerRoot, 'copy');
      await writeFolder(copy, new Map([...memberFiles(member), ...log]));
      const [[name, content]] = [...log] as [[string, Uint8Array]];
      await truncate(join(copy, name), content.length - 20);
      const words = [...restore, '--from-docker', copy];
      const refused = await shoal(words, { answers });
      assert.deepEqual([refused.code, refused.seen], [1, []]);
      assert.match(refused.err, /ends within a record.*add --yes/s);
      assert.equal((await shoal([...words, '--yes'], { answers })).code, 0);
    }));

  test('a service that does not work, in a cut log → a warning, and a restore only with --force', () =>
    withSample('plain', async ({ swarmDir, dockerRoot }) => {
      const { store, member } = await readDockerState(swarmDir, undefined);
      const front = store.services.find(({ spec }) => spec?.annotations?.name === 'front');
      Object.assign(front?.spec?.task ?? {}, { logDriver: Driver.create({ name: 'awslogs' }) });
      const log = new LogWriter().entry().snapshot(store).entry().files();
      const copy = join(dockerRoot, 'copy');
      await writeFolder(copy, new Map([...memberFiles(member), ...log]));
      const [[name, content]] = [...log] as [[string, Uint8Array]];
      await truncate(join(copy, name), content.length - 20);
      const words = [...restore, '--from-docker', copy, '--listen-addr', 'eth0'];
      const refused = await shoal(words, { answers });
      assert.deepEqual([refused.code, refused.seen], [1, []]);
      assert.match(refused.err, /service front.*awslogs.*use --force/s);
      const { code, out, err, seen } = await shoal([...words, '--force'], { answers });
      assert.match(err, /ends within a record/);
      assert.deepEqual(
        [code, seen[0]?.request],
        [0, 'POST /shoal/v1/cluster/restore?listenAddr=eth0'],
      );
      assert.match(out, /current node \(new\) is now its only manager/);
    }));

  test('no folder of a manager, or flags that do not fit → an error, and no request', () =>
    withSample('worker', async ({ swarmDir }) => {
      const cases: [string[], RegExp][] = [
        [['--from-docker', swarmDir], /is the folder of a worker/],
        [['--from-docker', join(swarmDir, 'none')], /give an unpacked copy/],
        [[], /give either the file/],
        [['file', '--from-docker', swarmDir], /give either the file/],
        [['file', '--force'], /need --from-docker/],
      ];
      for (const [words, pattern] of cases) {
        const { code, err, seen } = await shoal([...restore, ...words], { answers });
        assert.deepEqual([code, seen], [1, []]);
        assert.match(err, pattern);
      }
    }));
});
