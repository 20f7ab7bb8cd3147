import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { TestCluster, type TestNode } from './testing/test-cluster.ts';

const options = { segmentBytes: 1024 * 1024 };
const eighthOfMiB = 'x'.repeat(128 * 1024);
const quietMs = 25_000;

function snapshotsOf({ disk }: TestNode): string[] {
  return disk.paths().filter((path) => path.endsWith('.snap'));
}

async function write(cluster: TestCluster, entries: number, pauseMs = 0): Promise<void> {
  for (let count = 0; count < entries; count++) {
    await cluster.propose(eighthOfMiB);
    await cluster.run(pauseMs);
  }
}

describe('raft node: a quiet log', () => {
  it('a megabyte → no snapshot while writes go on, and one when only a trickle is left', async () => {
    const cluster = new TestCluster({ options });
    await cluster.form(1);
    await write(cluster, 10, 4_000);
    assert.deepEqual(snapshotsOf(cluster.get('n1')), []);
    for (let count = 0; count < 20; count++) {
      await cluster.propose('small');
      await cluster.run(3_000);
    }
    assert.equal(snapshotsOf(cluster.get('n1')).length, 1);
    await cluster.stopAll();
  });

  it('less than an eighth of a large state → no snapshot until it is more', async () => {
    const cluster = new TestCluster({ options });
    await cluster.form(1);
    const snapshotsAfter = async (entries: number): Promise<number> => {
      await write(cluster, entries);
      await cluster.run(quietMs);
      return snapshotsOf(cluster.get('n1')).length;
    };
    assert.equal(await snapshotsAfter(80), 1);
    assert.equal(await snapshotsAfter(9), 1);
    assert.equal(await snapshotsAfter(2), 2);
    await cluster.stopAll();
  });

  it('the snapshot cannot be written → not tried again', async () => {
    const cluster = new TestCluster({ options });
    await cluster.form(1);
    cluster.get('n1').disk.failNext('sync', /snap/, 'ENOSPC');
    await write(cluster, 10);
    await cluster.run(2 * quietMs);
    assert.deepEqual(snapshotsOf(cluster.get('n1')), []);
    await cluster.stopAll();
  });

  it('a follower was away → the others have dropped their log, and it gets the snapshot', async () => {
    const cluster = new TestCluster({ options });
    await cluster.form(3);
    const away = cluster.up().find((each) => each !== cluster.leader())?.name ?? '';
    cluster.crash(away);
    await write(cluster, 10);
    await cluster.run(quietMs);
    for (const member of cluster.up()) assert.equal(snapshotsOf(member).length, 1);
    const returned = await cluster.restart(away);
    assert.equal((await cluster.converge()).length, 10);
    assert.equal(snapshotsOf(returned).length, 1);
    await cluster.stopAll();
  });
});
