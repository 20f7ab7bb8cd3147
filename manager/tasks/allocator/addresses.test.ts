import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { observedState } from '#model/base/task-state';
import {
  EndpointSpec,
  EndpointSpecResolutionMode,
  IPAMConfig,
  NetworkAttachmentConfig,
  PortConfig,
  PortConfigPublishMode,
  Task,
  TaskSpec,
  TaskState,
} from '#proto/gen/swarm';
import { addressQuarantineMs } from './limits.ts';
import { describeAddressHistories } from './testing/address-histories.ts';
import { type AllocatorBench, lan, withBench } from './testing/allocator-bench.ts';

const small = { pools: [IPAMConfig.create({ subnet: '10.9.0.0/29' })] };

function vips(bench: AllocatorBench, id: string): string[] {
  return (bench.service(id).endpoint?.virtualIps ?? []).map(
    ({ networkId, addr }) => `${networkId} ${addr}`,
  );
}

function publish(...ports: Partial<PortConfig>[]): EndpointSpec {
  return EndpointSpec.create({ ports: ports.map((port) => PortConfig.create(port)) });
}

describe('addresses', () => {
  it('service with tasks → one address each, tasks get a copy of the network', async () => {
    await withBench(async (bench) => {
      await bench.addNetwork('a');
      await bench.addService('web', { networks: ['a'] });
      const [first = '', second = ''] = await bench.addTasks('web', 2);
      assert.deepEqual(vips(bench, 'web'), ['a 10.0.0.2/24']);
      const task = bench.task(first);
      assert.equal(observedState(task), TaskState.PENDING);
      assert.deepEqual(task.networks[0]?.addresses, ['10.0.0.3/24']);
      assert.deepEqual(task.networks[0]?.aliases, ['web-alias']);
      assert.deepEqual(task.networks[0]?.network, bench.store.view.network.get('a'));
      assert.deepEqual(task.endpoint, bench.service('web').endpoint);
      assert.deepEqual(bench.addresses(second), ['10.0.0.4']);
    });
  });

  it('two networks, one with IPv6 → one address per network and family', async () => {
    await withBench(async (bench) => {
      await bench.addNetwork('a');
      await bench.addNetwork('b', { ipv6: true });
      await bench.addService('web', { networks: ['a', 'b'] });
      const [id = ''] = await bench.addTasks('web');
      assert.equal(bench.service('web').endpoint?.virtualIps.length, 3);
      const [first, second, third] = bench.addresses(id);
      assert.deepEqual([first, second], ['10.0.0.3', '10.0.1.3']);
      assert.match(third ?? '', /^fd.*::3$/);
    });
  });

  it('endpoint mode changes to dnsrr → the virtual address is released', async () => {
    await withBench(async (bench) => {
      const endpoint = EndpointSpec.create({ mode: EndpointSpecResolutionMode.DNSRR });
      await bench.addNetwork('a');
      await bench.addService('web', { networks: ['a'] });
      assert.equal(vips(bench, 'web').length, 1);
      await bench.updateService('web', { networks: ['a'], endpoint });
      assert.deepEqual(vips(bench, 'web'), []);
      const [id = ''] = await bench.addTasks('web');
      assert.equal(bench.addresses(id).length, 1);
    });
  });

  it('network host → attached without addresses', async () => {
    await withBench(async (bench) => {
      const host = bench.store.view.network.where('name', 'host')[0]?.id ?? '';
      await bench.addService('web', { networks: [host] });
      const [id = ''] = await bench.addTasks('web');
      assert.equal(observedState(bench.task(id)), TaskState.PENDING);
      assert.equal(bench.task(id).networks[0]?.network?.id, host);
      assert.deepEqual(bench.addresses(id), []);
      assert.equal(bench.service('web').endpoint, undefined);
    });
  });

  it('range, gateway and reserved addresses configured → respected', async () => {
    await withBench(async (bench) => {
      const pool = IPAMConfig.create({
        subnet: '10.9.0.0/24',
        range: '10.9.0.128/29',
        gateway: '10.9.0.129',
        reserved: { printer: '10.9.0.130' },
      });
      await bench.addNetwork('a', { pools: [pool] });
      await bench.addService('web', { networks: ['a'] });
      const ids = await bench.addTasks('web', 10);
      const given = ids.flatMap((id) => bench.addresses(id));
      assert.deepEqual(vips(bench, 'web'), ['a 10.9.0.128/24']);
      assert.deepEqual(
        given,
        [131, 132, 133, 134, 135].map((last) => `10.9.0.${last}`),
      );
      const last = bench.task(ids.at(-1) ?? '');
      assert.match(
        last.status?.err ?? '',
        /^network a \(10\.9\.0\.0\/24\) has no free address: all 6/,
      );
    });
  });

  it('addresses exhausted → tasks wait until a released one leaves quarantine', async () => {
    await withBench(async (bench) => {
      await bench.addNetwork('a', small);
      await bench.addService('web', { networks: ['a'] });
      const ids = await bench.addTasks('web', 5);
      const late = ids.at(-1) ?? '';
      assert.equal(observedState(bench.task(late)), TaskState.NEW);
      assert.match(bench.task(late).status?.err ?? '', /all 5 are in use; remove tasks/);
      const freed = bench.addresses(ids[0] ?? '');
      await bench.setState(ids[0] ?? '', TaskState.FAILED);
      assert.match(bench.task(late).status?.err ?? '', /stay reserved for 30 s$/);
      await bench.clock.advanceAsync(addressQuarantineMs - 1_000);
      assert.equal(observedState(bench.task(late)), TaskState.NEW);
      await bench.clock.advanceAsync(2_000);
      assert.equal(observedState(bench.task(late)), TaskState.PENDING);
      assert.deepEqual(bench.addresses(late), freed);
      assert.equal(bench.task(late).status?.err, '');
    });
  });

  it('IPv6 address requested in another spelling → allocated in canonical form', async () => {
    await withBench(async (bench) => {
      const subnet = IPAMConfig.create({ subnet: 'fd00::/64' });
      await bench.addNetwork('a', { ipv6: true, pools: [subnet] });
      const networks = [
        NetworkAttachmentConfig.create({ target: 'a', addresses: ['FD00:0::0007'] }),
      ];
      const desiredState = TaskState.RUNNING;
      const spec = TaskSpec.create({ networks });
      await bench.store.update((tx) =>
        tx.create('task', Task.create({ id: 'byHand', spec, desiredState })),
      );
      await bench.settle();
      assert.equal(bench.addresses('byHand')[0], 'fd00::7');
      const again = Task.create({ id: 'again', spec, desiredState });
      await bench.setState('byHand', TaskState.FAILED);
      await bench.store.update((tx) => tx.create('task', again));
      await bench.settle();
      assert.match(
        bench.task('again').status?.err ?? '',
        /no free address FD00:0::0007: it is in use/,
      );
    });
  });

  it('service waits for one of its networks → holds no addresses in the others', async () => {
    await withBench(async (bench) => {
      await bench.addNetwork('a', small);
      await bench.addNetwork('b');
      await bench.addService('web', { networks: ['a', 'gone'] });
      // The allocator tries again every minute.
      await bench.clock.advanceAsync(10 * 60_000);
      assert.deepEqual(vips(bench, 'web'), []);
      await bench.addService('other', { networks: ['a'] });
      assert.equal(vips(bench, 'other').length, 1);
      await bench.updateService('web', { networks: ['a', 'b'] });
      assert.equal(vips(bench, 'web').length, 2);
    });
  });

  it('task waits for one of its networks → holds no addresses in the others', async () => {
    await withBench(async (bench) => {
      await bench.addNetwork('a', small);
      const mode = EndpointSpecResolutionMode.DNSRR;
      await bench.addService('web', {
        networks: ['a', 'gone'],
        endpoint: EndpointSpec.create({ mode }),
      });
      await bench.addTasks('web');
      await bench.clock.advanceAsync(10 * 60_000);
      await bench.addService('other', { networks: ['a'] });
      assert.equal(vips(bench, 'other').length, 1);
    });
  });

  it('service moves to another network → old address kept until its old tasks have stopped', async () => {
    await withBench(async (bench) => {
      await bench.addNetwork('a');
      await bench.addNetwork('b');
      await bench.addService('web', { networks: ['a'] });
      const [old = ''] = await bench.addTasks('web');
      await bench.updateService('web', { networks: ['b'] });
      const [next = ''] = await bench.addTasks('web');
      assert.deepEqual(vips(bench, 'web'), ['a 10.0.0.2/24', 'b 10.0.1.2/24']);
      assert.deepEqual(bench.addresses(next), ['10.0.1.3']);
      await bench.setState(old, TaskState.SHUTDOWN);
      assert.deepEqual(vips(bench, 'web'), ['b 10.0.1.2/24']);
    });
  });
});

describe('addresses on a LAN', () => {
  it('service with tasks → one free address per task, no virtual address', async () => {
    await withBench(async (bench) => {
      await bench.addNode('m1', '::ffff:10.9.0.2');
      await bench.addNode('w1', '192.0.2.7', '10.9.0.5');
      await bench.addNetwork('a', lan);
      await bench.addService('web', { networks: ['a'], endpoint: EndpointSpec.create({}) });
      // Tasks are allocated in the order of their ids.
      const ids = (await bench.addTasks('web', 11)).sort();
      assert.deepEqual(vips(bench, 'web'), []);
      const lasts = [3, 6, 7, 8, 9, 10, 11, 12, 13, 14];
      assert.deepEqual(
        ids.flatMap((id) => bench.addresses(id)),
        lasts.map((last) => `10.9.0.${last}`),
      );
      assert.deepEqual(bench.task(ids[0] ?? '').networks[0]?.addresses, ['10.9.0.3/28']);
      assert.match(
        bench.task(ids.at(-1) ?? '').status?.err ?? '',
        /^network a \(10\.9\.0\.0\/28\) has no free address: all 12 are in use or belong to nodes;/,
      );
    });
  });

  it('node joins later → its address is no longer allocated', async () => {
    await withBench(async (bench) => {
      await bench.addNetwork('a', lan);
      await bench.addService('web', { networks: ['a'] });
      const [first = ''] = await bench.addTasks('web');
      await bench.addNode('w1', '10.9.0.3');
      const [second = ''] = await bench.addTasks('web');
      assert.deepEqual(bench.addresses(first), ['10.9.0.2']);
      assert.deepEqual(bench.addresses(second), ['10.9.0.5']);
    });
  });

  it('network removed and created again → released addresses stay in quarantine', async () => {
    await withBench(async (bench) => {
      const pools = [IPAMConfig.create({ subnet: '10.9.0.0/29', range: '10.9.0.4/31' })];
      await bench.addNetwork('a', { ...lan, pools });
      await bench.addService('web', { networks: ['a'] });
      const ids = await bench.addTasks('web', 2);
      for (const id of ids) await bench.setState(id, TaskState.SHUTDOWN);
      for (const id of ids) await bench.remove('task', id);
      await bench.remove('service', 'web');
      await bench.remove('network', 'a');
      await bench.addNetwork('b', { ...lan, pools });
      await bench.addService('next', { networks: ['b'] });
      const [id = ''] = await bench.addTasks('next');
      assert.match(bench.task(id).status?.err ?? '', /stay reserved for 30 s$/);
      await bench.clock.advanceAsync(addressQuarantineMs);
      assert.deepEqual(bench.addresses(id), ['10.9.0.4']);
    });
  });

  it('service on a LAN and an overlay → virtual address only on the overlay', async () => {
    await withBench(async (bench) => {
      await bench.addNetwork('a', lan);
      await bench.addNetwork('b');
      await bench.addService('web', { networks: ['a', 'b'] });
      const [id = ''] = await bench.addTasks('web');
      assert.deepEqual(vips(bench, 'web'), ['b 10.0.0.2/24']);
      assert.deepEqual(bench.addresses(id), ['10.9.0.2', '10.0.0.3']);
    });
  });
});

describe('published ports', () => {
  const portsOf = (bench: AllocatorBench, id: string): number[] =>
    (bench.service(id).endpoint?.ports ?? []).map(({ publishedPort }) => publishedPort);

  it('no number requested → chosen from 30000 up, kept by updates', async () => {
    await withBench(async (bench) => {
      await bench.addService('a', { endpoint: publish({ targetPort: 80 }) });
      await bench.addService('b', { endpoint: publish({ targetPort: 80 }, { targetPort: 81 }) });
      assert.deepEqual(portsOf(bench, 'a'), [30_000]);
      assert.deepEqual(portsOf(bench, 'b'), [30_001, 30_002]);
      await bench.remove('service', 'a');
      await bench.updateService('b', { endpoint: publish({ targetPort: 81 }, { targetPort: 82 }) });
      assert.deepEqual(portsOf(bench, 'b'), [30_002, 30_000]);
    });
  });

  it('requested number taken → tasks wait with the reason until it is free', async () => {
    await withBench(async (bench) => {
      const endpoint = publish({ targetPort: 80, publishedPort: 8080 });
      await bench.addService('a', { endpoint });
      await bench.addService('b', { endpoint });
      const [id = ''] = await bench.addTasks('b');
      assert.equal(
        bench.task(id).status?.err,
        'port 8080/tcp is already published by service a: choose another one',
      );
      await bench.remove('service', 'a');
      assert.deepEqual(portsOf(bench, 'b'), [8080]);
      assert.equal(observedState(bench.task(id)), TaskState.PENDING);
    });
  });

  it('host mode → as requested, also by two services', async () => {
    await withBench(async (bench) => {
      const { HOST } = PortConfigPublishMode;
      const endpoint = publish({ targetPort: 80, publishedPort: 8080, publishMode: HOST });
      await bench.addService('a', { endpoint });
      await bench.addService('b', { endpoint });
      assert.deepEqual([portsOf(bench, 'a'), portsOf(bench, 'b')], [[8080], [8080]]);
    });
  });

  it('host mode, service removed → its port can be published on all nodes', async () => {
    await withBench(async (bench) => {
      const port = { targetPort: 80, publishedPort: 8080 };
      const { HOST } = PortConfigPublishMode;
      await bench.addService('a', { endpoint: publish({ ...port, publishMode: HOST }) });
      await bench.remove('service', 'a');
      await bench.addService('b', { endpoint: publish(port) });
      assert.deepEqual(portsOf(bench, 'b'), [8080]);
    });
  });
});

describeAddressHistories({ seed: 1, numRuns: 5 });
