import assert from 'node:assert/strict';
import { test } from 'node:test';
import { settle } from '#lib/testing/fake-clock';
import { BackupSite } from '../testing/site.ts';
import type { ImageAccess } from './types.ts';

test('saving images: a node does not say whether it has one → the leader can stop all the same', () =>
  BackupSite.with(async (site) => {
    const answer = Promise.withResolvers<never>();
    let asked = 0;
    const locate = (): Promise<never> => {
      asked++;
      return answer.promise;
    };
    site.imageAccess = { locate } as unknown as ImageAccess;
    await site.changeLeader();
    await site.deploy('web', {});
    await site.addTarget();
    const stopped = site.keeper.stop().then(() => true);
    const hasStopped = await Promise.race([stopped, settle().then(() => false)]);
    answer.reject(new Error('too late'));
    assert.deepEqual([asked, hasStopped], [1, true]);
  }));
