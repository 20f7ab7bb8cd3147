import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { formatIp, ipBlockHas } from '#lib/ip/ip-block';
import { hostNetworksMax } from '#model/base/limits';
import { ipv4Blocks } from '#model/network/gateway-range';
import type { ObservedRoute } from '../kernel/objects.ts';
import { hostNetworksOf } from './host-networks.ts';

function route(destination: string, more: Partial<ObservedRoute> = {}): ObservedRoute {
  return { destination, device: 'eth0', isAutomatic: false, ...more };
}

test('host networks: addresses, routes, routers and name servers → all but defaults and ours', () => {
  const addresses = [
    { device: 'lo', address: '127.0.0.1/8' },
    { device: 'eth0', address: '10.1.2.3/24' },
    { device: 'eth0', address: 'fd00::3/64' },
    { device: 'docker0', address: '172.17.0.1/16' },
    { device: 'up0', address: '172.18.0.1/32' },
  ];
  const routes = [
    route('default', { via: '10.9.0.1' }),
    ...['0.0.0.0/1', '128.0.0.0/1', '169.254.169.254', '10.0.0.0/8'].map((one) => route(one)),
    route('100.70.0.5', { table: 52 }),
    route('10.1.2.3', { type: 'local', table: 255 }),
    route('192.168.0.0/16', { type: 'unreachable' }),
    route('10.240.0.0/23', { device: 'up0' }),
    route('10.240.2.0/23', { device: 'shoal-wg' }),
  ];
  assert.deepEqual(
    hostNetworksOf({ addresses, routes }, ['127.0.0.53', '10.240.9.9', 'fe80::1%eth0', '']),
    [
      ...['10.0.0.0/8', '10.1.2.0/24', '10.240.9.9/32', '10.9.0.1/32'],
      ...['100.70.0.5/32', '172.17.0.0/16'],
    ],
  );
});

test('host networks: any number of routes → a short list that covers the private ones', async () => {
  const values = fc.array(fc.integer({ min: 9 * 2 ** 24, max: 11 * 2 ** 24 - 1 }), {
    maxLength: 600,
    size: 'max',
  });
  const property = fc.property(values, (numbers) => {
    const ips = numbers.map((value) => ({ family: 4, value: BigInt(value) }) as const);
    const routes = ips.map((ip) => route(formatIp(ip)));
    const blocks = ipv4Blocks(hostNetworksOf({ addresses: [], routes }, []));
    assert.ok(blocks.length <= hostNetworksMax);
    for (const ip of ips.filter((one) => formatIp(one).startsWith('10.')))
      assert.ok(blocks.some((block) => ipBlockHas(block, ip)));
  });
  await fc.assert(property, { seed: 1, numRuns: 20 });
});
