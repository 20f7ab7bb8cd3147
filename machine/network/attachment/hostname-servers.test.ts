import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { renderSteps } from '../sandbox/testing/render-steps.ts';
import type { ContainerNetwork } from './container-networking.ts';
import { HostnameServers } from './hostname-servers.ts';
import { hostnameAddressOf, type TaskAttachment } from './task-attachment.ts';

const options = { namespacePrefix: 's-' };
const gateway = '10.240.0.2';

function taskOn(networks: readonly ContainerNetwork[], containerId = 'c1'): TaskAttachment {
  const networking = { taskId: 't', kind: 'own', networks, isInternal: false } as const;
  return {
    containerId,
    netnsPath: '',
    address: { v4: gateway },
    device: '',
    ports: [],
    networking,
  };
}

function overlay(number: number): ContainerNetwork {
  const addresses = [`10.0.${number}.5`, `fd00:${number}::5`];
  return { networkId: `n${number}`, networkName: `n${number}`, addresses };
}

function recording(): { servers: HostnameServers; written: string[] } {
  const written: string[] = [];
  const servers = new HostnameServers(options, {
    log: nullLogger,
    executor: { submit: async (_, steps) => void written.push(renderSteps(steps)) },
  });
  return { servers, written };
}

test('any overlays → one write leads only the gateway address to that of the hostname', async () => {
  const numbers = fc.uniqueArray(fc.nat(9), { minLength: 1, maxLength: 4 });
  const always = fc.property(numbers, async (all) => {
    const { servers, written } = recording();
    const task = taskOn(all.map(overlay));
    await servers.attach(task);
    await servers.attach(task);
    const rule = `redirect refused connections from ${gateway} to ${hostnameAddressOf(task)}`;
    const halfClose = 'sysctl net.netfilter.nf_conntrack_tcp_timeout_close_wait=3600';
    assert.deepEqual(written, [`[s-c-c1]\n${rule}\n${halfClose}`]);
    assert.ok(servers.isServed('c1'));
    servers.forget('c1');
    await servers.attach(task);
    assert.equal(written.length, 2);
  });
  await fc.assert(always, { seed: 1, numRuns: 20 });
});

test('no overlay, or a LAN → no rule', async () => {
  const { servers, written } = recording();
  const lan = { parent: 'eth0', mode: 'bridge', mtuBytes: undefined, addresses: [], gateways: [] };
  await servers.attach(taskOn([]));
  await servers.attach(taskOn([overlay(1), { ...overlay(2), lan }]));
  assert.deepEqual([written, servers.isServed('c1')], [[], false]);
});

test('the kernel refuses the rule → tasks attach without it, and the log says so once', async () => {
  const warnings: string[] = [];
  const servers = new HostnameServers(options, {
    log: { ...nullLogger, warn: (message) => void warnings.push(message) },
    executor: { submit: () => Promise.reject(new ShoalError('internal', 'no such expression')) },
  });
  for (const id of ['c1', 'c2']) await servers.attach(taskOn([overlay(1)], id));
  assert.deepEqual([warnings.length, servers.isServed('c1')], [1, false]);
});
