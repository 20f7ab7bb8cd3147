import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nullLogger } from '#lib/log';
import { ModelKernel } from '../kernel/testing/model-kernel.ts';
import { addressPair, shortId } from '../names.ts';
import type { Endpoint } from '../types.ts';
import { Gateway } from './gateway.ts';
import { findEndpoints } from './recover.ts';
import { desired, endpoint, settings } from './testing/gateway.ts';

test('recover: endpoint of an earlier run → found with its ports and its reach', async () => {
  const kernel = new ModelKernel();
  const options = { ...settings, hasIpv6: true };
  const written: Endpoint = {
    containerId: shortId(endpoint.containerId),
    address: addressPair(endpoint.address.v4, true),
    ports: [
      { protocol: 'tcp', publishedPort: 8080, targetPort: 80 },
      { protocol: 'tcp', publishedPort: 8084, targetPort: 80, hostIp: '0.0.0.0' },
      { protocol: 'udp', publishedPort: 81, targetPort: 53, hostIp: '192.0.2.9' },
      { protocol: 'tcp', publishedPort: 8086, targetPort: 80, hostIp: '::' },
      { protocol: 'tcp', publishedPort: 82, targetPort: 80, hostIp: '2001:db8::9' },
    ],
    device: 'eth2',
    prefixLength: 23,
    isInternal: false,
    isBridged: true,
    pid: undefined,
  };
  const gateway = new Gateway(options, {
    kernel,
    log: nullLogger,
    desired: () => ({ ...desired, hasIpv6: true, endpoints: [written] }),
    exclusive: (_, work) => work(),
    onSandboxRemoved: async () => {},
  });
  assert.deepEqual(await findEndpoints(options, kernel), []);
  await gateway.attach(written, false);
  assert.deepEqual(await findEndpoints(options, kernel), [written]);
});
