import assert from 'node:assert/strict';
import { test } from 'node:test';
import { serverCertificate } from '#lib/tls/testing/server-certificate';
import {
  registerNode,
  setDaemonGone,
  setDown,
  setRefused,
  setRestarting,
  setShutDown,
} from '#manager/nodes/dispatcher/node-writes';
import { putOrigin } from '#manager/sources/takeover/origins';
import type { Store } from '#manager/state/store/types';
import { ownLevel } from '#model/levels/table';
import { describeLacks } from '#model/node/conditions';
import { openProblems } from '#model/problems/open';
import { type Lack, silentTunnel, silentWireguard } from '#model/reasons/lacks';
import {
  Certificate,
  Cluster,
  ClusterSpec,
  NodeCondition,
  NodeDescription,
  NodeRole,
  NodeSpec,
  NodeStatus,
  NodeStatusState,
  Placement,
} from '#proto/gen/swarm';
import { changeNode, pass, started } from './testing/watch.ts';

const dayMs = 86_400_000;

test('node problems: a daemon restarts for 100 s, and Raft reaches it last → none, nor of a service that waits', async (t) => {
  const [cluster, { begun, voters }] = await started(t);
  const { store, clock } = cluster;
  await store.update((tx) => setRestarting(tx, 'n1', 120_000, clock.now()));
  cluster.behave = () => 'stuck';
  const placement = Placement.create({ constraints: ['node.hostname==n1'] });
  await cluster.createService('web', { replicas: 1, task: { placement } });
  await pass(cluster, 50);
  voters.push(...['n1', 'n2', 'n3'].map((nodeId) => ({ nodeId, reachable: nodeId !== 'n1' })));
  await pass(cluster, 50);
  await store.update((tx) => registerNode(tx, 'n1', undefined, ''));
  cluster.behave = () => 'healthy';
  await pass(cluster, 6);
  voters.length = 0;
  await pass(cluster, 30);
  assert.deepEqual(begun, []);
});

test('node problems: a daemon is killed → its 15 s count, so it is listed soon after it is down', async (t) => {
  const [cluster, { list }] = await started(t);
  await cluster.store.update((tx) => setDaemonGone(tx, 'n1', 15_000, true));
  await pass(cluster, 15);
  assert.deepEqual(list(), []);
  await cluster.store.update((tx) => setDown(tx, 'n1'));
  await pass(cluster, 10);
  assert.deepEqual(list(), ['warning node-down n1']);
});

test('node problems: a link flaps → one problem with the count, also under a new leader, until a calm', async (t) => {
  const [cluster, { list, begun, restart }] = await started(t);
  const flap = async (times: number): Promise<void> => {
    for (let count = 0; count < times; count++) {
      await cluster.store.update((tx) => [setDown(tx, 'n1'), setShutDown(tx, 'n2', 0)]);
      await pass(cluster, 2);
      await cluster.store.update((tx) =>
        ['n1', 'n2'].map((id) => registerNode(tx, id, undefined, '')),
      );
      await pass(cluster, 50);
    }
  };
  await flap(2);
  assert.deepEqual(begun, []);
  await flap(2);
  const { cause, remedy } = openProblems(cluster.store.view)[0] ?? {};
  assert.match(`${cause} ${remedy}`, /lost 4 times within 10 minutes .*--dispatcher-heartbeat/);
  await restart();
  await pass(cluster, 50);
  await flap(2);
  await pass(cluster, 40);
  assert.deepEqual([list(), begun.length], [['warning node-unsteady n1'], 1]);
  await pass(cluster, 30);
  assert.deepEqual(list(), []);
});

test('node problems: a manager is down in a swarm with autolock → the remedy is to unlock it', async (t) => {
  const [cluster] = await started(t);
  const spec = ClusterSpec.create({ encryptionConfig: { autoLockManagers: true } });
  await cluster.store.update((tx) => tx.create('cluster', Cluster.create({ id: 'c', spec })));
  await changeNode(cluster.store, 'n1', { role: NodeRole.MANAGER });
  await cluster.store.update((tx) => ['n1', 'n2'].map((id) => setDown(tx, id)));
  await pass(cluster, 20);
  const commands = openProblems(cluster.store.view).map(({ command }) => command);
  assert.deepEqual(commands, ['shoal swarm unlock', 'shoal doctor']);
});

for (const [addr, role, command] of [
  ['10.0.0.1', NodeRole.WORKER, 'shoal node rm n1'],
  ['10.0.0.1', NodeRole.MANAGER, 'shoal node demote n1'],
  ['10.0.0.2', NodeRole.WORKER, 'shoal doctor'],
] as const) {
  test(`node problems: 10.0.0.1 is down, and ${addr} has joined with its name → ${command}`, async (t) => {
    const [cluster] = await started(t);
    const description = NodeDescription.create({ hostname: 'Web' });
    const down = NodeStatus.create({ state: NodeStatusState.DOWN, addr: '10.0.0.1' });
    const ready = NodeStatus.create({ state: NodeStatusState.READY, addr });
    await changeNode(cluster.store, 'n1', { description, role, status: down });
    await changeNode(cluster.store, 'n2', { description, status: ready });
    await pass(cluster, 20);
    assert.equal(openProblems(cluster.store.view)[0]?.command, command);
  });
}

test('node problems: the last manager forces a new cluster → the problem of the majority ends at once', async (t) => {
  const [cluster, { list, voters, restart }] = await started(t);
  voters.push(...['n1', 'n2', 'n3'].map((nodeId) => ({ nodeId, reachable: nodeId !== 'n3' })));
  await pass(cluster, 20);
  assert.deepEqual(list(), ['critical no-spare-manager']);
  voters.length = 1;
  await restart();
  await pass(cluster, 1);
  assert.deepEqual(list(), []);
});

test('node problems: a node of Docker has not joined in a takeover → none, until it has and is lost', async (t) => {
  const [cluster, { list }] = await started(t);
  await cluster.store.update((tx) => putOrigin(tx, 'n1', { digest: 'docker' }));
  await cluster.setNode('n1', { state: NodeStatusState.DOWN });
  await pass(cluster, 30);
  assert.deepEqual(list(), []);
  const description = NodeDescription.create({ hostname: 'n1', level: ownLevel });
  await changeNode(cluster.store, 'n1', { description });
  await pass(cluster, 20);
  assert.deepEqual(list(), ['warning node-down n1']);
});

test('node problems: two disks and a firewall, beside a lost node → the worse disk, and neither follows from the loss', async (t) => {
  const [cluster, { list }] = await started(t);
  const conditions = [
    NodeCondition.create({ type: 'disk-full', refusesTasks: true }),
    NodeCondition.create({ type: 'disk-filling' }),
  ];
  const lacks = ['The firewall chain drops packets'];
  await changeNode(cluster.store, 'n2', {
    description: NodeDescription.create({ conditions, lacks }),
  });
  await cluster.setNode('n1', { state: NodeStatusState.DOWN });
  await pass(cluster, 25);
  assert.deepEqual(list().sort(), [
    'critical disk-full n2',
    'warning network n2',
    'warning node-down n1',
  ]);
});

function peer(id: string) {
  return { nodeId: id, hostname: id, address: '192.0.2.1' };
}

const silences = [silentTunnel(peer('n1'), 4789), silentWireguard(peer('n1'))];

function report(store: Store, lacks: readonly Lack[]): Promise<void> {
  const description = NodeDescription.create({ hostname: 'n2', ...describeLacks(lacks) });
  return changeNode(store, 'n2', { description });
}

test('node problems: a node is lost and returns, and another reports its silence for 40 s more → only the loss', async (t) => {
  const [cluster, { list, begun }] = await started(t);
  await report(cluster.store, silences);
  await pass(cluster, 20);
  await cluster.store.update((tx) => setRestarting(tx, 'n1', 120_000, cluster.clock.now()));
  await pass(cluster, 90);
  await cluster.setNode('n1', { state: NodeStatusState.DOWN });
  await pass(cluster, 90);
  assert.deepEqual(list(), ['warning node-down n1']);
  await cluster.store.update((tx) => registerNode(tx, 'n1', undefined, ''));
  await pass(cluster, 40);
  await report(cluster.store, []);
  await pass(cluster, 60);
  assert.deepEqual([list(), begun.length], [[], 1]);
});

test('node problems: a ready node stays silent → listed, also beside a lost node and while the reporter is down', async (t) => {
  const [cluster, { list }] = await started(t);
  await cluster.addNodes('n3');
  await cluster.setNode('n3', { state: NodeStatusState.DOWN });
  await report(cluster.store, silences);
  await pass(cluster, 110);
  const ofNetwork = openProblems(cluster.store.view).filter(({ kind }) => kind === 'network');
  const causes = ofNetwork.map(({ cause }) => cause).sort();
  assert.match(
    causes.join(),
    /n2 and n1 does not carry VXLAN .*n2 and n1 does not carry WireGuard/,
  );
  await cluster.setNode('n2', { state: NodeStatusState.DOWN });
  await pass(cluster, 20);
  assert.equal(list().filter((line) => line === 'warning network n2').length, silences.length);
});

test('node problems: a certificate that began a year ago has 8 of 90 days left → listed until it is renewed; a damaged one is not', async (t) => {
  const [cluster, { list }] = await started(t);
  const listWith = async (pem: string): Promise<string[]> => {
    const certificate = Certificate.create({ certificate: new Uint8Array(Buffer.from(pem)) });
    await changeNode(cluster.store, 'n1', { certificate });
    await pass(cluster, 25);
    return list();
  };
  const lasting = (days: number): string =>
    serverCertificate(['n1'], cluster.clock.now() + days * dayMs).leaf;
  assert.deepEqual(await listWith(lasting(18)), []);
  assert.deepEqual(await listWith(lasting(8)), ['warning node-certificate n1']);
  assert.deepEqual(await listWith(lasting(365)), []);
  assert.deepEqual(await listWith('no certificate'), []);
});

test('node problems: a promoted node has no vote → listed, until it votes', async (t) => {
  const [cluster, { list, voters }] = await started(t);
  voters.push({ nodeId: 'n1', reachable: true });
  const spec = NodeSpec.create({ desiredRole: NodeRole.MANAGER });
  await changeNode(cluster.store, 'n2', { spec });
  await pass(cluster, 130);
  assert.deepEqual(list(), ['warning promotion-waits n2']);
  voters.push({ nodeId: 'n2', reachable: true });
  await pass(cluster, 120);
  assert.deepEqual(list(), []);
});

test('node problems: a node is refused as too old → listed until it registers, and its task stays', async (t) => {
  const [cluster, { list }] = await started(t);
  const { store } = cluster;
  await cluster.createService('web', { replicas: 1 });
  await pass(cluster, 10);
  const tasks = store.view.task.all();
  const nodeId = tasks[0]?.nodeId ?? '';
  const old = NodeDescription.create({ hostname: nodeId, networkTables: true });
  await store.update((tx) => setRefused(tx, nodeId, old, ''));
  await pass(cluster, 600);
  assert.deepEqual(list(), [`warning node-too-old ${nodeId}`]);
  assert.deepEqual(store.view.task.all(), tasks);
  await store.update((tx) => registerNode(tx, nodeId, { ...old, level: ownLevel }, ''));
  await pass(cluster, 120);
  assert.deepEqual(list(), []);
});

test('node problems: a node gets a route into the block of another → listed; to all of 10/8 → not', async (t) => {
  const [cluster, { list }] = await started(t);
  const route = (network: string): Promise<void> =>
    changeNode(cluster.store, 'n2', {
      description: NodeDescription.create({ hostname: 'n2', hostNetworks: [network] }),
    });
  await changeNode(cluster.store, 'n1', { gatewaySubnet: '10.240.0.0/23' });
  await route('10.0.0.0/8');
  await pass(cluster, 30);
  assert.deepEqual(list(), []);
  await route('10.240.1.0/24');
  await pass(cluster, 30);
  assert.deepEqual(list(), ['warning address-clash n2']);
  const lacks = describeLacks([silentTunnel(peer('n2'), 4789)]);
  await changeNode(cluster.store, 'n1', { description: NodeDescription.create(lacks) });
  await pass(cluster, 70);
  assert.deepEqual(list(), ['warning address-clash n2', '< warning network n1']);
});
