import assert from 'node:assert/strict';
import { test } from 'node:test';
import { conditionIdOf } from '../node/conditions.ts';
import { isKernelCode, kernelFeatures } from './kernel-features.ts';
import * as lacks from './lacks.ts';
import { legacyLack } from './legacy.ts';

test('lacks: an older manager has dropped the code → the same problem from the sentence', () => {
  const peer = { nodeId: 'id', hostname: 'w1', address: '192.0.2.1' };
  const all = [
    ...Object.keys(kernelFeatures)
      .filter(isKernelCode)
      .map((code) => lacks.missingFeature(code, 'no')),
    lacks.noNamespaces('no'),
    lacks.noNetworks('no'),
    ...lacks.probeTimeouts(['IPv6']),
    lacks.firewallDrops('ip filter forward', ['to'], 'accept'),
    lacks.unreadNftables('no'),
    lacks.unreadIptables('names', 'up0', 'no'),
    lacks.portInUse('22/tcp', '0.0.0.0:22'),
    lacks.edgePortInUse('80/tcp', 'nginx', 'or wait'),
    lacks.otherFamily(peer, '2001:db8::1'),
    lacks.silentTunnel(peer, 4789),
    lacks.silentWireguard(peer),
  ];
  for (const lack of all) {
    assert.equal(conditionIdOf('n1', legacyLack(lack.message)), conditionIdOf('n1', lack));
  }
});
