import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeOperation } from '../kernel/describe.ts';
import { difference } from '../sandbox/difference.ts';
import { emptyState } from '../sandbox/state.ts';
import { renderSteps } from '../sandbox/testing/render-steps.ts';
import {
  bridgePart,
  neighboursTable,
  planContainerSide,
  planInterface,
  planNodeRepair,
} from './desired.ts';
import { assignEndpoint } from './endpoints.ts';
import { bridgeSpec, fakeBridges, requestOf, upLink } from './testing/fake-bridges.ts';
import type { BridgeEndpoint, BridgeNetwork } from './types.ts';

async function networkOfTwo(icc: string): Promise<BridgeNetwork> {
  const network = await fakeBridges().create(bridgeSpec('n'));
  const requests = [
    requestOf('a'),
    { ...requestOf('b', '172.18.0.9'), gatewayAddress: '172.17.0.3' },
  ];
  const endpoints = requests.map((request) => assignEndpoint(network, request, []));
  const options = { 'com.docker.network.bridge.enable_icc': icc };
  return { ...network, id: 'f00', options, endpoints };
}

test('bridge: the node has lost the route → restored; nothing is missing → nothing is written', async () => {
  const network = await networkOfTwo('true');
  const route = {
    destination: '172.18.0.0/16',
    device: 'br-f00',
    isAutomatic: true,
  };
  const node = {
    links: [upLink('br-f00')],
    addresses: [{ device: 'br-f00', address: '172.18.0.1/16' }],
    routes: [route],
  };
  assert.deepEqual(planNodeRepair(network, node), { faults: [], steps: [] });
  const { faults, steps } = planNodeRepair(network, { ...node, routes: [] });
  assert.deepEqual(faults, ['missing route 172.18.0.0/16 dev br-f00']);
  assert.match(renderSteps(steps.slice(-1)), /route replace 172.18.0.0\/16 dev br-f00/);
});

test('bridge: without traffic between containers → their ports are isolated before they are up', async () => {
  const state = { ...emptyState, ...bridgePart(await networkOfTwo('false'), 'shoal-') };
  const { add } = difference(emptyState, state, 'sandbox');
  assert.deepEqual(
    add.map(describeOperation).filter((line) => /^link set (node|v-a)/.test(line)),
    [
      'link set node master switch',
      'link set node up',
      'link set v-a master switch',
      'link set v-a type bridge_slave isolated on',
      'link set v-a up',
    ],
  );
});

test('bridge: a port has left the bridge → only that is repaired', async () => {
  const state = { ...emptyState, ...bridgePart(await networkOfTwo('true'), 'shoal-') };
  const links = new Map(state.links).set('v-b', { mtu: 1_500, isUp: true });
  assert.deepEqual(difference({ ...state, links }, state, '').add.map(describeOperation), [
    'link set v-b master switch',
  ]);
});

test('neighbours: containers of a network → meet on the gateway network, unless isolated', async () => {
  const set = neighboursTable([await networkOfTwo('true')]).maps.get('ip_f00');
  assert.deepEqual([...(set?.elements.keys() ?? [])], ['172.17.0.2', '172.17.0.3']);
  assert.equal(neighboursTable([await networkOfTwo('false')]).maps.size, 0);
});

test('interface: kernel settings → only those of the interface itself', () => {
  const plan = (text: string) =>
    planInterface({ driverOptions: { 'com.docker.network.endpoint.sysctls': text } }, 'c', 'eth1');
  assert.equal(
    renderSteps(plan('net.ipv4.conf.IFNAME.log_martians=1')),
    '[c]\nsysctl net.ipv4.conf.eth1.log_martians=1',
  );
  assert.throws(() => plan('kernel.hostname=x'), /want a setting such as/);
});

test('bridge: multicasts that name no interface → to the open network with the highest priority', async () => {
  const network = await networkOfTwo('true');
  const metricOf = (changes: Partial<BridgeEndpoint>, isInternal = false): number => {
    const endpoint = { ...assignEndpoint(network, requestOf('a'), []), ...changes };
    const steps = renderSteps(planContainerSide({ ...network, isInternal }, endpoint, 'c'));
    const [, metric] = /route replace 224.0.0.0\/4 dev \w+ metric (\d+)/.exec(steps) ?? [];
    assert.ok(
      steps.includes(`route replace 255.255.255.255 dev ${endpoint.device} metric ${metric}`),
    );
    return Number(metric);
  };
  const metrics = [
    metricOf({ device: 'eth3', priority: 2 ** 31 }),
    metricOf({ device: 'eth1' }),
    metricOf({ device: 'eth2' }),
    metricOf({ device: 'named' }),
    metricOf({ device: 'eth1', priority: -(2 ** 31) }),
    metricOf({ device: 'eth1', priority: 9 }, true),
  ];
  assert.deepEqual(
    [...new Set(metrics)].sort((one, other) => one - other),
    metrics,
  );
  assert.ok(metrics.every((metric) => metric > 0 && metric < 2 ** 32));
});

test('bridge: taken over from Docker, whose route remains → narrower routes lead to ours', async () => {
  const network = { ...(await networkOfTwo('true')), isTakenOver: true } as const;
  const { faults } = planNodeRepair(network, {
    links: [upLink('br-f00')],
    addresses: [{ device: 'br-f00', address: '172.18.0.1/16' }],
    routes: [{ destination: '172.18.0.0/16', device: 'br-docker', isAutomatic: true }],
  });
  assert.deepEqual(faults, [
    'missing route 172.18.0.0/17 dev br-f00',
    'missing route 172.18.128.0/17 dev br-f00',
  ]);
});
