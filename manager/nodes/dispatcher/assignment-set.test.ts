import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import * as fc from 'fast-check';
import { FakeClock } from '#lib/testing/fake-clock';
import type { MemoryStore } from '#manager/state/store/store';
import { createTestStore } from '#manager/state/store/testing/test-store';
import {
  AssignmentChangeAssignmentAction as Action,
  Annotations,
  type AssignmentsMessage,
  AssignmentsMessageType,
  Config,
  ConfigReference,
  ConfigSpec,
  ContainerSpec,
  Secret,
  SecretReference,
  SecretSpec,
  Service,
  ServiceSpec,
  Task,
  TaskSpec,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import { AssignmentSet } from './assignment-set.ts';
import { changesPerMessageMax } from './limits.ts';

const nodeId = 'n1';
const { view } = createTestStore(new FakeClock());

function makeTask(id: string, state: TaskState, init: Partial<Task> = {}): Task {
  return Task.create({ id, nodeId, status: TaskStatus.create({ state }), ...init });
}

function summary(message: AssignmentsMessage): string[] {
  return message.changes.map(({ action, assignment }) => {
    const verb = action === Action.REMOVE ? 'remove' : 'update';
    const { task, secret, config } = assignment ?? {};
    if (secret !== undefined) return `${verb} secret ${secret.id}`;
    return config === undefined ? `${verb} ${task?.id}` : `${verb} config ${config.id}`;
  });
}

/** Ids that begin with s are secrets, others configs. */
async function storeWith(...ids: readonly string[]): Promise<MemoryStore> {
  const store = createTestStore(new FakeClock());
  await store.update((tx) => {
    for (const id of ids) {
      const annotations = Annotations.create({ name: id });
      if (id.startsWith('s')) {
        tx.create('secret', Secret.create({ id, spec: SecretSpec.create({ annotations }) }));
      } else tx.create('config', Config.create({ id, spec: ConfigSpec.create({ annotations }) }));
    }
  });
  return store;
}

function needing(...ids: readonly string[]): Partial<Task> {
  const secrets = ids.filter((id) => id.startsWith('s'));
  const configs = ids.filter((id) => !id.startsWith('s'));
  const container = ContainerSpec.create({
    secrets: secrets.map((secretId) => SecretReference.create({ secretId })),
    configs: configs.map((configId) => ConfigReference.create({ configId })),
  });
  return { spec: TaskSpec.create({ container }) };
}

describe('assignment set', () => {
  test('complete: only the tasks that are assigned to this node', () => {
    const set = new AssignmentSet(nodeId);
    const message = set.complete(
      [
        makeTask('assigned', TaskState.ASSIGNED),
        makeTask('pending', TaskState.PENDING),
        makeTask('elsewhere', TaskState.RUNNING, { nodeId: 'n2' }),
      ],
      view,
    );
    assert.equal(message.type, AssignmentsMessageType.COMPLETE);
    assert.deepEqual(summary(message), ['update assigned']);
  });

  test('status: as the agent reported it → not sent back', () => {
    const set = new AssignmentSet(nodeId);
    set.complete([makeTask('a', TaskState.ASSIGNED)], view);
    assert.equal(set.update('a', makeTask('a', TaskState.RUNNING)), false);
    assert.equal(set.hasChanges, false);
  });

  test('desired state: changed by a manager → sent', () => {
    const set = new AssignmentSet(nodeId);
    set.complete([makeTask('a', TaskState.RUNNING)], view);
    const stopped = makeTask('a', TaskState.RUNNING, { desiredState: TaskState.SHUTDOWN });
    assert.equal(set.update('a', stopped), true);
    const [message] = set.incremental(view);
    assert.deepEqual(message && summary(message), ['update a']);
    assert.deepEqual([message?.appliesTo, message?.resultsIn], ['1', '2']);
  });

  test('removal: a task that was never sent → nothing; a sent one → remove', () => {
    const set = new AssignmentSet(nodeId);
    set.complete([makeTask('a', TaskState.RUNNING)], view);
    assert.equal(set.update('b', undefined), false);
    assert.equal(set.update('a', undefined), true);
    assert.deepEqual(set.incremental(view).flatMap(summary), ['remove a']);
  });

  test('burst: more changes than fit into a message → several messages in sequence', () => {
    const set = new AssignmentSet(nodeId);
    set.complete([], view);
    const count = changesPerMessageMax + 1;
    for (let i = 0; i < count; i++) set.update(`t${i}`, makeTask(`t${i}`, TaskState.ASSIGNED));
    const messages = set.incremental(view);
    assert.deepEqual(
      messages.map(({ changes, appliesTo, resultsIn }) => [changes.length, appliesTo, resultsIn]),
      [
        [changesPerMessageMax, '1', '2'],
        [1, '2', '3'],
      ],
    );
  });

  test('property: applying all messages gives the assigned tasks', async () => {
    const event = fc.record({
      id: fc.constantFrom('a', 'b', 'c'),
      state: fc.constantFrom(TaskState.PENDING, TaskState.ASSIGNED, TaskState.RUNNING),
      desiredState: fc.constantFrom(TaskState.RUNNING, TaskState.SHUTDOWN),
      gone: fc.boolean(),
      flush: fc.boolean(),
    });
    await fc.assert(
      fc.property(fc.array(event, { maxLength: 40 }), (events) => {
        const set = new AssignmentSet(nodeId);
        const agent = new Map<string, TaskState>();
        const wanted = new Map<string, TaskState>();
        set.complete([], view);
        const deliver = (): void => {
          for (const { changes } of set.incremental(view)) {
            for (const { action, assignment } of changes) {
              const task = assignment?.task;
              if (task === undefined) continue;
              if (action === Action.REMOVE) agent.delete(task.id);
              else agent.set(task.id, task.desiredState);
            }
          }
        };
        for (const { id, state, desiredState, gone, flush } of events) {
          const task = gone ? undefined : makeTask(id, state, { desiredState });
          set.update(id, task);
          if (task !== undefined && state >= TaskState.ASSIGNED) wanted.set(id, desiredState);
          else wanted.delete(id);
          if (flush) deliver();
        }
        deliver();
        assert.deepEqual([...agent].sort(), [...wanted].sort());
      }),
    );
  });

  test('secrets and configs: sent before the task that needs them, removed behind the last one', async () => {
    const store = await storeWith('s1', 'c1');
    const set = new AssignmentSet(nodeId);
    set.complete([], store.view);
    set.update('a', makeTask('a', TaskState.ASSIGNED, needing('s1', 'c1')));
    set.update('b', makeTask('b', TaskState.ASSIGNED, needing('s1')));
    const [message] = set.incremental(store.view);
    assert.deepEqual(message && summary(message), [
      'update secret s1',
      'update config c1',
      'update a',
      'update b',
    ]);
    assert.equal(set.update('a', makeTask('a', TaskState.COMPLETE, needing('s1', 'c1'))), true);
    assert.deepEqual(set.incremental(store.view).flatMap(summary), ['remove config c1']);
    set.update('b', undefined);
    assert.deepEqual(set.incremental(store.view).flatMap(summary), [
      'remove b',
      'remove secret s1',
    ]);
  });

  test('config: deleted before this session → still removed behind its last task', () => {
    const set = new AssignmentSet(nodeId);
    set.complete([makeTask('a', TaskState.RUNNING, needing('c1'))], view);
    set.update('a', makeTask('a', TaskState.FAILED, needing('c1')));
    assert.deepEqual(set.incremental(view).flatMap(summary), ['remove config c1']);
  });

  test('property: a node has exactly the secrets of its tasks that may still start', async () => {
    const ids = ['s1', 's2', 's3'] as const;
    const store = await storeWith(...ids);
    const event = fc.record({
      id: fc.constantFrom('a', 'b', 'c'),
      state: fc.constantFrom(TaskState.PENDING, TaskState.ASSIGNED, TaskState.FAILED),
      secrets: fc.subarray([...ids]),
      gone: fc.boolean(),
      next: fc.constantFrom('nothing', 'changes', 'complete set'),
    });
    await fc.assert(
      fc.property(fc.array(event, { maxLength: 40 }), (events) => {
        const set = new AssignmentSet(nodeId);
        const tasks = new Map<string, Task>();
        const agent = new Set<string>();
        const receive = ({ type, changes }: AssignmentsMessage): void => {
          if (type === AssignmentsMessageType.COMPLETE) agent.clear();
          for (const { action, assignment } of changes) {
            const id = assignment?.secret?.id;
            if (id === undefined) continue;
            if (action === Action.REMOVE) agent.delete(id);
            else agent.add(id);
          }
        };
        receive(set.complete([], store.view));
        for (const { id, state, secrets, gone, next } of events) {
          const task = gone ? undefined : makeTask(id, state, needing(...secrets));
          if (task === undefined) tasks.delete(id);
          else tasks.set(id, task);
          set.update(id, task);
          if (next === 'changes') set.incremental(store.view).forEach(receive);
          if (next === 'complete set') receive(set.complete([...tasks.values()], store.view));
        }
        set.incremental(store.view).forEach(receive);
        const needed = [...tasks.values()]
          .filter(({ status }) => status?.state === TaskState.ASSIGNED)
          .flatMap(({ spec }) => spec?.container?.secrets ?? [])
          .map(({ secretId }) => secretId);
        assert.deepEqual([...agent].sort(), [...new Set(needed)].sort());
      }),
    );
  });
});

test('assignments: a task is older than the login of its service → sent with that login', async () => {
  const specOf = (image: string, registryAuth: string): TaskSpec =>
    TaskSpec.create({ container: ContainerSpec.create({ image, pullOptions: { registryAuth } }) });
  const store = createTestStore(new FakeClock());
  const annotations = Annotations.create({ name: 'web' });
  const spec = ServiceSpec.create({ annotations, task: specOf('r.test/web:2', 'new') });
  await store.update((tx) => tx.create('service', Service.create({ id: 's', spec })));
  const taskOf = (id: string, image: string): Task =>
    makeTask(id, TaskState.ASSIGNED, { serviceId: 's', spec: specOf(image, 'old') });
  const set = new AssignmentSet(nodeId);
  const first = set.complete([taskOf('a', 'r.test/web:1')], store.view);
  set.update('b', taskOf('b', 'r.test/web:2'));
  set.update('c', taskOf('c', 'x.test/web:1'));
  const logins = [first, ...set.incremental(store.view)]
    .flatMap(({ changes }) => changes)
    .map(({ assignment }) => assignment?.task?.spec?.container?.pullOptions?.registryAuth);
  assert.deepEqual(logins, ['new', 'new', 'old']);
});
