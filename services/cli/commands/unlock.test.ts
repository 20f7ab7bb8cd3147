import assert from 'node:assert/strict';
import { test } from 'node:test';
import { shoal } from '../testing/shoal.ts';

test('swarm unlock: all that unlock-key prints, also in UTF-16 → sends the key', async () => {
  const answers = {
    'GET /info': { body: { Swarm: { LocalNodeState: 'locked' } } },
    'POST /swarm/unlock': {},
  };
  const printed = '\uFEFFand enter this key:\r\n\r\n    SWMKEY-1-a\r\n\r\nKeep a copy';
  for (const input of ['SWMKEY-1-a', printed, Buffer.from(printed, 'utf16le')]) {
    const run = await shoal(['swarm', 'unlock'], { answers, input });
    assert.deepEqual(run.seen[1]?.body, { UnlockKey: 'SWMKEY-1-a' });
  }
});
