import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Condition } from '#model/settings/types/dependencies';
import {
  ContainerStatus,
  GlobalJob,
  GlobalService,
  Node,
  NodeStatus,
  NodeStatusState,
  ReplicatedJob,
  ReplicatedService,
  Service,
  ServiceSpec,
  TaskReplacement,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import { makeTask, type TaskFacts } from '../testing/tasks.ts';
import { isMet } from './conditions.ts';

const { PREPARING, STARTING, COMPLETE, FAILED, SHUTDOWN, REMOVE } = TaskState;
const replicated = (replicas: number) => ({ replicated: ReplicatedService.create({ replicas }) });
const global = { global: GlobalService.create() };
const job = { replicatedJob: ReplicatedJob.create({ maxConcurrent: 1, totalCompletions: 2 }) };
const globalJob = { globalJob: GlobalJob.create() };

const completed = { state: COMPLETE, desired: SHUTDOWN };

type Row = readonly [string, Partial<ServiceSpec>, readonly TaskFacts[], readonly Condition[]];

/** The conditions that hold. */
const rows: readonly Row[] = [
  ['no tasks', replicated(1), [], []],
  ['no replicas', replicated(0), [], ['started', 'healthy', 'completed']],
  [
    'a job that may not run',
    { replicatedJob: ReplicatedJob.create() },
    [],
    ['started', 'healthy', 'completed'],
  ],
  ['an image is pulled', replicated(1), [{ state: PREPARING }], []],
  ['a container starts, or is not healthy yet', replicated(1), [{ state: STARTING }], ['started']],
  ['one of two tasks runs', replicated(2), [{}], ['started', 'healthy']],
  ['the only task stops', replicated(1), [{ desired: SHUTDOWN }], []],
  ['the only task is removed', replicated(1), [{ ...completed, desired: REMOVE }], []],
  ['a task has failed', replicated(1), [{ state: FAILED, desired: SHUTDOWN }], []],
  ['one of two tasks has completed', replicated(2), [completed], ['started', 'healthy']],
  [
    'both tasks have completed',
    replicated(2),
    [completed, { ...completed, slot: 2 }],
    ['started', 'healthy', 'completed'],
  ],
  [
    'a completed task runs again',
    replicated(1),
    [completed, { state: STARTING, createdMs: 1 }],
    ['started', 'completed'],
  ],
  [
    'completed, but with an older spec',
    replicated(1),
    [{ ...completed, version: 0, spec: { forceUpdate: 1 } }],
    ['started', 'healthy'],
  ],
  ['one of two completions of a job', job, [{ state: COMPLETE }], ['started', 'healthy']],
  [
    'both completions of a job',
    job,
    [{ state: COMPLETE, slot: 0 }, { state: COMPLETE }],
    ['started', 'healthy', 'completed'],
  ],
  ['a global service', global, [{ node: 'up' }], ['started', 'healthy']],
  [
    'a global job that runs on a node',
    globalJob,
    [{ state: COMPLETE, node: 'up' }, { node: 'other' }],
    ['started', 'healthy'],
  ],
  [
    'a global job that was running on a node that is down',
    globalJob,
    [{ state: COMPLETE, node: 'up' }, { node: 'down' }],
    ['started', 'healthy', 'completed'],
  ],
  [
    'a global job that has failed on a node',
    globalJob,
    [
      { state: COMPLETE, node: 'up' },
      { state: FAILED, desired: SHUTDOWN, node: 'other' },
    ],
    ['started', 'healthy'],
  ],
];

const nodeOf = (id: string): Node => {
  const state = id === 'down' ? NodeStatusState.DOWN : NodeStatusState.READY;
  return Node.create({ id, status: NodeStatus.create({ state }) });
};

describe('conditions of a dependency', () => {
  for (const [title, mode, facts, expected] of rows) {
    test(`${title} → ${expected.join(', ') || 'none'}`, () => {
      const spec = ServiceSpec.create(mode);
      const service = Service.create({ id: 'web', spec, specVersion: { index: 1 } });
      const target = { service, tasks: facts.map(makeTask) };
      const conditions = ['started', 'healthy', 'completed'] as const;
      const holds = conditions.filter((condition) =>
        isMet({ service: 'web', condition, isOptional: false, restarts: false }, target, nodeOf),
      );
      assert.deepEqual(holds, expected);
    });
  }

  test('a stop-first update prepares a task → the old one counts only if that is given up', () => {
    const service = Service.create({ id: 'web', spec: ServiceSpec.create(replicated(1)) });
    const replacement = TaskReplacement.create({ oldTaskId: 'old' });
    const dependency = { service: 'web', isOptional: false, restarts: false };
    const results = [TaskState.READY, SHUTDOWN].map((desired) => {
      const next = { ...makeTask({ state: PREPARING, desired, createdMs: 1 }), replacement };
      const tasks = [makeTask({ id: 'old' }), next];
      return isMet({ ...dependency, condition: 'healthy' }, { service, tasks }, nodeOf);
    });
    assert.deepEqual(results, [false, true]);
  });

  test('a missing or failed service → holds up others, unless it is optional', () => {
    const service = Service.create({ id: 'web', spec: ServiceSpec.create(replicated(1)) });
    const failed = { service, tasks: [makeTask({ state: FAILED })] };
    for (const isOptional of [false, true]) {
      const dependency = {
        service: 'web',
        condition: 'healthy',
        isOptional,
        restarts: false,
      } as const;
      assert.equal(isMet(dependency, undefined, nodeOf), isOptional);
      assert.equal(isMet(dependency, failed, nodeOf), isOptional);
    }
  });
});

test('conditions of a dependency: completed with an unknown exit code → met only if optional', () => {
  const spec = ServiceSpec.create(replicated(1));
  const service = Service.create({ id: 'web', spec, specVersion: { index: 1 } });
  const container = ContainerStatus.create({ isExitCodeUnknown: true });
  const tasks = [
    { ...makeTask(completed), status: TaskStatus.create({ state: COMPLETE, container }) },
  ];
  for (const isOptional of [false, true]) {
    const wanted = { service: 'web', condition: 'completed', isOptional, restarts: false } as const;
    assert.equal(isMet(wanted, { service, tasks }, nodeOf), isOptional);
  }
});
