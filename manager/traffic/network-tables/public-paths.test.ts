import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { nullLogger } from '#lib/log';
import { settle } from '#lib/testing/fake-clock';
import { clusterSpecWithDefaults } from '#model/cluster/defaults';
import { publicTrafficOf } from '#model/network/public-traffic';
import { Cluster, NodeRole } from '#proto/gen/swarm';
import { createDefaultEncryption } from './default-encryption.ts';
import { openAgent, withCluster } from './testing/small-cluster.ts';
import type { FakeAgent, TablesBench } from './testing/tables-bench.ts';

const ids = ['n1', 'n2', 'n3'];

async function setCluster(bench: TablesBench, isNew: boolean, choice?: string): Promise<void> {
  const labels: Record<string, string> = choice ? { 'shoal.public-traffic': choice } : {};
  const spec = clusterSpecWithDefaults({ annotations: { name: '', labels, indices: [] } });
  await bench.store.update((tx) => {
    const stored = tx.cluster.get('c');
    const cluster = Cluster.create({ ...stored, id: 'c', spec, encryptsPublicTraffic: isNew });
    return stored ? tx.update('cluster', cluster) : tx.create('cluster', cluster);
  });
  await settle();
}

function move(bench: TablesBench, id: string, isPublic: boolean): Promise<void> {
  const dataPathAddress = `${isPublic ? '203.0.113' : '10.77.0'}.${id.slice(1)}`;
  return bench.describeNode(id, { dataPathAddress });
}

function shown({ tables }: FakeAgent, networkId: string): [number, string[]] {
  const { mtu, nodes } = must(tables.get(networkId), 'the node has the table');
  return [mtu, nodes.flatMap(({ nodeId, isEncrypted }) => (isEncrypted ? nodeId : [])).sort()];
}

const step = fc.oneof(
  fc.record({ id: fc.constantFrom(...ids), isPublic: fc.boolean() }),
  fc.record({ isNew: fc.boolean(), choice: fc.constantFrom('', 'encrypted', 'clear') }),
  fc.constant('new leader' as const),
);

test('public paths: any history of addresses, choices and leaders → exactly the public nodes are encrypted, unless chosen otherwise', () =>
  fc.assert(
    fc.property(fc.array(step, { minLength: 4, maxLength: 12 }), (steps) =>
      withCluster(async (bench) => {
        await setCluster(bench, true);
        let agent = await openAgent(bench, 'n1');
        let encrypts = true;
        const places = new Map<string, boolean>();
        for (const next of steps) {
          if (next === 'new leader') {
            await bench.newLeader(agent.tables.get('gw'));
            agent = await openAgent(bench, 'n1');
          } else if ('id' in next) {
            places.set(next.id, next.isPublic);
            await move(bench, next.id, next.isPublic);
          } else {
            encrypts = next.choice === '' ? next.isNew : next.choice === 'encrypted';
            await setCluster(bench, next.isNew, next.choice);
          }
          await bench.clock.advanceAsync(1_000);
          for (const [networkId, hosts] of Object.entries({ gw: ids, a: ['n1', 'n2'] })) {
            const expected = hosts.filter((id) => encrypts && places.get(id));
            assert.deepEqual(shown(agent, networkId), [
              expected.length > 0 ? 1370 : 1450,
              expected,
            ]);
          }
        }
      }),
    ),
    { seed: 26, numRuns: 30 },
  ));

test('public paths: links of 9,000 bytes and a new leader → the MTU stays before all nodes report', () =>
  withCluster(async (bench) => {
    await setCluster(bench, true);
    await move(bench, 'n2', true);
    const agents = await Promise.all(ids.map((id) => openAgent(bench, id)));
    for (const agent of agents) await agent.open({ underlayMtu: 9_000 });
    const first = must(agents[0], 'there are three');
    await bench.newLeader(first.tables.get('gw'));
    await first.open({ underlayMtu: 9_000 });
    assert.deepEqual(shown(first, 'gw'), [8_870, ['n2']]);
  }));

test('public paths: links of 1,400 bytes → containers keep the MTU that IPv6 needs', () =>
  withCluster(async (bench) => {
    await setCluster(bench, true);
    await move(bench, 'n2', true);
    const agent = await openAgent(bench, 'n1');
    await agent.open({ underlayMtu: 1_400 });
    assert.deepEqual(shown(agent, 'gw'), [1_280, ['n2']]);
    // Links that never carried IPv6 get no more than before.
    await agent.open({ underlayMtu: 1_300 });
    assert.deepEqual(shown(agent, 'gw'), [1_250, ['n2']]);
  }));

/** Runs the leader's loop once. */
async function trafficAfterLoop({ store, clock }: TablesBench): Promise<string> {
  const loop = createDefaultEncryption({ store, clock, log: nullLogger });
  loop.start();
  await settle();
  await loop.stop();
  return publicTrafficOf(store.view.cluster.get('c'));
}

test('older swarm: it has public paths → undecided, until the last of them is gone', () =>
  withCluster(async (bench) => {
    await setCluster(bench, false);
    await move(bench, 'n1', true);
    assert.equal(await trafficAfterLoop(bench), 'undecided');
    // A Docker Engine has no tunnels.
    await bench.describeNode('n2', { level: 0 });
    assert.equal(await trafficAfterLoop(bench), 'undecided');
    await bench.store.update((tx) => tx.remove('node', 'n3'));
    assert.equal(await trafficAfterLoop(bench), 'encrypted');
  }));

test('older swarm: rebuilt on a public address → encrypts, although it has lost managers', () =>
  withCluster(async (bench) => {
    await setCluster(bench, false);
    await move(bench, 'n1', true);
    await bench.store.update((tx) => {
      for (const node of ['n2', 'n3'].flatMap((id) => tx.node.get(id) ?? []))
        tx.update('node', { ...node, role: NodeRole.MANAGER, status: undefined });
    });
    assert.equal(await trafficAfterLoop(bench), 'encrypted');
  }));

test('older swarm: private addresses → encrypts later public paths', () =>
  withCluster(async (bench) => {
    await setCluster(bench, false);
    await move(bench, 'n1', false);
    assert.equal(await trafficAfterLoop(bench), 'encrypted');
    await move(bench, 'n2', true);
    assert.equal(await trafficAfterLoop(bench), 'encrypted');
  }));
