import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { type DemotionSteps, demote } from './demote.ts';

/** The disk of a node whose process dies before one of the steps. */
class Disk {
  hasManagerState = true;
  raftId = 7;
  isSealed = true;

  process(stepsLeft: number): DemotionSteps {
    let left = stepsLeft;
    const step = (change: () => void) => async (): Promise<void> => {
      if (left-- === 0) throw new Error('the process dies');
      change();
    };
    return {
      stopManager: step(() => {}),
      removeManagerState: step(() => {
        this.hasManagerState = false;
      }),
      clearRaftId: step(() => {
        this.raftId = 0;
      }),
      removeLock: step(() => {
        this.isSealed = false;
      }),
    };
  }
}

describe('demotion', () => {
  for (let steps = 0; steps <= 4; steps++) {
    test(`crash after ${steps} steps → never a Raft id without its log; the next start finishes`, async () => {
      const disk = new Disk();
      await demote(disk.process(steps)).catch(() => {});
      assert.ok(
        disk.hasManagerState || disk.raftId === 0,
        'a node promoted now would restart its member',
      );
      await demote(disk.process(99));
      assert.deepEqual({ ...disk }, { hasManagerState: false, raftId: 0, isSealed: false });
    });
  }
});
