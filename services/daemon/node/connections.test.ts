import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '#lib/clock';
import { organization, startServer, TestAuthority } from '#lib/rpc/testing/echo';
import { systemTransport } from '#lib/rpc/transport';
import { ControlService, ListTasksRequest, ListTasksResponse, Task } from '#proto/gen/swarm';
import { Connections } from './connections.ts';
import { materialOf } from './identity/material.ts';

test('connections: the node is promoted, or replaces an invalid certificate → calls use its new certificate', async () => {
  const authority = new TestAuthority();
  const { server, address } = await startServer(authority, (each) => {
    each.handle(ControlService, {
      listTasks: async (_request, { peer }) =>
        ListTasksResponse.create({ tasks: [Task.create({ id: peer.role })] }),
    });
  });
  const issue = (unit: string, period = {}) => {
    const pem = authority.issue({ unit, ...period });
    return materialOf({ rootCaPem: authority.root.certPem, ...pem }, organization);
  };
  let material = issue('swarm-worker');
  const connections = new Connections(() => material, systemTransport);
  const role = async (): Promise<string | undefined> => {
    const client = connections.client(ControlService, address);
    return (await client.listTasks(ListTasksRequest.create())).tasks[0]?.id;
  };
  try {
    await assert.rejects(role(), /manager/);
    material = issue('swarm-manager', { notBeforeMs: systemClock.now() + 3_600_000 });
    await assert.rejects(role(), /in the future/);
    material = issue('swarm-manager');
    assert.equal(await role(), 'manager');
  } finally {
    connections.close();
    await server.stop(1_000);
  }
});

test('connections: closed while requests arrive → unavailable, no assertion fails', () => {
  const pem = { rootCaPem: '', certPem: '', keyPem: '' };
  const info = { nodeId: '', role: 0, clusterId: '', notBeforeMs: 0, notAfterMs: 0 } as const;
  const connections = new Connections(() => ({ ...pem, ...info }), systemTransport);
  connections.client(ControlService, '192.0.2.1:2377');
  connections.close();
  assert.throws(() => connections.client(ControlService, '192.0.2.1:2377'), {
    code: 'unavailable',
    message: /takes no part in its swarm at the moment/,
  });
});
