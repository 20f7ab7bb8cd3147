import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { must } from '#lib/assert';
import { TestCluster } from './testing/test-cluster.ts';

interface Formed {
  readonly cluster: TestCluster;
  readonly leader: string;
  readonly term: number;
}

/** The seed also decides how long ago the last heartbeat was sent. */
async function formed(size: number, seed: number, latencyMs = 0): Promise<Formed> {
  const cluster = new TestCluster({ seed, latencyMs: () => latencyMs });
  await cluster.form(size);
  await cluster.run(300 + cluster.random.integer(300));
  const { name, node } = must(cluster.leader(), 'there is a leader');
  return { cluster, leader: name, term: node.status().term };
}

function followersOf(cluster: TestCluster, leader: string): string[] {
  return [...cluster.nodes.keys()].filter((name) => name !== leader);
}

const groups = [
  [3, 1],
  [3, 2],
  [3, 3],
  [5, 4],
] as const;

describe('raft node: timing', () => {
  for (const [fault, limitMs] of [
    ['crash', 100],
    ['isolate', 750],
  ] as const) {
    it(`${fault} the leader → another leads within ${limitMs} ms, in the next term`, async () => {
      for (const [size, seed] of groups) {
        const { cluster, leader, term } = await formed(size, seed);
        cluster[fault](leader);
        const isReplaced = (): boolean => (cluster.leader()?.name ?? leader) !== leader;
        await cluster.until(isReplaced, 'another member leads', limitMs);
        assert.equal(cluster.leader()?.node.status().term, term + 1);
        await cluster.stopAll();
      }
    });
  }

  it('leader or followers paused for 4 s, leader cut off for 300 ms, or all paused → no election', async () => {
    for (const [size, seed] of groups) {
      const { cluster, leader, term } = await formed(size, seed);
      const assertStable = async (fault: string): Promise<void> => {
        await cluster.run(500);
        for (const { node } of cluster.up()) assert.equal(node.status().term, term, fault);
        assert.equal(cluster.leader()?.name, leader, fault);
      };
      await cluster.pause([leader], 4_000);
      await assertStable('leader paused');
      await cluster.pause(followersOf(cluster, leader), 4_000);
      await assertStable('followers paused');
      await cluster.pause([...cluster.nodes.keys()], 5_000);
      await assertStable('all paused');
      cluster.isolate(leader);
      await cluster.run(300);
      cluster.network.heal();
      await assertStable('leader cut off');
      await cluster.stopAll();
    }
  });

  it('leader hangs although its machine answers → another leads within 6 s', async () => {
    for (const [size, seed] of groups) {
      const { cluster, leader, term } = await formed(size, seed);
      await cluster.pause([leader], 6_000);
      const terms = followersOf(cluster, leader).map(
        (name) => cluster.get(name).node.status().term,
      );
      assert.deepEqual(new Set(terms), new Set([term + 1]));
      await cluster.stopAll();
    }
  });

  it('a paused leader loses its machine → another leads within a second', async () => {
    const { cluster, leader, term } = await formed(3, 1);
    cluster.get(leader).paused = [];
    await cluster.run(1_500);
    cluster.isolate(leader);
    const isReplaced = (): boolean => cluster.up().some(({ node }) => node.status().term > term);
    await cluster.until(isReplaced, 'another member leads', 1_000);
    await cluster.stopAll();
  });

  for (const [fault, limitMs] of [
    ['crash', 2_500],
    ['isolate', 2_500],
    ['pause', 7_500],
  ] as const) {
    it(`${fault} all followers → the leader steps down within ${limitMs} ms`, async () => {
      const { cluster, leader } = await formed(3, 1);
      for (const name of followersOf(cluster, leader)) {
        if (fault === 'pause') cluster.get(name).paused = [];
        else cluster[fault](name);
      }
      await cluster.until(() => cluster.leader() === undefined, 'no member leads', limitMs);
      await cluster.stopAll();
    });
  }

  it('proposals during a write → they gather; a commit without the leader releases them', async () => {
    const { cluster, leader } = await formed(3, 1);
    const { node } = cluster.get(leader);
    const [own, others] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    for (const each of cluster.up()) each.diskStall = (each.node === node ? own : others).promise;
    const before = node.status().lastIndex;
    for (let at = 0; at < 5; at++) {
      void node.propose(Buffer.from(`p${at}`));
      await cluster.quiet();
    }
    assert.equal(node.status().lastIndex, before + 1);
    others.resolve();
    await cluster.until(() => node.status().commit === before + 5, 'all are committed', 10);
    own.resolve();
    await cluster.converge();
    await cluster.stopAll();
  });

  it('read arrives while another is being confirmed → it waits for no tick', async () => {
    const { cluster, leader } = await formed(3, 1, 1);
    const { node } = must(
      cluster.up().find(({ name }) => name !== leader),
      'there is a follower',
    );
    const never = new AbortController().signal;
    let served = 0;
    const read = (): Promise<number> => node.readIndex(never).then(() => served++);
    void read();
    await cluster.quiet();
    void read();
    await cluster.until(() => served === 2, 'both are served', 20);
    await cluster.stopAll();
  });

  it('member joins → every member reports the change', async () => {
    const { cluster } = await formed(2, 1);
    const seen = cluster.up().map(({ node }) => {
      const sizes = new Set<number>();
      node.onMembers(() => sizes.add(node.status().members.length));
      return sizes;
    });
    await cluster.join('n3');
    await cluster.converge();
    assert.deepEqual(seen, [new Set([3]), new Set([3])]);
    await cluster.stopAll();
  });

  it('idle → a follower runs once per heartbeat, a single member once per timeout', async () => {
    for (const [size, turnsMax] of [
      [3, 15],
      [1, 4],
    ] as const) {
      const { cluster } = await formed(size, 1);
      const last = cluster.get(`n${size}`);
      last.turns = 0;
      await cluster.run(4_000);
      assert.ok(last.turns <= turnsMax, `${last.turns} turns`);
      await cluster.stopAll();
    }
  });
});
