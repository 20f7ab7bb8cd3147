import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EndpointState, NetworkTable, TableEndpoint, TablePort } from '#proto/gen/shoal';
import type { NftTable } from '../sandbox/nft-table.ts';
import { withTaskPorts } from './task-ports.ts';

test('task ports: only TCP ports on all addresses of tasks that have become ready → open', () => {
  const ports = [
    TablePort.create({ protocol: 6, published: 8080, target: 80 }),
    TablePort.create({ protocol: 6, published: 443, target: 443 }),
    TablePort.create({ protocol: 17, published: 5353, target: 53 }),
    TablePort.create({ protocol: 6, published: 5432, target: 5432, hostIp: '127.0.0.1' }),
  ];
  const endpoints = [
    TableEndpoint.create({ ports, addresses: ['10.0.0.1'], state: EndpointState.ENDPOINT_READY }),
    TableEndpoint.create({
      ports,
      addresses: ['10.0.0.2'],
      state: EndpointState.ENDPOINT_STARTING,
    }),
    TableEndpoint.create({ ports, addresses: [], state: EndpointState.ENDPOINT_READY }),
  ];
  const empty: NftTable = {
    family: 'ip',
    name: 'mesh',
    maps: new Map(),
    targets: new Map(),
    hooks: new Map(),
  };
  const { maps } = withTaskPorts(empty, NetworkTable.create({ endpoints }));
  assert.deepEqual(
    [...maps].map(([name, { elements }]) => [name, Object.fromEntries(elements)]),
    [
      ['task_redirects', { '10.0.0.1 . 8080': '10.0.0.1 . 80' }],
      ['task_ports', { '10.0.0.1 . 80': '', '10.0.0.1 . 443': '' }],
    ],
  );
});
