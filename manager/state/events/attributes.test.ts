import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { createTestStore } from '#manager/state/store/testing/test-store';
import type { Change } from '#manager/state/store/types';
import {
  Annotations,
  Cluster,
  Config,
  ConfigSpec,
  ContainerSpec,
  ContainerStatus,
  ManagerStatus,
  NodeRole,
  NodeSpec,
  NodeSpecAvailability,
  NodeStatus,
  NodeStatusState,
  ReplicatedService,
  RootCA,
  Secret,
  SecretSpec,
  Service,
  ServiceSpec,
  type StoreEvent,
  Task,
  TaskSpec,
  TaskState,
  TaskStatus,
  UpdateStatus,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import { makeNode } from '#services/daemon/api/testing/objects';
import { eventsOf } from './derive.ts';

function eventOf(change: Change): StoreEvent | undefined {
  return eventsOf({ version: 1, changes: [change] }, createTestStore().view, 0)[0];
}

function service(image: string, replicas: number, state?: UpdateStatusUpdateState): Service {
  return Service.create({
    id: 's1',
    spec: ServiceSpec.create({
      annotations: Annotations.create({ name: 'web' }),
      task: TaskSpec.create({ container: ContainerSpec.create({ image }) }),
      replicated: ReplicatedService.create({ replicas }),
    }),
    updateStatus: state === undefined ? undefined : UpdateStatus.create({ state }),
  });
}

describe('swarm events', () => {
  test('service: created and removed → its name', () => {
    const object = service('a:1', 1);
    for (const kind of ['create', 'remove'] as const) {
      const change: Change = { table: 'service', kind, object, previous: undefined };
      const details = eventOf(change);
      assert.deepEqual(details?.attributes, { name: 'web' });
      assert.equal(details?.action, kind);
    }
  });

  test('service: image, replicas and update state changed → old and new values', () => {
    const details = eventOf({
      table: 'service',
      kind: 'update',
      object: service('a:2', 3, UpdateStatusUpdateState.UPDATING),
      previous: service('a:1', 1),
    });
    assert.deepEqual(details?.attributes, {
      name: 'web',
      'image.old': 'a:1',
      'image.new': 'a:2',
      'replicas.old': '1',
      'replicas.new': '3',
      'updatestate.old': '',
      'updatestate.new': 'updating',
    });
  });

  test('node: everything changed → old and new state, availability, role and leader', () => {
    const previous = makeNode('n1', 'w1', NodeRole.WORKER);
    const object = {
      ...previous,
      spec: NodeSpec.create({
        desiredRole: NodeRole.MANAGER,
        availability: NodeSpecAvailability.DRAIN,
      }),
      status: NodeStatus.create({ state: NodeStatusState.DOWN }),
      managerStatus: ManagerStatus.create({ leader: true }),
    };
    assert.deepEqual(eventOf({ table: 'node', kind: 'update', object, previous })?.attributes, {
      name: 'w1',
      'availability.old': 'active',
      'availability.new': 'drain',
      'role.old': 'worker',
      'role.new': 'manager',
      'state.old': 'ready',
      'state.new': 'down',
      'leader.old': 'false',
      'leader.new': 'true',
    });
  });

  test('secret and config: any change → the name only, never the data', () => {
    const spec = { annotations: Annotations.create({ name: 'key' }), data: Buffer.from('hidden') };
    const secret = Secret.create({ id: 'x', spec: SecretSpec.create(spec) });
    const config = Config.create({ id: 'x', spec: ConfigSpec.create(spec) });
    for (const kind of ['create', 'update', 'remove'] as const) {
      const changes: readonly Change[] = [
        { table: 'secret', kind, object: secret, previous: secret },
        { table: 'config', kind, object: config, previous: config },
      ];
      for (const change of changes) {
        assert.deepEqual(eventOf(change)?.attributes, { name: 'key' });
      }
    }
  });

  const running = Task.create({
    id: 't',
    serviceId: 's1',
    slot: 2,
    nodeId: 'n1',
    serviceAnnotations: Annotations.create({
      name: 'web',
      labels: { 'com.docker.stack.namespace': 'shop' },
    }),
    desiredState: TaskState.RUNNING,
    status: TaskStatus.create({ state: TaskState.RUNNING }),
  });

  test('task: failed → its place, both states, the exit code and the start of the error', () => {
    const container = ContainerStatus.create({ containerId: 'c', exitCode: 3 });
    const status = TaskStatus.create({
      state: TaskState.FAILED,
      err: 'x'.repeat(5_000),
      container,
    });
    const event = eventOf({
      table: 'task',
      kind: 'update',
      object: { ...running, status },
      previous: running,
    });
    assert.equal(event?.stack, 'shop');
    assert.deepEqual(event?.attributes, {
      name: 'web.2',
      slot: '2',
      'service.id': 's1',
      'service.name': 'web',
      'node.id': 'n1',
      'node.name': '',
      state: 'failed',
      'state.old': 'running',
      desiredstate: 'running',
      exitCode: '3',
      error: `${'x'.repeat(300)}…`,
    });
  });

  test('task: written without progress, or only an attachment → no event', () => {
    assert.equal(
      eventOf({ table: 'task', kind: 'update', object: { ...running }, previous: running }),
      undefined,
    );
    const object = Task.create({ id: 't' });
    assert.equal(
      eventOf({ table: 'task', kind: 'create', object, previous: undefined }),
      undefined,
    );
  });

  test('cluster: a token rotated → which one, not its value', () => {
    const cluster = (worker: string): Cluster =>
      Cluster.create({ rootCa: RootCA.create({ joinTokens: { worker, manager: 'm' } }) });
    const event = eventOf({
      table: 'cluster',
      kind: 'update',
      object: cluster('b'),
      previous: cluster('a'),
    });
    assert.deepEqual(event?.attributes, { name: '', changed: 'worker-token' });
  });
});
