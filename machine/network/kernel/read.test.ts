import assert from 'node:assert/strict';
import { test } from 'node:test';
import { attribute, concat, nested } from '#lib/linux/netlink-format';
import { routeOf } from './read.ts';

test('routes: one has an MTU of its own → that is read from its metrics', () => {
  // A default route of IPv4 in the main table. RTA_METRICS is 8, and RTAX_MTU is 2.
  const head = Buffer.from([2, 0, 0, 0, 254, 3, 0, 1, 0, 0, 0, 0]);
  const metrics = nested(8, attribute(2, Buffer.from(Uint32Array.of(1_400).buffer)));
  assert.equal(routeOf(concat([head, metrics]), () => 'eth0')?.mtu, 1_400);
  assert.equal(routeOf(head, () => 'eth0')?.mtu, undefined);
});
