import assert from 'node:assert/strict';
import { test } from 'node:test';
import { requestOf } from '../../runtime/testing/runtime-suite.ts';
import type { ContainerRequest, MountRequest } from '../../runtime/types.ts';
import { sharingReplica } from './grouping.ts';

const replica = { stack: 'shop', serviceId: 'web', slot: 1 };
const plain = requestOf('c', 'web', [], { replica });
const bind: MountRequest = { type: 'bind', source: '/srv', target: '/data', options: [] };
const withCpus = (nanoCpus: number) => ({ resources: { ...plain.resources, nanoCpus } });

test("sharing: a task with only the agent's files, memory and limits → may share", () => {
  const cases: Partial<ContainerRequest>[] = [
    {},
    { mounts: [{ ...bind, isInternal: true }] },
    { mounts: [{ ...bind, type: 'tmpfs' }] },
    { secretEnv: [{ source: '/run/a', secret: 'a' }] },
    { namespaces: {}, devices: [] },
    withCpus(5e8),
  ];
  for (const changes of cases) {
    assert.equal(sharingReplica({ ...plain, ...changes }), replica, JSON.stringify(changes));
  }
  assert.equal(sharingReplica(plain, 'crun'), replica);
});

test('sharing: data, a part of the node, a sandbox or no task → a shim of its own', () => {
  const cases: Partial<ContainerRequest>[] = [
    { mounts: [bind] },
    { mounts: [{ ...bind, volume: 'rows' }] },
    { mounts: [{ ...bind, type: 'image' }] },
    { isPrivileged: true },
    { cdiDevices: ['example.com/gpu=0'] },
    { namespaces: { pid: 'host' } },
    { annotations: { a: 'b' } },
    { cgroupParent: '/frozen' },
    { runMsMax: 1_000 },
    { tty: true },
    { openStdin: true },
    withCpus(1e7),
  ];
  for (const changes of cases) {
    assert.equal(sharingReplica({ ...plain, ...changes }), undefined, JSON.stringify(changes));
  }
  assert.equal(sharingReplica(plain, 'runsc'), undefined);
  assert.equal(sharingReplica(requestOf('c', 'web', [])), undefined);
});
