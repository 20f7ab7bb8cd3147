import assert from 'node:assert/strict';
import { test } from 'node:test';
import { shoal } from '../../testing/shoal.ts';

test('node promote: tasks need a worker → names them and their volumes', async () => {
  const node = {
    ID: 'n',
    Version: { Index: 1 },
    Spec: { Role: 'worker' },
    Description: { Hostname: 'w1' },
  };
  const task = (ServiceID: string, constraint: string): object => ({
    ...{ ServiceID, Slot: 1, NodeID: 'n' },
    Spec: {
      Placement: { Constraints: [constraint] },
      ContainerSpec: { Mounts: [{ Type: 'volume', Source: 'data' }] },
    },
  });
  const answers = {
    'GET /nodes/w1': { body: node },
    'GET /tasks': { body: [task('s', 'node.role == worker'), task('t', 'node.role!=worker')] },
    'GET /services': { body: [{ ID: 's', Spec: { Name: 'db' } }] },
    'POST /nodes/n/update': {},
  };
  const { code, err } = await shoal(['node', 'promote', 'w1'], { answers });
  assert.equal(code, 0);
  assert.match(
    err,
    /w1 stops these tasks:\n {2}db.1 needs node.role == worker; move its volume data .*\n$/,
  );
});
