import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ModelKernel } from './kernel/testing/model-kernel.ts';
import { observeNode } from './observe.ts';

test('observe: the node → only the routes of the main table', async () => {
  const kernel = new ModelKernel();
  await kernel.apply(undefined, [
    { kind: 'replace-address', device: 'lo', address: '127.0.0.1/8' },
    { kind: 'replace-route', destination: '::/0', via: 'fe80::1', device: 'lo' },
    { kind: 'replace-route', destination: '10.240.4.0/23', type: 'unreachable' },
    { kind: 'replace-route', destination: '10.240.4.2', device: 'lo', table: 7 },
  ]);
  assert.deepEqual((await observeNode(kernel)).routes, [
    { destination: 'default', device: 'lo', via: 'fe80::1', isAutomatic: false },
    { destination: '10.240.4.0/23', type: 'unreachable', isAutomatic: false },
  ]);
});
