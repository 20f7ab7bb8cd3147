import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { NodeRole } from '#proto/gen/swarm';
import { RoleFollower, roleRetryMs } from './role-follower.ts';

class Bench {
  readonly clock = new FakeClock();
  readonly did: string[] = [];
  role: NodeRole = NodeRole.MANAGER;
  startManager: (signal: AbortSignal) => Promise<void> = async () => {};
  removeManager: () => Promise<void> = async () => {};
  readonly follower = new RoleFollower({
    clock: this.clock,
    log: nullLogger,
    role: () => this.role,
    becomeManager: async (signal) => {
      await this.startManager(signal);
      this.did.push('manager');
    },
    becomeWorker: async () => {
      await this.removeManager();
      this.did.push('worker');
    },
    onBroken: (error) => {
      throw error;
    },
  });

  async pass(durationMs: number): Promise<void> {
    await settle();
    this.clock.advance(durationMs);
    await settle();
  }
}

describe('role follower', () => {
  test('the role in the certificate → applied, and again after a change', async () => {
    const bench = new Bench();
    bench.follower.follow();
    bench.role = NodeRole.WORKER;
    await bench.follower.settled();
    bench.follower.follow();
    await bench.follower.settled();
    assert.deepEqual(bench.did, ['worker', 'worker']);
  });

  test('removed from the Raft group → state removed; joins again while the certificate is of a manager', async () => {
    const bench = new Bench();
    bench.follower.memberRemoved();
    await bench.pass(roleRetryMs - 1);
    assert.deepEqual(bench.did, ['worker']);
    assert.equal(bench.follower.isDemoted, true);
    await bench.pass(1);
    assert.deepEqual(bench.did, ['worker', 'manager']);
    assert.equal(bench.follower.isDemoted, false);
  });

  test('removed from the Raft group while the disk is full → reports the reason and retries', async () => {
    const bench = new Bench();
    bench.role = NodeRole.WORKER;
    bench.removeManager = () => Promise.reject(new ShoalError('unavailable', 'disk full'));
    bench.follower.memberRemoved();
    await bench.pass(0);
    assert.equal(bench.follower.problem, 'disk full');
    bench.removeManager = async () => {};
    await bench.pass(roleRetryMs);
    assert.deepEqual(bench.did, ['worker']);
    assert.equal(bench.follower.problem, '');
  });

  test('joining is refused → reports the reason and retries; data loss → reports the reason only', async () => {
    const bench = new Bench();
    bench.startManager = () => Promise.reject(new ShoalError('unavailable', 'no leader'));
    bench.follower.follow();
    await bench.pass(0);
    assert.equal(bench.follower.problem, 'no leader');
    bench.startManager = () => Promise.reject(new ShoalError('data_loss', 'damaged'));
    await bench.pass(roleRetryMs);
    assert.equal(bench.follower.problem, 'damaged');
    assert.equal(bench.clock.pendingCount, 0);
  });

  test('leaving: removed from the Raft group while containers stop → does not join again', async () => {
    const bench = new Bench();
    await bench.follower.pause();
    bench.follower.memberRemoved();
    for (let seconds = 0; seconds < 20; seconds++) await bench.pass(1_000);
    assert.deepEqual(bench.did, ['worker']);
    await bench.follower.stop();
    assert.deepEqual(bench.did, ['worker']);
  });

  test('leaving: the node is joining the Raft group → aborted first', async () => {
    const bench = new Bench();
    bench.startManager = (signal) =>
      new Promise((_resolve, reject) => {
        signal.addEventListener('abort', () => reject(signal.reason));
      });
    bench.follower.follow();
    await settle();
    await bench.follower.pause();
    assert.deepEqual(bench.did, []);
    assert.equal(bench.follower.problem, '');
    assert.equal(bench.clock.pendingCount, 0);
  });

  test('leaving failed → the role is applied again', async () => {
    const bench = new Bench();
    await bench.follower.pause();
    bench.follower.memberRemoved();
    bench.follower.resume();
    await bench.follower.settled();
    assert.deepEqual(bench.did, ['worker', 'manager']);
  });
});
