import assert from 'node:assert/strict';
import { test } from 'node:test';
import { requestedDevice } from '#machine/network/bridge/options';
import { checkPredefinedEndpoint, endpointOf, type RequestedEndpoint } from './endpoint.ts';

function named(name: string): RequestedEndpoint {
  return endpointOf({ DriverOpts: { 'com.docker.network.endpoint.ifname': name } }, 'Endpoint');
}

test('an interface name → taken, unless it is in use or the network is predefined', () => {
  assert.equal(requestedDevice(named('lan0')), 'lan0');
  assert.throws(() => named('lo'), /has an interface lo already/);
  assert.throws(
    () => checkPredefinedEndpoint(named('lan0'), 'Endpoint'),
    /interface name is supported only on user defined networks/,
  );
});
