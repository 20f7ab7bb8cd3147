/** A manager that loses power while its lock changes. */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { seededRandom } from '#lib/random';
import { context, identity, key, Secrets, stepsOf } from './secrets.ts';

const change = fc.record({
  key: fc.option(fc.integer({ min: 1, max: 3 }), { nil: undefined }),
  /** Number of steps before the process dies; 4 is all of them. */
  steps: fc.integer({ min: 0, max: 4 }),
});

/** At any step of any changes: the last or the present key opens everything. */
export async function checkCrashes(runs: fc.Parameters<unknown>): Promise<void> {
  await fc.assert(
    fc.property(fc.array(change, { maxLength: 8 }), async (changes) => {
      const disk = new MemoryDisk();
      let secrets = new Secrets(disk.mount());
      await secrets.files.save(identity);
      let raftKeys = await secrets.openRaftKeys();
      const entries: { keyId: number; sealed: Uint8Array }[] = [];
      let version = 0;
      let before: number | undefined;
      for (const { key: present, steps } of changes) {
        const { keyId } = raftKeys.cipher;
        entries.push({ keyId, sealed: raftKeys.cipher.seal(Buffer.from('entry'), context) });
        const unlockKey = present === undefined ? undefined : key(present);
        const all = stepsOf(secrets, raftKeys, { unlockKey, version: ++version });
        for (const step of all.slice(0, steps)) await step();
        disk.powerCut(seededRandom(version));
        secrets = new Secrets(disk.mount());
        await secrets.lock.read();
        const isLocked = secrets.lock.isLocked;
        // Sealing takes effect with the first step, unsealing with the last.
        const decides = present === undefined ? steps === 4 : steps > 0;
        const inForce = decides ? present : before;
        assert.equal(isLocked, inForce !== undefined);
        if (inForce !== undefined) secrets.lock.unlock(key(inForce));
        assert.deepEqual(await secrets.files.load(), identity);
        raftKeys = await secrets.openRaftKeys();
        for (const { keyId: id, sealed } of entries) {
          assert.equal(Buffer.from(raftKeys.cipher.open(id, sealed, context)).toString(), 'entry');
        }
        before = inForce;
      }
    }),
    runs,
  );
}
