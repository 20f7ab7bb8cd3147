import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import * as fc from 'fast-check';
import { nullLogger } from '#lib/log';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { type Homes, noHomes } from '#manager/state/places/homes';
import { placeOn } from '#manager/state/places/places';
import { createTestStore } from '#manager/state/store/testing/test-store';
import { timestampOfMs } from '#model/base/time';
import { sentenceOf } from '#model/reasons/sentences';
import { settings } from '#model/settings/table';
import { lastingSources, namesOn } from '#model/volumes/names';
import {
  Annotations,
  ContainerSpec,
  ContainerStatus,
  Driver,
  Endpoint,
  Meta,
  Mount,
  MountType,
  MountVolumeOptions,
  Node,
  NodeDescription,
  NodeSpec,
  NodeSpecAvailability,
  NodeStatus,
  NodeStatusState,
  NodeVolume,
  Placement,
  PortConfig,
  PortConfigPublishMode,
  ReplicaVolumes,
  ResourceRequirements,
  Resources,
  Service,
  ServiceSpec,
  Task,
  TaskSpec,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import { runs } from '#test/support/runs';
import { NodeSet } from '../node-set.ts';
import { planSchedule } from '../plan.ts';
import { Scheduler } from '../scheduler.ts';

interface NodeInit {
  readonly volumes?: readonly (string | Partial<NodeVolume>)[];
  readonly state?: NodeStatusState;
  readonly availability?: NodeSpecAvailability;
  readonly memoryBytes?: number;
}

function makeNode(id: string, init: NodeInit = {}): Node {
  const volumes = (init.volumes ?? []).map((volume) =>
    NodeVolume.create({
      nodeBound: true,
      ...(typeof volume === 'string' ? { name: volume } : volume),
    }),
  );
  const resources = Resources.create({ nanoCpus: 4e9, memoryBytes: init.memoryBytes ?? 1000 });
  return Node.create({
    id,
    spec: NodeSpec.create({ availability: init.availability ?? NodeSpecAvailability.ACTIVE }),
    status: NodeStatus.create({ state: init.state ?? NodeStatusState.READY }),
    description: NodeDescription.create({ hostname: `host-${id}`, resources, volumes }),
  });
}

interface TaskInit {
  readonly slot?: number;
  /** Names of the volumes that the task mounts. */
  readonly volumes?: readonly string[];
  readonly mount?: Partial<Mount>;
  readonly placement?: Partial<Placement>;
  readonly memoryBytes?: number;
  readonly hostPort?: number;
  readonly nodeId?: string;
  readonly state?: TaskState;
  readonly desired?: TaskState;
  readonly createdMs?: number;
}

function makeTask(id: string, init: TaskInit = {}): Task {
  const { volumes = ['db'], nodeId = '', state = TaskState.PENDING, memoryBytes = 0 } = init;
  const mounts = volumes.map((source) =>
    Mount.create({ type: MountType.VOLUME, source, target: `/${source}`, ...init.mount }),
  );
  const reservations = Resources.create({ memoryBytes });
  const port = PortConfig.create({
    publishMode: PortConfigPublishMode.HOST,
    publishedPort: init.hostPort ?? 0,
  });
  return Task.create({
    id,
    serviceId: 'web',
    slot: init.slot ?? 1,
    nodeId,
    specVersion: { index: 1 },
    serviceAnnotations: Annotations.create({ name: 'web' }),
    desiredState: init.desired ?? TaskState.RUNNING,
    meta: Meta.create({ createdAt: timestampOfMs(init.createdMs ?? 0) }),
    status: TaskStatus.create({
      state,
      container: nodeId === '' ? undefined : ContainerStatus.create({ containerId: `c-${id}` }),
    }),
    endpoint: Endpoint.create({ ports: [port] }),
    spec: TaskSpec.create({
      container: ContainerSpec.create({ mounts }),
      placement: Placement.create(init.placement),
      resources: ResourceRequirements.create({ reservations }),
    }),
  });
}

/** The node ids or the reasons without their advice, by task id. */
function plan(
  pending: readonly Task[],
  nodes: readonly Node[],
  homes: Readonly<Record<number, string>> = {},
  running: readonly Task[] = [],
  mayMove = false,
): Record<string, string> {
  const set = new NodeSet();
  for (const node of nodes) set.setNode(node);
  for (const task of running) set.setTask(task);
  const recordOf = (task: Task): ReplicaVolumes => {
    const id = homes[task.slot];
    if (id === undefined) return ReplicaVolumes.create();
    const node = set.get(id)?.node ?? makeNode(id);
    const places = namesOn(task, lastingSources(task), node).map((name) => placeOn(node, name));
    return ReplicaVolumes.create({ places });
  };
  const known: Homes = { ...noHomes, recordOf, mayMove: () => mayMove };
  const decisions = planSchedule(pending, set, 0, known);
  return Object.fromEntries(
    decisions.map((made) => [
      made.task.id,
      made.kind === 'assign'
        ? made.nodeId
        : sentenceOf(made.reason).replace(/\): the task waits .*/, ')'),
    ]),
  );
}

const withData = makeNode('a', { volumes: ['db'] });
const free = makeNode('b');

describe('volumes: a replica that had a container', () => {
  test('its node has the volume → it returns there, although another node is less loaded', () => {
    const others = [1, 2, 3].map((n) =>
      makeTask(`x${n}`, { slot: n + 1, nodeId: 'a', state: TaskState.RUNNING }),
    );
    assert.deepEqual(plan([makeTask('t')], [free, withData], { 1: 'a' }, others), { t: 'a' });
  });

  const away: readonly [string, NodeInit, TaskInit, string][] = [
    ['down', { state: NodeStatusState.DOWN }, {}, 'which is down'],
    ['restarting', { state: NodeStatusState.DISCONNECTED }, {}, 'which is not ready'],
    ['drained', { availability: NodeSpecAvailability.DRAIN }, {}, 'which is drained'],
    ['full', {}, { memoryBytes: 2000 }, 'which has insufficient resources: 1 MiB of memory'],
  ];
  for (const [name, node, task, reason] of away) {
    test(`its node is ${name} → it waits and says so; with the label, it moves`, () => {
      const nodes = [
        makeNode('a', { ...node, volumes: ['db'] }),
        makeNode('b', { memoryBytes: 1e9 }),
      ];
      const pending = [makeTask('t', task)];
      assert.deepEqual(plan(pending, nodes, { 1: 'a' }), {
        t: `no suitable node (volume "db" is on node host-a, ${reason})`,
      });
      assert.deepEqual(plan(pending, nodes, { 1: 'a' }, [], true), { t: 'b' });
    });
  }

  test('its node is drained → the advice leads with a move, unless the node is down', () => {
    const adviceIn = (state: NodeStatusState): string => {
      const node = makeNode('a', {
        state,
        availability: NodeSpecAvailability.DRAIN,
        volumes: ['db'],
      });
      const set = new NodeSet();
      set.setNode(node);
      const recordOf = (): ReplicaVolumes =>
        ReplicaVolumes.create({ places: [placeOn(node, 'db')] });
      const [made] = planSchedule([makeTask('t')], set, 0, { ...noHomes, recordOf });
      return made?.kind === 'explain' ? sentenceOf(made.reason) : '';
    };
    assert.match(
      adviceIn(NodeStatusState.READY),
      /data; to move it, run "shoal volume move db --from host-a"; to start without/,
    );
    assert.match(adviceIn(NodeStatusState.DOWN), /data; to start without/);
  });

  test('its node is gone → waits; it has the volume as a share → any node', () => {
    const pending = [makeTask('t')];
    assert.match(plan(pending, [free], { 1: 'a' }).t ?? '', /host-a, which was removed/);
    const share = makeNode('a', {
      state: NodeStatusState.DOWN,
      volumes: [{ name: 'db', nodeBound: false }],
    });
    assert.deepEqual(plan(pending, [share, free], { 1: 'a' }), { t: 'b' });
  });

  test('its node has the wrong platform → it waits and says so', () => {
    const placement = { platforms: [{ architecture: 'riscv64', os: 'linux' }] };
    const { t = '' } = plan([makeTask('t', { placement })], [withData, free], { 1: 'a' });
    assert.match(t, /is on node host-a, which cannot run the task/);
  });

  test('new constraints exclude its node → it waits; with the label, it moves', () => {
    const pending = [makeTask('t', { placement: { constraints: ['node.id==b'] } })];
    assert.match(plan(pending, [withData, free], { 1: 'a' }).t ?? '', /does not meet/);
    assert.deepEqual(plan(pending, [withData, free], { 1: 'a' }, [], true), { t: 'b' });
  });

  test('its predecessor still runs in a start-first update → it waits for a port or a place', () => {
    const running = [makeTask('old', { nodeId: 'a', state: TaskState.RUNNING, hostPort: 80 })];
    const start = 'no suitable node (volume "db" is on node host-a, ';
    const nodes = [withData, free];
    assert.deepEqual(plan([makeTask('t', { hostPort: 80 })], nodes, { 1: 'a' }, running), {
      t: `${start}where host-mode port 80 is already in use)`,
    });
    const placement = { maxReplicas: 1 };
    assert.deepEqual(plan([makeTask('t', { placement })], nodes, { 1: 'a' }, running), {
      t: `${start}where the task that it replaces still runs)`,
    });
  });

  test('its node has returned and still stops the predecessor → it waits, unless it is held', () => {
    const desired = TaskState.SHUTDOWN;
    const running = [makeTask('old', { nodeId: 'a', state: TaskState.RUNNING, desired })];
    const nodes = [withData, free];
    assert.match(
      plan([makeTask('t')], nodes, { 1: 'a' }, running).t ?? '',
      /on node host-a, where the task that it replaces is still being stopped\)$/,
    );
    const held = makeTask('t', { desired: TaskState.READY });
    assert.deepEqual(plan([held], nodes, { 1: 'a' }, running), { t: 'a' });
  });

  test('another replica has taken the only place on its node → it waits', () => {
    const running = [makeTask('x', { slot: 2, nodeId: 'a', state: TaskState.RUNNING })];
    const pending = [makeTask('t', { placement: { maxReplicas: 1 } })];
    assert.match(
      plan(pending, [withData, free], { 1: 'a' }, running).t ?? '',
      /host-a, which has as many replicas as are allowed/,
    );
  });

  test('the name is a template → it counts as expanded on that node', () => {
    const volumes = ['{{.Service.Name}}-{{.Task.Slot}}-{{.Node.Hostname}}'];
    const node = makeNode('a', { volumes: ['web-2-host-a'] });
    const pending = [makeTask('t1', { slot: 1, volumes }), makeTask('t2', { slot: 2, volumes })];
    const crowd = ['x', 'y'].map((id) =>
      makeTask(id, { slot: 9, nodeId: 'a', state: TaskState.RUNNING }),
    );
    assert.deepEqual(plan(pending, [node, free], { 2: 'a' }, crowd), { t1: 'b', t2: 'a' });
  });

  test('any load, state, resources and reports → at home, or waiting for home', async () => {
    const node = fc.record({
      hasVolume: fc.boolean(),
      state: fc.constantFrom(NodeStatusState.READY, NodeStatusState.DOWN),
      memoryBytes: fc.integer({ min: 1, max: 4 }),
    });
    const cluster = fc.array(node, { minLength: 1, maxLength: 4 });
    await fc.assert(
      fc.property(cluster, fc.array(fc.nat(3), { maxLength: 6 }), (inits, homes) => {
        const nodes = inits.map(({ hasVolume, ...init }, index) =>
          makeNode(`n${index}`, { ...init, volumes: hasVolume ? ['db'] : [] }),
        );
        const pending = homes.map((_, slot) => makeTask(`t${slot}`, { slot, memoryBytes: 1 }));
        const homeOf = Object.fromEntries(homes.map((home, slot) => [slot, `n${home}`]));
        const placed = plan(pending, nodes, homeOf);
        for (const [slot, home] of homes.entries()) {
          const result = placed[`t${slot}`] ?? '';
          if (inits[home] === undefined) continue;
          const expected = [`n${home}`, `volume "db" is on node host-n${home}, which`];
          assert.ok(
            expected.some((text) => result.includes(text)),
            result,
          );
        }
      }),
      { seed: 1, numRuns: runs(200) },
    );
  });
});

describe('volumes: a new replica', () => {
  test('nodes have the volume → one replica for each of them, then other nodes', () => {
    const nodes = [free, withData, makeNode('c', { volumes: ['db'] })];
    const pending = [1, 2, 3].map((slot) => makeTask(`t${slot}`, { slot }));
    const placed = plan(pending, nodes);
    assert.deepEqual(Object.values(placed).sort(), ['a', 'b', 'c']);
    assert.equal(placed.t3, 'b');
  });

  test('each replica has its own volume → all return to the node that has them', () => {
    const volumes = ['data-{{.Task.Slot}}', 'conf'];
    const node = makeNode('a', { volumes: ['data-1', 'data-2', 'conf'] });
    const pending = [1, 2, 3].map((slot) => makeTask(`t${slot}`, { slot, volumes }));
    assert.deepEqual(plan(pending, [free, node]), { t1: 'a', t2: 'a', t3: 'b' });
  });

  test('several nodes have it → the one with most volumes, then with the youngest one', () => {
    const at = (seconds: number): Partial<NodeVolume> => ({
      name: 'db',
      createdAt: timestampOfMs(seconds * 1000),
    });
    const nodes = [makeNode('a', { volumes: [at(1)] }), makeNode('c', { volumes: [at(2)] })];
    const pending = [makeTask('t', { volumes: ['db', 'log'] })];
    assert.deepEqual(plan(pending, [...nodes, free]), { t: 'c' });
    const both = makeNode('d', { volumes: [at(0), 'log'] });
    assert.deepEqual(plan(pending, [...nodes, both]), { t: 'd' });
  });

  test('the service was removed a moment ago, and its container still stops → waits', () => {
    const running = { nodeId: 'a', state: TaskState.RUNNING, desired: TaskState.REMOVE, slot: 2 };
    const former = (volume: string): Task => {
      return { ...makeTask('old', { ...running, volumes: [volume] }), serviceId: 'former' };
    };
    const nodes = [withData, free];
    assert.deepEqual(plan([makeTask('t')], nodes, {}, [former('log')]), { t: 'a' });
    assert.match(
      plan([makeTask('t')], nodes, {}, [former('db')]).t ?? '',
      /"db" is on node host-a, where the task that it replaces is still being stopped/,
    );
  });

  test('the node with the volume is down → waits, unless it may move; keeps failing → stays', () => {
    const down = makeNode('a', { volumes: ['db'], state: NodeStatusState.DOWN });
    assert.match(plan([makeTask('t')], [down, free]).t ?? '', /is on node host-a, which is down/);
    assert.deepEqual(plan([makeTask('t')], [down, free], {}, [], true), { t: 'b' });
    const set = new NodeSet();
    for (const node of [withData, free]) set.setNode(node);
    for (let i = 0; i < 5; i++) set.get('a')?.recordFailure('web@1', 0);
    const [made] = planSchedule([makeTask('t')], set, 0, noHomes);
    assert.equal(made?.kind === 'assign' && made.nodeId, 'a');
  });

  test('a volume was removed, or its node → does not count any more', () => {
    const set = new NodeSet();
    set.setNode(withData);
    set.setNode(makeNode('c', { volumes: ['db'] }));
    assert.equal([...set.withVolume('db')].length, 2);
    set.setNode(makeNode('a', { volumes: ['log'] }));
    set.deleteNode('c');
    assert.deepEqual([...set.withVolume('db')], []);
    assert.equal([...set.withVolume('log')].length, 1);
  });
});

test('volumes: shares, anonymous volumes, images and bind mounts → do not tie a task to a node', () => {
  const nfs = Driver.create({ name: 'local', options: { type: 'nfs', device: ':/x' } });
  const mounts: readonly Partial<Mount>[] = [
    { volumeOptions: MountVolumeOptions.create({ driverConfig: nfs }) },
    { source: '' },
    { type: MountType.BIND },
    { type: MountType.TMPFS },
  ];
  const down = makeNode('a', { volumes: ['db', ''], state: NodeStatusState.DOWN });
  for (const mount of mounts) {
    assert.deepEqual(plan([makeTask('t', { mount })], [down, free], { 1: 'a' }), { t: 'b' });
  }
});

test('volumes: a task of a global service → stays on its own node', () => {
  const task = { ...makeTask('t', { slot: 0 }), nodeId: 'b' };
  assert.deepEqual(plan([task], [withData, free], { 0: 'a' }), { t: 'b' });
});

test('scheduler: the node with the data is down → the task waits; the service may leave it → moves', async () => {
  const clock = new FakeClock();
  const store = createTestStore(clock);
  const labelled = (labels: Record<string, string>): ServiceSpec =>
    ServiceSpec.create({ annotations: Annotations.create({ name: 'web', labels }) });
  await store.update((tx) => {
    tx.create('node', makeNode('a', { volumes: ['db'], state: NodeStatusState.DOWN }));
    tx.create('node', free);
    tx.create('service', Service.create({ id: 'web', spec: labelled({}) }));
    const shutdown = { desired: TaskState.SHUTDOWN, nodeId: 'a' };
    tx.create('task', makeTask('old', { ...shutdown, state: TaskState.RUNNING }));
  });
  clock.advance(1000);
  await store.update((tx) => tx.create('task', makeTask('t')));
  // Another manager becomes the leader: it knows the same.
  for (let leader = 0; leader < 2; leader++) {
    const scheduler = new Scheduler({ store, clock, log: nullLogger });
    scheduler.start();
    await settle();
    assert.match(
      store.view.task.get('t')?.status?.err ?? '',
      /"db" is on node host-a, which is down/,
    );
    if (leader === 0) {
      await scheduler.stop();
      continue;
    }
    await store.update((tx) => {
      const service = tx.service.get('web') ?? Service.create();
      tx.update('service', { ...service, spec: labelled({ [settings.volumesAway.name]: 'move' }) });
    });
    await settle();
    assert.equal(store.view.task.get('t')?.nodeId, 'b');
    await scheduler.stop();
  }
});

test('scheduler: the volume of a lost node is set to be recovered → the task says that first', async (t) => {
  const clock = new FakeClock();
  const store = createTestStore(clock);
  const labels = { [settings.volumesAway.name]: 'recover', [settings.lossMax.name]: '1h' };
  await store.update((tx) => {
    tx.create('node', makeNode('a', { volumes: ['db'], state: NodeStatusState.DOWN }));
    tx.create('service', Service.create({ id: 'web' }));
    tx.create('task', { ...makeTask('t'), serviceAnnotations: Annotations.create({ labels }) });
  });
  const scheduler = new Scheduler({ store, clock, log: nullLogger });
  t.after(() => scheduler.stop());
  scheduler.start();
  await settle();
  assert.match(
    store.view.task.get('t')?.status?.err ?? '',
    /recovered by itself; to start without/,
  );
});

describe('volumes: a replica without data, on nodes with room for one', () => {
  const volumes = ['db-{{.Task.Slot}}'];
  const home = makeNode('a', { volumes: ['db-1'] });
  const old = { state: TaskState.RUNNING };

  test('the replica with data waits for its stopping task → its place is kept', () => {
    const init = { volumes, placement: { maxReplicas: 1 } };
    const stopping = makeTask('old', { ...init, ...old, nodeId: 'a', desired: TaskState.SHUTDOWN });
    const pending = [makeTask('owner', init), makeTask('new', { ...init, slot: 2 })];
    const made = plan(pending, [home], { 1: 'a' }, [stopping]);
    assert.match(made.owner ?? '', /is still being stopped/);
    assert.match(made.new ?? '', /max replicas per node/);
    assert.deepEqual(plan(pending, [home], { 1: 'a' }).owner, 'a');
  });

  for (const need of [{ hostPort: 80 }, { memoryBytes: 600 }, { placement: { maxReplicas: 1 } }]) {
    test(`${Object.keys(need)}: an update brings the volumes back → it leaves the other its node`, () => {
      const running = [makeTask('old', { ...old, volumes: [], nodeId: 'b' })];
      const pending = [makeTask('new', { volumes, slot: 2, ...need })];
      const nodes = [home, free, makeNode('c')];
      assert.deepEqual(plan(pending, nodes, { 1: 'a' }, running), { new: 'c' });
      assert.deepEqual(plan(pending, nodes, {}, running), { new: 'a' });
    });
  }
});
