import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { systemDisk } from '#lib/disk/system-disk';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { systemRandom } from '#lib/random';
import { sha256Hex } from '#lib/sha256';
import { FakeClock } from '#lib/testing/fake-clock';
import type { MemoryStore } from '#manager/state/store/store';
import { createTestStore } from '#manager/state/store/testing/test-store';
import { managerSubsystem } from '#model/cluster/unlock-key';
import { Cluster, EncryptionKey } from '#proto/gen/swarm';
import { LockReconciler } from './lock-reconciler.ts';
import { NodeLock } from './node-lock.ts';
import { RaftKeys } from './raft-keys.ts';
import { isSealed } from './sealing.ts';

const random = systemRandom;
const waitMsMax = 60_000;

let folder: string;
/** Creates a temporary directory for each test. */
function useFolder(): void {
  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'shoal-reconciler-'));
  });
  afterEach(() => rm(folder, { recursive: true }));
}

/** Writes go to real files and take real time; timers are simulated. */
async function until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
  const end = performance.now() + waitMsMax;
  while (!(await holds())) {
    if (performance.now() > end) throw new Error(`not in time: ${what}`);
    await new Promise((resolve) => setImmediate(resolve));
  }
}

class Fixture {
  readonly clock = new FakeClock();
  readonly store: MemoryStore = createTestStore(this.clock);
  readonly lock = new NodeLock(systemDisk, join(folder, 'lock.json'), random);
  readonly rewrites: PromiseWithResolvers<void>[] = [];
  readonly broken: unknown[] = [];
  certPem = 'certificate 1';
  renewals = 0;
  failure: ShoalError | undefined;
  resealed = 0;
  errors: string[] = [];

  async start(): Promise<{ reconciler: LockReconciler; raftKeys: RaftKeys }> {
    await this.lock.read();
    if (this.lock.isLocked) this.lock.unlock(keyOf(1));
    const raftKeys = await RaftKeys.open(this.keyPath, {
      disk: systemDisk,
      random,
      secrets: this.lock,
    });
    const reconciler = new LockReconciler({
      clock: this.clock,
      random,
      log: { ...nullLogger, error: (message) => this.errors.push(message) },
      store: this.store,
      lock: this.lock,
      raftKeys,
      certPem: () => this.certPem,
      resealIdentity: async () => {
        if (this.failure !== undefined) throw this.failure;
        this.resealed++;
      },
      renewIdentity: () => this.renewals++,
      rewriteDisk: () => {
        const rewrite = Promise.withResolvers<void>();
        this.rewrites.push(rewrite);
        return rewrite.promise;
      },
      onBroken: (error) => this.broken.push(error),
    });
    reconciler.start();
    return { reconciler, raftKeys };
  }

  get keyPath(): string {
    return join(folder, 'raft.key');
  }

  async requested(fill: number | undefined): Promise<void> {
    const unlockKeys =
      fill === undefined
        ? []
        : [EncryptionKey.create({ subsystem: managerSubsystem, key: keyOf(fill) })];
    await this.store.update((tx) => {
      const cluster = tx.cluster.get('c');
      if (cluster === undefined) tx.create('cluster', Cluster.create({ id: 'c', unlockKeys }));
      else tx.update('cluster', { ...cluster, unlockKeys });
    });
  }

  async isKeySealed(): Promise<boolean> {
    return isSealed(await readFile(this.keyPath, 'utf8'));
  }
}

function keyOf(fill: number): Uint8Array {
  return new Uint8Array(32).fill(fill);
}

describe('lock reconciler', () => {
  useFolder();

  test('the cluster is locked → secrets are sealed; log key and private key are replaced', async () => {
    const fixture = new Fixture();
    await fixture.requested(undefined);
    const { reconciler, raftKeys } = await fixture.start();
    await until('a first look', () => fixture.resealed > 0);
    assert.deepEqual([raftKeys.cipher.keyId, fixture.rewrites.length, fixture.renewals], [1, 0, 0]);
    await fixture.requested(1);
    await until('the log is being rewritten', () => fixture.rewrites.length === 1);
    assert.equal(await fixture.isKeySealed(), true);
    assert.deepEqual([raftKeys.cipher.keyId, raftKeys.hasOlder, fixture.renewals], [2, true, 1]);
    assert.equal(fixture.lock.exposed, sha256Hex('certificate 1'));
    await fixture.requested(2);
    await until('the next key is in force meanwhile', async () => {
      const second = new NodeLock(systemDisk, join(folder, 'lock.json'), random);
      await second.read();
      try {
        second.unlock(keyOf(2));
        return true;
      } catch {
        return false;
      }
    });
    fixture.certPem = 'certificate 2';
    reconciler.identityChanged();
    await until('the former certificate is forgotten', () => fixture.lock.exposed === '');
    assert.equal(raftKeys.hasOlder, true);
    fixture.rewrites[0]?.resolve();
    await until('the former log key is forgotten', () => !raftKeys.hasOlder);
    assert.deepEqual([fixture.rewrites.length, fixture.renewals], [1, 1]);
    await fixture.requested(undefined);
    await until('in clear again', async () => !(await fixture.isKeySealed()));
    assert.equal(raftKeys.cipher.keyId, 2);
    await reconciler.stop();
    assert.deepEqual(fixture.broken, []);
  });

  test('a crash before the log was rewritten → the next start rewrites it', async () => {
    const first = new Fixture();
    await first.requested(1);
    const { reconciler } = await first.start();
    await until('the log is being rewritten', () => first.rewrites.length === 1);
    await reconciler.stop();
    const second = new Fixture();
    await second.requested(1);
    const { reconciler: next, raftKeys } = await second.start();
    assert.equal(raftKeys.cipher.keyId, 2);
    await until('the log is being rewritten again', () => second.rewrites.length === 1);
    assert.equal(second.renewals, 1, 'the private key, too, is still to be replaced');
    second.rewrites[0]?.resolve();
    await until('the former log key is forgotten', () => !raftKeys.hasOlder);
    await next.stop();
  });

  test('writes fail → logged once, retried until they succeed', async () => {
    const fixture = new Fixture();
    fixture.failure = new ShoalError('unavailable', 'cannot write');
    await fixture.requested(1);
    const { reconciler } = await fixture.start();
    await until('it is told', () => fixture.errors.length === 1);
    for (let round = 0; round < 5; round++) {
      await until('a pause', () => fixture.clock.pendingCount > 0);
      fixture.clock.advance(3_000);
      await new Promise((resolve) => setImmediate(resolve));
    }
    assert.equal(fixture.errors.length, 1);
    fixture.failure = undefined;
    await until('sealed at last', async () => {
      fixture.clock.advance(3_000);
      return fixture.isKeySealed();
    });
    await reconciler.stop();
  });
});
