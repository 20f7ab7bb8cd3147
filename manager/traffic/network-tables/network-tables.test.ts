import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { must } from '#lib/assert';
import { settle } from '#lib/testing/fake-clock';
import { EndpointState } from '#proto/gen/shoal';
import {
  Cluster,
  Driver,
  Endpoint,
  IPAMConfig,
  IPAMOptions,
  NodeStatusState,
  PortConfig,
  TaskState,
} from '#proto/gen/swarm';
import { openAgent, stateOf, withCluster } from './testing/small-cluster.ts';
import { FakeAgent, TablesBench } from './testing/tables-bench.ts';

const { ENDPOINT_STARTING, ENDPOINT_READY, ENDPOINT_DRAINING } = EndpointState;
const { STARTING, RUNNING, SHUTDOWN, FAILED } = TaskState;

describe('network tables: content', () => {
  it('node with a task → its network and the gateway network; without → only the latter', async () => {
    await withCluster(async (bench) => {
      const first = await openAgent(bench, 'n1');
      const third = await openAgent(bench, 'n3');
      assert.deepEqual([...first.tables.keys()].sort(), ['a', 'gw']);
      assert.deepEqual([...third.tables.keys()], ['gw']);
      const table = must(first.tables.get('a'), 'it was sent');
      assert.deepEqual([table.vni, table.mtu, table.subnets], [4097, 1450, ['10.0.1.0/24']]);
      assert.deepEqual(
        table.nodes.map((node) => [node.nodeId, node.address, node.number, node.gatewaySubnet]),
        [
          ['n1', '10.77.0.1', 1, ''],
          ['n2', '10.77.0.2', 2, ''],
        ],
      );
      assert.deepEqual(table.endpoints[0]?.addresses, ['10.0.1.3']);
      assert.deepEqual(table.endpoints[0]?.names, ['web.1.t1']);
      const service = table.services[0];
      assert.deepEqual([service?.virtualIps, service?.aliases], [['10.0.1.2'], ['alias']]);
      assert.equal(third.tables.get('gw')?.nodes[2]?.gatewaySubnet, '10.240.6.0/23');
    });
  });

  it('macvlan network → table without VNI and virtual addresses, tasks drain as usual', async () => {
    await withCluster(async (bench) => {
      const driverConfig = Driver.create({ name: 'macvlan', options: { parent: 'eth0' } });
      await bench.addNetwork('lan', 0, { driverConfig });
      await bench.addService('db', ['lan']);
      await bench.addTask('d1', 'db', 'n1', '10.0.1.70');
      await bench.addTask('d2', 'db', 'n2', '10.0.1.71');
      const first = await openAgent(bench, 'n1');
      const second = await openAgent(bench, 'n2');
      const table = must(first.tables.get('lan'), 'it was sent');
      assert.deepEqual([table.lan, table.vni, table.mtu, table.gateway], [true, 0, 0, false]);
      assert.deepEqual(first.tables.get('a')?.lan, false);
      assert.deepEqual(
        table.endpoints.map(({ addresses, names }) => [addresses, names]),
        [
          [['10.0.1.70'], ['db.1.d1']],
          [['10.0.1.71'], ['db.1.d2']],
        ],
      );
      assert.deepEqual(
        table.services.map(({ name, virtualIps, aliases }) => [name, virtualIps, aliases]),
        [['db', [], ['alias']]],
      );
      await bench.setTask('d1', { state: RUNNING });
      await bench.setTask('d1', { desired: SHUTDOWN });
      await first.applyAll();
      assert.ok(!first.drained.has('d1'));
      await second.applyAll();
      assert.ok(first.drained.has('d1'));
    });
  });

  it('macvlan network with a requested MTU → that MTU', async () => {
    await withCluster(async (bench) => {
      const options = { parent: 'eth0', 'com.docker.network.driver.mtu': '9000' };
      const driverConfig = Driver.create({ name: 'macvlan', options });
      await bench.addNetwork('lan', 0, { driverConfig });
      await bench.addService('db', ['lan']);
      await bench.addTask('d1', 'db', 'n1', '10.0.1.70');
      assert.equal((await openAgent(bench, 'n1')).tables.get('lan')?.mtu, 9000);
    });
  });

  it('subnet in another spelling → canonical form', async () => {
    await withCluster(async (bench) => {
      await bench.store.update((tx) => {
        const network = must(tx.network.get('a'), 'created by the test');
        const subnets = ['10.0.1.0/24', '2001:DB8:0:0:0::/64'];
        const configs = subnets.map((subnet) => IPAMConfig.create({ subnet }));
        tx.update('network', { ...network, ipam: IPAMOptions.create({ configs }) });
      });
      const first = await openAgent(bench, 'n1');
      assert.deepEqual(first.tables.get('a')?.subnets, ['10.0.1.0/24', '2001:db8::/64']);
    });
  });

  it('node connects with a new key → other nodes get the key', async () => {
    await withCluster(async (bench) => {
      const first = await openAgent(bench, 'n1');
      const keys = () => first.tables.get('gw')?.nodes.map((node) => node.wireguardKey);
      assert.deepEqual(keys(), ['key-n1', '', '']);
      const second = await openAgent(bench, 'n2');
      assert.deepEqual(keys(), ['key-n1', 'key-n2', '']);
      await second.close();
      await second.open({ wireguardKey: 'another', underlayMtu: 1500 });
      assert.deepEqual(keys(), ['key-n1', 'another', '']);
    });
  });

  it('node reports the key of another node → ignored until that node has a new one', async () => {
    await withCluster(async (bench) => {
      const first = await openAgent(bench, 'n1');
      const second = await openAgent(bench, 'n2');
      const keys = () => first.tables.get('gw')?.nodes.map((node) => node.wireguardKey);
      await second.close();
      await second.open({ wireguardKey: 'key-n1', underlayMtu: 1500 });
      assert.deepEqual(keys(), ['key-n1', '', '']);
      await first.close();
      await first.open({ wireguardKey: 'new', underlayMtu: 1500 });
      await second.close();
      await second.open({ wireguardKey: 'key-n1', underlayMtu: 1500 });
      assert.deepEqual(keys(), ['new', 'key-n1', '']);
    });
  });

  it('task starts, runs, is stopped, ends → starting, ready, draining, removed', async () => {
    await withCluster(async (bench) => {
      const second = await openAgent(bench, 'n2');
      assert.equal(stateOf(second, 'a', 't1'), ENDPOINT_STARTING);
      const hasStarted = () =>
        second.tables.get('a')?.endpoints.find(({ taskId }) => taskId === 't1')?.started;
      assert.equal(hasStarted(), false);
      await bench.setTask('t1', { state: STARTING });
      assert.equal(stateOf(second, 'a', 't1'), ENDPOINT_STARTING);
      assert.equal(hasStarted(), true);
      await bench.setTask('t1', { state: RUNNING });
      assert.equal(stateOf(second, 'a', 't1'), ENDPOINT_READY);
      await bench.setTask('t1', { desired: SHUTDOWN });
      assert.equal(stateOf(second, 'a', 't1'), ENDPOINT_DRAINING);
      await bench.setTask('t1', { state: SHUTDOWN });
      assert.equal(stateOf(second, 'a', 't1'), undefined);
      assert.deepEqual(
        second.tables.get('a')?.nodes.map(({ nodeId }) => nodeId),
        ['n2'],
      );
      assert.equal(second.messages.slice(1).flatMap(({ tables }) => tables).length, 0);
      assert.equal(second.error, undefined);
    });
  });

  it('first task starts on a node, last one ends → table sent, then removed', async () => {
    await withCluster(async (bench) => {
      const third = await openAgent(bench, 'n3');
      await bench.addTask('t3', 'web', 'n3', '10.0.1.5');
      assert.equal(third.tables.get('a')?.endpoints.length, 3);
      await bench.setTask('t3', { state: FAILED });
      assert.equal(third.tables.get('a'), undefined);
      assert.ok(third.messages.some(({ gone }) => gone.includes('a')));
    });
  });

  it('last task ends while the node is disconnected → table removed when it reconnects', async () => {
    await withCluster(async (bench) => {
      const first = await openAgent(bench, 'n1');
      assert.equal(first.tables.has('a'), true);
      await first.close();
      await bench.setTask('t1', { state: FAILED });
      await bench.newLeader();
      await first.open();
      assert.deepEqual([...first.tables.keys()], ['gw']);
    });
  });

  it('node goes down and comes back → its backends drain meanwhile, its node row stays', async () => {
    await withCluster(async (bench) => {
      const second = await openAgent(bench, 'n2');
      await bench.setTask('t1', { state: RUNNING });
      assert.equal(stateOf(second, 'a', 't1'), ENDPOINT_READY);
      await bench.setNodeState('n1', NodeStatusState.DOWN);
      assert.equal(stateOf(second, 'a', 't1'), ENDPOINT_DRAINING);
      assert.equal(second.tables.get('gw')?.nodes.length, 3);
      assert.equal(second.tables.get('a')?.nodes.length, 2);
      await bench.setNodeState('n1', NodeStatusState.READY);
      assert.equal(stateOf(second, 'a', 't1'), ENDPOINT_READY);
      assert.equal(second.tables.get('a')?.nodes.length, 2);
    });
  });

  it('node gets its number after its tasks → added to the tables of their networks', async () => {
    await withCluster(async (bench) => {
      await bench.addNode('n4', 0);
      await bench.addTask('t4', 'web', 'n4', '10.0.1.5');
      const fourth = await openAgent(bench, 'n4');
      assert.equal(fourth.tables.has('a'), false);
      await bench.store.update((tx) => {
        tx.update('node', { ...must(tx.node.get('n4'), 'created by the test'), number: 4 });
      });
      await settle();
      const nodes = fourth.tables.get('a')?.nodes ?? [];
      assert.deepEqual(nodes.map(({ number }) => number).sort(), [1, 2, 4]);
    });
  });

  it('several commits in one loop turn → one message, one version', async () => {
    await withCluster(async (bench) => {
      const second = await openAgent(bench, 'n2');
      const before = second.messages.length;
      await Promise.all([
        bench.setTask('t1', { state: RUNNING }),
        bench.setTask('t2', { state: RUNNING }),
      ]);
      assert.ok(second.messages.length - before <= 2);
      assert.equal(stateOf(second, 'a', 't1'), ENDPOINT_READY);
      assert.equal(stateOf(second, 'a', 't2'), ENDPOINT_READY);
    });
  });

  it('one change → all streams share the object', async () => {
    await withCluster(async (bench) => {
      const [first, second] = [await openAgent(bench, 'n1'), await openAgent(bench, 'n2')];
      await bench.setTask('t1', { state: RUNNING });
      const change = first.messages.at(-1)?.changes[0];
      assert.ok(change !== undefined);
      assert.equal(second.messages.at(-1)?.changes[0], change);
    });
  });

  it('MTU of a link or network changes → whole table sent again', async () => {
    await withCluster(async (bench) => {
      const first = await openAgent(bench, 'n1');
      const second = new FakeAgent(bench, 'n2');
      await second.open({ underlayMtu: 1400 });
      assert.equal(first.tables.get('a')?.mtu, 1350);
      assert.equal(
        first.messages.at(-1)?.tables.some(({ networkId }) => networkId === 'a'),
        true,
      );
      const options = { encrypted: '', 'com.docker.network.driver.mtu': '1200' };
      const driverConfig = Driver.create({ name: 'overlay', options });
      await bench.store.update((tx) => {
        const network = must(tx.network.get('a'), 'created by the test');
        const spec = must(network.spec, 'created by the test');
        tx.update('network', { ...network, spec: { ...spec, driverConfig } });
      });
      await settle();
      assert.deepEqual(
        [first.tables.get('a')?.mtu, first.tables.get('a')?.encrypted],
        [1200, true],
      );
    });
  });
});

describe('network tables: the gateway network', () => {
  it('published ports and reported addresses → in the gateway table of all nodes', async () => {
    await withCluster(async (bench) => {
      const third = await openAgent(bench, 'n3');
      await bench.addService('shop', [], 8080);
      await bench.addTask('t9', 'shop', 'n1', '');
      const table = () => must(third.tables.get('gw'), 'every node has it');
      assert.deepEqual(table().services[0]?.ports, [
        { protocol: 6, published: 8080, target: 80, hostIp: '192.0.2.9' },
      ]);
      assert.deepEqual(table().endpoints[0]?.addresses, []);
      await bench.report('n1', { gatewayAddresses: { t9: '10.240.2.9' } });
      assert.deepEqual(table().endpoints[0]?.addresses, ['10.240.2.9']);
    });
  });

  it('node reports its task as unhealthy → starting in all its tables, until it is healthy', async () => {
    await withCluster(async (bench) => {
      await bench.addService('shop', ['a'], 8080);
      await bench.addTask('t9', 'shop', 'n1', '10.0.1.9');
      await bench.setTask('t9', { state: RUNNING });
      const first = await openAgent(bench, 'n1');
      const states = () => [stateOf(first, 'a', 't9'), stateOf(first, 'gw', 't9')];
      assert.deepEqual(states(), [ENDPOINT_READY, ENDPOINT_READY]);
      await bench.report('n2', { unhealthyTasks: ['t9', 'unknown'] });
      assert.deepEqual(states(), [ENDPOINT_READY, ENDPOINT_READY], 'not the task of that node');
      await bench.report('n1', { unhealthyTasks: ['t9'] });
      assert.deepEqual(states(), [ENDPOINT_STARTING, ENDPOINT_STARTING]);
      await bench.report('n1', {});
      assert.deepEqual(states(), [ENDPOINT_READY, ENDPOINT_READY]);
    });
  });

  it('service changes its ports → its old tasks keep theirs', async () => {
    await withCluster(async (bench) => {
      await bench.addService('shop', [], 8080);
      await bench.addTask('t5', 'shop', 'n3', '');
      const first = await openAgent(bench, 'n1');
      await bench.store.update((tx) => {
        const service = must(tx.service.get('shop'), 'created by the test');
        const ports = [PortConfig.create({ publishedPort: 8080, targetPort: 8000 })];
        tx.update('service', { ...service, endpoint: Endpoint.create({ ports }) });
      });
      await settle();
      const { endpoints = [], services = [] } = first.tables.get('gw') ?? {};
      assert.deepEqual(
        [services, endpoints].map(([row]) => row?.ports.map(({ target }) => target)),
        [[8000], [80]],
      );
    });
  });

  it('node gains and loses IPv6 → IPv6 addresses of its endpoints added and removed', async () => {
    await withCluster(async (bench) => {
      const third = await openAgent(bench, 'n3');
      await bench.addService('shop', [], 8080);
      await bench.addTask('t9', 'shop', 'n1', '');
      await bench.report('n1', { gatewayAddresses: { t9: '10.240.2.9' } });
      const addresses = () => third.tables.get('gw')?.endpoints[0]?.addresses;
      assert.deepEqual(addresses(), ['10.240.2.9']);
      await bench.describeNode('n1', { gatewayIpv6: true });
      assert.deepEqual(addresses(), ['10.240.2.9', 'fd73:686f:616c::af0:209']);
      await bench.describeNode('n1', { gatewayIpv6: false });
      assert.deepEqual(addresses(), ['10.240.2.9']);
    });
  });

  it('data path address → used as the node’s tunnel address if valid', async () => {
    await withCluster(async (bench) => {
      const third = await openAgent(bench, 'n3');
      const address = () =>
        third.tables.get('gw')?.nodes.find(({ nodeId }) => nodeId === 'n1')?.address;
      await bench.describeNode('n1', { dataPathAddress: '192.0.2.1' });
      assert.equal(address(), '192.0.2.1');
      await bench.describeNode('n1', { dataPathAddress: '2001:db8::1' });
      assert.equal(address(), '2001:db8::1');
      await bench.describeNode('n1', { dataPathAddress: '192.0.2.1 self\nlink delete eth0' });
      assert.equal(address(), '10.77.0.1');
    });
  });

  it('data path port of the cluster → in every table', async () => {
    const bench = new TablesBench();
    await bench.store.update((tx) =>
      tx.create('cluster', Cluster.create({ id: 'c', vxlanudpport: 5789 })),
    );
    await bench.addNode('n1', 1);
    await bench.addNetwork('gw', 4096, { ingress: true });
    bench.lead();
    try {
      const first = await openAgent(bench, 'n1');
      assert.equal(first.tables.get('gw')?.tunnelPort, 5789);
    } finally {
      await bench.stop();
    }
  });

  it('reported address outside the node’s block, or for another node’s task → ignored', async () => {
    await withCluster(async (bench) => {
      await bench.addService('shop', [], 8080);
      await bench.addTask('t9', 'shop', 'n1', '');
      const third = await openAgent(bench, 'n3');
      await bench.report('n1', { gatewayAddresses: { t9: '10.240.4.9' } });
      await bench.report('n2', { gatewayAddresses: { t9: '10.240.4.9' } });
      assert.deepEqual(third.tables.get('gw')?.endpoints[0]?.addresses, []);
    });
  });
});

describe('network tables: leader changes and callers', () => {
  it('leader changes without a commit → streams end, versions still increase', async () => {
    await withCluster(async (bench) => {
      const first = await openAgent(bench, 'n1');
      await bench.setTask('t1', { state: RUNNING });
      const before = must(first.tables.get('a'), 'it was sent').version;
      await bench.newLeader();
      await settle();
      assert.match(String(first.error), /no longer leads/);
      await first.open();
      assert.ok(must(first.tables.get('a'), 'it was sent').version > before);
      assert.equal(stateOf(first, 'a', 't1'), ENDPOINT_READY);
    });
  });

  it('unknown node → refused; second stream of a node → ends the first', async () => {
    await withCluster(async (bench) => {
      const stranger = new FakeAgent(bench, 'unknown');
      await stranger.open();
      assert.match(String(stranger.error), /not part of this swarm/);
      await assert.rejects(bench.report('unknown', {}), { code: 'not_found' });
      const first = await openAgent(bench, 'n1');
      const again = await openAgent(bench, 'n1');
      assert.match(String(first.error), /opened another stream/);
      assert.equal(again.error, undefined);
    });
  });

  it('node removed → its stream ends', async () => {
    await withCluster(async (bench) => {
      const third = await openAgent(bench, 'n3');
      await bench.store.update((tx) => tx.remove('node', 'n3'));
      await settle();
      assert.match(String(third.error), /n3 was removed from the swarm/);
    });
  });
});
