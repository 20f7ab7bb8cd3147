/**
 * The nodes' part of a takeover, on simulated hosts. A swarm of Shoal stands in for Docker's: its
 * state and identities are kept, and its nodes leave.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { newUnlockKey } from '#model/cluster/unlock-key';
import { NodeStatus, NodeStatusState, StoreSnapshot } from '#proto/gen/swarm';
import type { TakeoverRequest } from '#services/daemon/api/backend';
import type { Material } from '#services/daemon/node/identity/material';
import { proofMs } from '#services/daemon/node/takeover/port-change';
import { readTakeoverFile } from '#services/daemon/node/takeover/takeover-file';
import type { SimCluster } from './cluster.ts';
import { paths } from './daemon.ts';
import { formSwarm, joinSwarm, joinTokenOf } from './form.ts';
import type { SimHost } from './host.ts';
import { simulate, until } from './story.ts';

const proof = proofMs(undefined, 4);

function managerOf(host: SimHost) {
  return must(host.daemon?.manager, `${host.name} is a manager`);
}

function stateOf(host: SimHost) {
  return must(host.daemon?.swarm?.node, `${host.name} is a node`).state;
}

function fileOf({ disk }: SimHost): ReturnType<typeof readTakeoverFile> {
  return readTakeoverFile(disk.memory.mount(), paths.dataRoot);
}

class Docker {
  readonly store: StoreSnapshot;
  readonly workerToken: string;
  readonly #identities: ReadonlyMap<SimHost, Material>;

  constructor(cluster: SimCluster) {
    const status = NodeStatus.create({ state: NodeStatusState.DOWN });
    const { view } = cluster;
    const nodes = view.node.all().map((node) => ({ ...node, status }));
    const version = Math.max(...nodes.map(({ meta }) => meta?.version?.index ?? 0));
    this.store = StoreSnapshot.create({ version, nodes, clusters: view.cluster.all() });
    this.workerToken = joinTokenOf(cluster, 'worker');
    this.#identities = new Map(
      cluster.hosts.map((host) => [host, must(host.daemon?.swarm?.node, 'it has joined').material]),
    );
  }

  static async form(cluster: SimCluster, managers: number): Promise<Docker> {
    await formSwarm(cluster, managers);
    const docker = new Docker(cluster);
    await leaveAll(cluster);
    return docker;
  }

  identity(host: SimHost): Material {
    return must(this.#identities.get(host), 'every host was a node');
  }

  start(host: SimHost, others: readonly SimHost[] = [], store = this.store): Promise<void> {
    const request = { ...this.#request(host, others), state: StoreSnapshot.encode(store) };
    return host.call((swarm) => swarm.enterTakeover(request));
  }

  join(host: SimHost, through: SimHost, as = host): Promise<void> {
    const request = { ...this.#request(host, [through]), identity: this.identity(as) };
    return host.call((swarm) => swarm.enterTakeover(request));
  }

  #request(host: SimHost, managers: readonly SimHost[]): TakeoverRequest {
    return {
      ...{ listenAddr: ':2378', advertiseAddr: host.address, dataPathAddr: '' },
      ...{ dockerHost: 'unix:///run/docker.sock', dockerRoot: '/var/lib/docker' },
      identity: this.identity(host),
      managers: managers.map(({ address }) => `${address}:2378`),
    };
  }
}

async function leaveAll({ hosts }: SimCluster): Promise<void> {
  for (const host of hosts.toReversed()) {
    if (host.nodeId !== '') await host.call((swarm) => swarm.leave(true));
  }
}

test('takeover: a locked swarm → same ids, no key in the clear, refusals, and a way back', () =>
  simulate(3, async (cluster) => {
    const docker = await Docker.form(cluster, 2);
    const [m1, m2, w1] = cluster.hosts as [SimHost, SimHost, SimHost];
    const clusters = docker.store.clusters.map((one) => ({
      ...one,
      unlockKeys: [newUnlockKey(m1.random)],
      spec: { ...must(one.spec, 'it has one'), encryptionConfig: { autoLockManagers: true } },
    }));
    const nodes = docker.store.nodes.filter(({ id }) => id !== docker.identity(w1).nodeId);
    const inClear = new Set<string>();
    cluster.on('write', ({ name }, _path, bytes) => {
      if (Buffer.from(bytes).includes('PRIVATE KEY')) inClear.add(name);
    });
    await assert.rejects(docker.start(w1), /does not have node \w+ as a manager/);
    await docker.start(m1, [m2], { ...docker.store, clusters, nodes });
    await assert.rejects(docker.start(m2, [m1]), /run "shoal takeover join 192.168.0.1:2378"/);
    await docker.join(m2, m1);
    await docker.join(m2, m1);
    assert.deepEqual([...inClear], []);
    assert.deepEqual(
      managerOf(m1)
        .raft.status()
        .members.map(({ nodeId, learner }) => [nodeId, learner])
        .sort(),
      [m1, m2].map((host) => [docker.identity(host).nodeId, false]).sort(),
    );
    await assert.rejects(docker.join(m2, m1, w1), /shoald is already node/);
    await assert.rejects(docker.join(w1, m1), /run "shoal takeover start" again/);
    assert.equal(await fileOf(w1), undefined);
    assert.equal((await fileOf(m2))?.dockerRoot, '/var/lib/docker');

    await leaveAll(cluster);
    assert.equal(await fileOf(m2), undefined);
    await docker.start(m2, [m1]);
    await docker.join(w1, m2);
    assert.equal(w1.nodeId, docker.identity(w1).nodeId);
  }));

test('take port: three managers, a worker is away → both ports until it knows the new one', () =>
  simulate(4, async (cluster) => {
    const docker = await Docker.form(cluster, 3);
    const [m1, m2, m3, w1] = cluster.hosts as [SimHost, SimHost, SimHost, SimHost];
    const managers = [m1, m2, m3];
    await docker.start(m1);
    for (const host of [m2, m3, w1]) await docker.join(host, m1);
    w1.powerCut();
    const { term } = managerOf(m1).raft.status();
    await Promise.all(managers.map((host) => host.call((swarm) => swarm.takePort(2377))));
    await m2.call((swarm) => swarm.takePort(2377));
    const expected = managers.map(({ address }) => `${address}:2377`);
    const { members, term: termAfter } = managerOf(m1).raft.status();
    assert.deepEqual([members.map(({ address }) => address).sort(), termAfter], [expected, term]);

    for (const host of managers) host.powerCut();
    for (const host of managers) host.start();
    await cluster.sleep(proof + 5_000);
    assert.deepEqual(
      managers.map((host) => stateOf(host).formerPort),
      [2378, 2378, 2378],
    );
    w1.start();
    await until(cluster, () => managers.every((host) => stateOf(host).formerPort === undefined));
    assert.deepEqual(
      stateOf(w1)
        .managers.map(({ addr }) => addr)
        .sort(),
      expected,
    );
    await w1.call((swarm) => swarm.takePort(2377));
    assert.equal(stateOf(w1).advertiseAddr, `${w1.address}:2377`);

    await w1.call((swarm) => swarm.leave(false));
    await assert.rejects(docker.join(w1, m1), /192.168.0.1:2378: cannot reach/);
    await joinSwarm(w1, docker.workerToken, m1);
  }));
