import assert from 'node:assert/strict';
import { test } from 'node:test';
import { stackCopies } from '#manager/model/stack-copies';
import { volumeOperations } from '#model/volumes/operations';
import {
  Cluster,
  ContainerSpec,
  Driver,
  Mount,
  MountVolumeOptions,
  Node,
  NodeDescription,
  NodeStatus,
  NodeStatusState,
  Placement,
  RootCA,
  Service,
  ServiceSpec,
  StackCopy,
  StackCopyPhase,
  StoreSnapshot,
  Task,
  TaskSpec,
  TaskState,
  TaskStatus,
  VolumeOperation,
  VolumeOperationPhase,
} from '#proto/gen/swarm';
import { forRebuild, forRehearsal } from './prepare.ts';

test('rebuild: the saved state → no node has an address, and only ended slots keep their tasks', () => {
  const task = (id: string, slot: number, state: TaskState): Task =>
    Task.create({
      id,
      slot,
      desiredState: TaskState.RUNNING,
      status: TaskStatus.create({ state }),
    });
  const { FAILED, RUNNING, COMPLETE } = TaskState;
  const tasks = [task('failed', 1, FAILED), task('runs', 1, RUNNING), task('done', 2, COMPLETE)];
  const node = Node.create({
    status: NodeStatus.create({ state: NodeStatusState.READY, addr: '192.0.2.1' }),
    description: NodeDescription.create({ dataPathAddress: '192.0.2.2' }),
  });
  const held = forRebuild(StoreSnapshot.create({ tasks, nodes: [node] }));
  assert.deepEqual(
    held.tasks.map(({ id }) => id),
    ['done'],
  );
  assert.equal(held.nodes[0]?.status?.state, NodeStatusState.DOWN);
  assert.doesNotMatch(JSON.stringify(held), /192\.0\.2/);
});

test('rebuild: the state was saved during a restore → only the ended operations stay', () => {
  const { COPYING, COMMITTED, SUCCEEDED } = VolumeOperationPhase;
  const resources = [COPYING, COMMITTED, SUCCEEDED].map((phase) =>
    volumeOperations.resourceOf(`${phase}`, VolumeOperation.create({ phase })),
  );
  assert.deepEqual(forRebuild(StoreSnapshot.create({ resources })).resources, resources.slice(2));
});

test('rebuild: the state has a copy of a stack → it runs nothing, and is being removed', () => {
  const copy = StackCopy.create({ id: 'c', stack: 'pr-1', phase: StackCopyPhase.READY });
  const status = TaskStatus.create({ state: TaskState.COMPLETE });
  const { services, tasks, resources } = forRebuild(
    StoreSnapshot.create({
      services: ['', 'c'].map((copyId) => Service.create({ copyId })),
      tasks: ['', 'c'].map((copyId, slot) => Task.create({ copyId, slot, status })),
      resources: [stackCopies.resourceOf(copy.stack, copy)],
    }),
  );
  assert.deepEqual(
    [...services, ...tasks].map(({ copyId }) => copyId),
    ['', ''],
  );
  assert.deepEqual(
    resources.map((one) => stackCopies.of(one).phase),
    [StackCopyPhase.REMOVING],
  );
});

test('rehearsal: a share, a log server and constraints → no revision of the service has them', () => {
  const driverConfig = Driver.create({ options: { type: 'nfs', o: 'addr=production' } });
  const mounts = [
    Mount.create({ source: 'files', volumeOptions: MountVolumeOptions.create({ driverConfig }) }),
  ];
  const task = TaskSpec.create({
    container: ContainerSpec.create({ mounts }),
    placement: Placement.create({ constraints: ['node.hostname==production'] }),
    logDriver: Driver.create({ name: 'syslog', options: { 'syslog-address': 'udp://production' } }),
  });
  const spec = ServiceSpec.create({ task });
  const earlierRevision = { spec, specVersion: undefined, number: 1 };
  const services = [Service.create({ spec, previousSpec: spec, earlierRevision })];
  const text = JSON.stringify(forRehearsal(StoreSnapshot.create({ services }), RootCA.create()));
  assert.doesNotMatch(text, /production/);
  assert.match(text, /"source":"files"/);
});

test("rehearsal: → it has neither production's root nor its join tokens", () => {
  const rootOf = (text: string): RootCA =>
    RootCA.create({ caKey: Buffer.from(text), joinTokens: { worker: text, manager: text } });
  const saved = StoreSnapshot.create({ clusters: [Cluster.create({ rootCa: rootOf('old') })] });
  assert.deepEqual(forRehearsal(saved, rootOf('new')).clusters[0]?.rootCa, rootOf('new'));
});
