import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import type { Manager } from '#manager/manager';
import type { RaftCondition } from '#manager/state/raft/types';
import { backupOf } from './backup.ts';
import { openBackup } from './backup-file.ts';

const passphrase = 'correct horse';

/** A manager without a leader, in a group with this number of voters. */
function manager(condition: RaftCondition, voters: number): Manager {
  const members = Array.from({ length: voters }, (_, at) => ({ raftId: at + 1, learner: false }));
  const raft = {
    readIndex: () => Promise.reject(new ShoalError('unavailable', 'takes no part: disk full')),
    status: () => ({ condition, raftId: 1, members, failure: 'disk full' }),
  };
  const store = {
    snapshot: async function* () {
      yield Buffer.from('state');
    },
  };
  return { raft, store } as unknown as Manager;
}

function backup(from: Manager): Promise<readonly Uint8Array[]> {
  const { signal } = new AbortController();
  const info = { clusterId: 'c1', shoal: '1' };
  return backupOf(from, info, passphrase, signal, new FakeClock(), seededRandom(1));
}

describe('backup without a leader', () => {
  test('the majority is lost → allowed, the own copy is the newest available', async () => {
    const { state } = await openBackup(await backup(manager('running', 3)), passphrase);
    assert.equal(Buffer.concat(state).toString(), 'state');
  });

  test('a single manager that has stopped → allowed, there is no newer copy', async () => {
    await assert.doesNotReject(backup(manager('failed', 1)));
  });

  test('a manager that has stopped, while others may continue → refused with the reason', async () => {
    await assert.rejects(backup(manager('failed', 3)), {
      code: 'unavailable',
      message: /disk full.*another manager/,
    });
  });
});
