/** The secrets of a manager, for tests of its lock. */

import assert from 'node:assert/strict';
import type { Disk } from '#lib/disk/disk';
import { systemRandom } from '#lib/random';
import { createClusterSecurity } from '#manager/nodes/ca/cluster-security';
import { bootstrapIdentity } from '../../identity/bootstrap.ts';
import { IdentityFiles } from '../../identity/files.ts';
import { type LockSettings, NodeLock } from '../node-lock.ts';
import { RaftKeys } from '../raft-keys.ts';

export const random = systemRandom;
const nowMs = Date.UTC(2026, 0, 1);
const security = createClusterSecurity(random, nowMs);
const identities = ['n1', 'n2'].map(
  (id) => bootstrapIdentity(security, id, nowMs, random).material,
);
export const [identity = assert.fail(), other = assert.fail()] = identities;
export const context = Uint8Array.of(1);

export function key(fill: number): Uint8Array {
  return new Uint8Array(32).fill(fill);
}

/** The secrets of a manager in one run of its process. */
export class Secrets {
  readonly #disk: Disk;
  readonly lock: NodeLock;
  readonly files: IdentityFiles;

  constructor(disk: Disk) {
    this.#disk = disk;
    this.lock = new NodeLock(disk, '/data/swarm/lock.json', random);
    this.files = new IdentityFiles(disk, '/data', this.lock);
  }

  async openRaftKeys(): Promise<RaftKeys> {
    return RaftKeys.open('/data/swarm/raft.key', { disk: this.#disk, random, secrets: this.lock });
  }
}

/** The steps with which a manager applies new lock settings. */
export function stepsOf({ lock, files }: Secrets, raftKeys: RaftKeys, requested: LockSettings) {
  return [
    () => lock.applySettings(requested, identity.certPem),
    () => files.reseal(),
    () => raftKeys.reseal(),
    () => lock.finishUnsealing(),
  ];
}
