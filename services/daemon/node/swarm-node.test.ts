import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { seededRandom } from '#lib/random';
import { pathsOf } from '#services/shared/host/paths';
import { NodeLock } from './lock/node-lock.ts';
import { removeMembership } from './membership/remove-membership.ts';

const machine = { volumes: { links: { areShared: async () => false } } };

test('node: leaves its swarm → its secrets are removed, encrypted or not; volumes stay', async () => {
  const memory = new MemoryDisk();
  const disk = memory.mount();
  const paths = pathsOf('/data', '/run');
  const files = ['/data/worker/dependencies', '/data/swarm/state.json', '/run/secrets/container/0'];
  for (const file of [...files, '/data/volumes/v1/file']) memory.place(file, '');
  await removeMembership(paths, {
    disk,
    lock: new NodeLock(disk, paths.lock, seededRandom(1)),
    machine,
  });
  assert.deepEqual(memory.paths(), ['/data/volumes/v1/file']);
});

test('node: power cut amid or after leaving → nothing is left, or its state still is', async () => {
  const paths = pathsOf('/data', '/run');
  const markers = [paths.nodeState, `${paths.certificates}/swarm-node.crt`];
  const others = [
    '/data/worker/tasks',
    `${paths.raft}/wal/1`,
    `${paths.certificates}/swarm-node.key`,
  ];
  for (let cutAt = 1, isDone = false; !isDone; cutAt++) {
    let left = cutAt;
    const cut = (): void => memory.powerCut(seededRandom(cutAt));
    const memory: MemoryDisk = new MemoryDisk({
      delay: async () => (--left === 0 ? cut() : undefined),
    });
    const disk = memory.mount();
    for (const file of [...markers, ...others]) memory.place(file, '');
    const lock = new NodeLock(disk, paths.lock, seededRandom(1));
    const removal = removeMembership(paths, { disk, lock, machine });
    isDone = await removal.then(
      () => true,
      () => false,
    );
    cut();
    const kept = memory.paths();
    if (isDone) assert.deepEqual(kept, []);
    else if (others.some((file) => kept.includes(file))) {
      assert.ok(
        markers.every((file) => kept.includes(file)),
        `step ${cutAt}: ${kept}`,
      );
    }
  }
});
