import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { seededRandom } from '#lib/random';
import { runs } from '#test/support/runs';
import { TestCluster } from '../testing/test-cluster.ts';
import { LostEntriesError } from './failure.ts';
import { hasMark } from './marks.ts';
import { scanSegment } from './segment-scan.ts';
import { Wal } from './wal.ts';

const sectorBytes = 512;
const text = 'acknowledged'.repeat(10);

/** Changes a segment, given the range of the written bytes of its last batch. */
type Damage = (bytes: Uint8Array, start: number, end: number) => Uint8Array;

const damages: Readonly<Record<string, Damage>> = {
  'cut off': (bytes, _start, end) => bytes.subarray(0, (end - 20) | 1),
  'overwritten with zeros': (bytes, _start, end) => bytes.fill(0, end - 1, end),
  'flipped in its head': (bytes, start) =>
    bytes.fill((bytes[start + 12] ?? 0) ^ 1, start + 12, start + 13),
};

function damage(cluster: TestCluster, name: string, how: Damage): void {
  cluster.crash(name);
  const { disk } = cluster.get(name);
  disk.sectorBytes = sectorBytes;
  const path = must(
    disk.paths().findLast((each) => each.endsWith('.wal')),
    'a segment',
  );
  const bytes = disk.contentOf(path).slice();
  const start = must(scanSegment(bytes)?.lastOffset, 'a batch');
  disk.place(path, how(bytes, start, bytes.findLastIndex((byte) => byte !== 0) + 1));
}

async function formed(size: number): Promise<TestCluster> {
  const cluster = new TestCluster();
  await cluster.form(size);
  await cluster.run(500);
  return cluster;
}

describe('a log that has lost its end', () => {
  for (const [what, how] of Object.entries(damages)) {
    it(`last batch ${what} → the member elects no leader that lacks it, and joins as a new one`, async () => {
      const cluster = await formed(3);
      cluster.crash('n3');
      await cluster.propose(text);
      await cluster.run(100);
      cluster.crash('n1');
      damage(cluster, 'n2', how);
      await cluster.restart('n3');
      await assert.rejects(cluster.restart('n2'), LostEntriesError);
      await assert.rejects(cluster.restart('n2'), LostEntriesError, 'although it is cut off now');
      await cluster.restart('n1');
      await cluster.propose('after');
      cluster.nodes.delete('n2');
      await cluster.join('n2');
      assert.deepEqual(await cluster.converge(), [text, 'after']);
    });
  }

  it('a whole batch is gone without a trace → the heartbeat shows it, and the member stays out', async () => {
    const cluster = await formed(3);
    await cluster.propose(text);
    await cluster.run(100);
    damage(cluster, 'n2', (bytes, start) => bytes.subarray(0, start));
    const { fatal } = await cluster.restart('n2');
    await cluster.until(() => fatal.length > 0, 'it has stopped');
    assert.ok(fatal[0] instanceof LostEntriesError);
    cluster.crash('n2');
    await assert.rejects(cluster.restart('n2'), LostEntriesError);
    await cluster.start('n2', { mode: 'recover' });
    assert.equal(await hasMark(cluster.get('n2').disk.mount(), '/raft/wal', 'lost-entries'), false);
  });

  it('two members → the other one is elected and sends the entry again', async () => {
    const cluster = await formed(2);
    await cluster.propose('before');
    await cluster.propose(text);
    cluster.crash('n2');
    damage(cluster, 'n1', must(damages['cut off'], 'a damage'));
    await cluster.restart('n1');
    await cluster.restart('n2');
    await cluster.propose('after');
    assert.deepEqual(await cluster.converge(), ['before', text, 'after']);
  });

  it('two members, and the lost batch said that the other one votes → stays out', async () => {
    const cluster = await formed(2);
    await cluster.propose(text);
    damage(cluster, 'n1', must(damages['cut off'], 'a damage'));
    await assert.rejects(cluster.restart('n1'), LostEntriesError);
  });

  it('a single member → continues with what is left', async () => {
    const cluster = await formed(1);
    await cluster.propose('before');
    await cluster.propose(text);
    damage(cluster, 'n1', must(damages['cut off'], 'a damage'));
    await cluster.restart('n1');
    await cluster.propose('after');
    assert.deepEqual(await cluster.converge(), ['before', 'after']);
  });

  it('power cut during a write, torn at any sector → never taken for lost entries', async () => {
    const sizes = fc.array(fc.integer({ min: 1, max: 3_000 }), { minLength: 1, maxLength: 4 });
    const property = fc.property(fc.nat(), sizes, async (seed, lengths) => {
      const random = seededRandom(seed);
      const disk = new MemoryDisk();
      disk.sectorBytes = sectorBytes;
      const options = { directory: '/wal', segmentBytes: 2_048 };
      const open = () => Wal.open(options, { disk: disk.mount(), random, cipher: undefined });
      const { wal } = await open();
      for (const [at, length] of lengths.entries()) {
        const entries = [{ type: 0 as const, term: 1, index: at + 1, data: random.bytes(length) }];
        await wal.append({ entries });
      }
      const path = must(
        disk.paths().findLast((each) => each.endsWith('.wal')),
        'a segment',
      );
      const bytes = disk.contentOf(path).slice();
      const { lastOffset = 0, endOffset } = must(scanSegment(bytes), 'a scan');
      const at = lastOffset + random.integer(endOffset - lastOffset);
      const sector = at - (at % sectorBytes);
      const from = Math.max(lastOffset, sector);
      const isCut = random.integer(2) === 0;
      // A disk may write the sectors in any order.
      disk.place(path, isCut ? bytes.subarray(0, from) : bytes.fill(0, from, sector + sectorBytes));
      await open();
      assert.equal(await hasMark(disk.mount(), '/wal', 'lost-entries'), false);
    });
    await fc.assert(property, { seed: 1, numRuns: runs(500) });
  });
});
